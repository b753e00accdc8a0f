using Microsoft.Win32.SafeHandles;

namespace Vigil.Seams.Hosting;

/// <summary>Implements <see cref="IDisk"/> with a directory in the real file system.</summary>
/// <remarks>
/// This type is thread-safe. Sync, rename and delete operations do not block the calling thread, and they cannot occupy
/// all threads of the thread pool.
/// </remarks>
public sealed class FileDisk : IDisk
{
    /// <summary>
    /// Locked while a process uses the directory. Not visible through <see cref="IDisk"/>, and never deleted.
    /// </summary>
    private const string LockFile = "lock";

    /// <summary>The directory that Linux creates in the root of a file system, which may be a data directory.</summary>
    internal const string LostAndFound = "lost+found";

    /// <summary>EROFS.</summary>
    private const int ReadOnlyFileSystem = 30;

    private readonly string _path;
    private readonly BlockingCalls _syncs = new();

    /// <summary>Initializes a new instance of the <see cref="FileDisk"/> class for a directory.</summary>
    /// <param name="path">
    /// The path of the directory, which must not be empty. A relative path is resolved immediately.
    /// </param>
    /// <remarks>If the directory does not exist, it is created so that only its owner can access it.</remarks>
    /// <exception cref="IOException">The directory cannot be created, or the path refers to a file.</exception>
    public FileDisk(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        _path = Path.GetFullPath(path);
        Refused(() => Durable.CreateDirectory(
            _path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute));
    }

    /// <inheritdoc/>
    public string Name => _path;

    /// <summary>
    /// Gets the reason why <see cref="LockAsync"/> could not really lock the directory, or <see langword="null"/> if
    /// there was no problem.
    /// </summary>
    /// <remarks>
    /// Some file systems do not support locks. On such a file system, <see cref="LockAsync"/> still returns a lock
    /// object, but the directory is not protected from other processes.
    /// </remarks>
    public string? LockTrouble { get; private set; }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<string>> ListAsync() => RunAsync<IReadOnlyList<string>>(() =>
    [
        .. Directory.EnumerateFiles(_path)
            .Select(path => Path.GetFileName(path))
            .Where(name => name != LockFile)
            .Order(StringComparer.Ordinal),
    ]);

    /// <inheritdoc/>
    public ValueTask<IDiskFile> OpenAsync(string name, bool create) => RunAsync<IDiskFile>(() =>
    {
        var path = PathOf(name);
        if (create && !File.Exists(path))
        {
            Make(path);
        }

        return new FileDiskFile(Open(path), path, _syncs);
    });

    /// <inheritdoc/>
    public ValueTask RenameAsync(string from, string to) =>
        RunAsync(() => File.Move(PathOf(from), PathOf(to), overwrite: true));

    /// <inheritdoc/>
    public ValueTask DeleteAsync(string name) => RunAsync(() => File.Delete(PathOf(name)));

    /// <inheritdoc/>
    public ValueTask SyncAsync() => RunAsync(() => Durable.SyncDirectory(_path));

    /// <inheritdoc/>
    /// <remarks>
    /// This method takes an advisory lock on a file. The operating system releases the lock when the process exits for
    /// any reason.
    /// </remarks>
    public ValueTask<IDisposable?> LockAsync() => RunAsync<IDisposable?>(() =>
    {
        var path = Path.Combine(_path, LockFile);
        try
        {
            if (!File.Exists(path))
            {
                Make(path);
            }

            var file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            LockTrouble = FileLock.Take(file, path);
            return file;
        }
        catch (IOException e) when (FileLock.IsHeld(e))
        {
            return null;
        }
    });

    /// <summary>Locks the directory against writers, without writing. Returns false if a writer has it.</summary>
    /// <param name="held">The lock; null if there is no lock file, as in a copy that was never opened.</param>
    internal bool TryLockShared(out IDisposable? held)
    {
        var path = Path.Combine(_path, LockFile);
        held = null;
        try
        {
            if (File.Exists(path))
            {
                var file = Refused(() => File.OpenHandle(path));
                LockTrouble = FileLock.Take(file, path, isShared: true);
                held = file;
            }

            return true;
        }
        catch (IOException e) when (FileLock.IsHeld(e))
        {
            return false;
        }
    }

    /// <summary>The bytes that this user may still write to a directory's file system, and its size.</summary>
    /// <remarks>Network shares on Windows and some FUSE file systems report no size. They count as empty.</remarks>
    internal static (long Free, long Total) SpaceOf(string path) => Refused(() =>
    {
        const long Unknown = 1L << 60;
        var drive = path.StartsWith(@"\\", StringComparison.Ordinal) ? null : new DriveInfo(path);
        return drive is { TotalSize: > 0 and var total } ? (drive.AvailableFreeSpace, total) : (Unknown, Unknown);
    });

    /// <summary>Whether tools or operating systems put this name into directories that count as empty.</summary>
    internal static bool IsIncidental(string name) => name.StartsWith('.')
        || name is LostAndFound or "Thumbs.db" or "desktop.ini" or "System Volume Information" or "$RECYCLE.BIN";

    /// <summary>The name of a subdirectory, which no store creates; null if there is none.</summary>
    internal static string? FindForeignDirectory(string path) =>
        Directory.EnumerateDirectories(path).Select(static child => Path.GetFileName(child))
            .FirstOrDefault(static name => !IsIncidental(name));

    internal static async ValueTask RunAsync(Action action) => await BlockingCalls.RunAsync(() => Refused(action));

    internal static void Refused(Action action) => Refused(() =>
    {
        action();
        return true;
    });

    private static async ValueTask<T> RunAsync<T>(Func<T> action) =>
        await BlockingCalls.RunAsync(() => Refused(action));

    /// <summary>Converts exceptions, so that callers only need to handle <see cref="IOException"/>.</summary>
    private static T Refused<T>(Func<T> action)
    {
        try
        {
            return action();
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException(e.Message, e);
        }
    }

    /// <summary>Opens a file for reading only if it can't be written, as on a copy that is mounted read-only.</summary>
    private static SafeFileHandle Open(string path)
    {
        var share = FileShare.ReadWrite | FileShare.Delete;
        try
        {
            return File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, share);
        }
        catch (Exception e) when (e is UnauthorizedAccessException || e.HResult == ReadOnlyFileSystem)
        {
            return File.OpenHandle(path, FileMode.Open, FileAccess.Read, share);
        }
    }

    /// <summary>
    /// Creates an empty file with access for its owner only, regardless of the directory's permissions.
    /// </summary>
    private static void Make(string path)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.ReadWrite,
            Share = FileShare.ReadWrite | FileShare.Delete,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        new FileStream(path, options).Dispose();
    }

    private string PathOf(string name) => name.Length > 0 && name == Path.GetFileName(name) && name != LockFile
        ? Path.Combine(_path, name)
        : throw new ArgumentException($"'{name}' is not the name of a file in a directory.", nameof(name));
}
