using Microsoft.Win32.SafeHandles;

namespace Vigil.Seams.Hosting;

/// <summary>Implements <see cref="IDisk"/> with a directory in the real file system.</summary>
/// <remarks>
/// <para>
/// This type is thread-safe. Sync, rename and delete operations do not block the calling thread, and they cannot occupy
/// all threads of the thread pool.
/// </para>
/// <para>
/// If the directory is moved, replaced or deleted while it is locked, every sync and every operation on its names
/// throws an <see cref="IOException"/>. The same applies if an open file is replaced or deleted after it was written.
/// </para>
/// </remarks>
public sealed class FileDisk : IDisk
{
    /// <summary>The directory that Linux creates in the root of a file system, which may be a data directory.</summary>
    private const string LostAndFound = "lost+found";

    /// <summary>EROFS.</summary>
    private const int ReadOnlyFileSystem = 30;

    private readonly string _path;
    private readonly BlockingCalls _syncs = new();

    /// <summary>The latest lock; null if the directory was never locked.</summary>
    private volatile HeldDirectory? _held;

    /// <summary>Initializes a new instance of the <see cref="FileDisk"/> class for a directory.</summary>
    /// <param name="path">
    /// The path of the directory, which must not be empty. A relative path is resolved immediately.
    /// </param>
    /// <remarks>If the directory does not exist, it is created so that only its owner can access it.</remarks>
    /// <exception cref="IOException">The directory cannot be created, or the path refers to a file.</exception>
    public FileDisk(string path)
        : this(path, firstFile: null)
    {
    }

    /// <summary>Opens a directory. If it must be created, it never exists without a file, which is empty.</summary>
    internal FileDisk(string path, string? firstFile)
    {
        const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

        ArgumentException.ThrowIfNullOrEmpty(path);
        _path = Path.GetFullPath(path);
        var final = Path.TrimEndingDirectorySeparator(_path);
        Refused(() =>
        {
            if (firstFile is null || Path.Exists(final) || Path.GetDirectoryName(final) is not { } parent)
            {
                Durable.CreateDirectory(final, OwnerOnly);
                return;
            }

            // After a crash, the next attempt uses the same temporary directory.
            var temporary = Path.Combine(parent, $".{Path.GetFileName(final)}.{firstFile}");
            Durable.CreateDirectory(temporary, OwnerOnly);
            CreatePrivate(Path.Combine(temporary, firstFile));
            Durable.SyncDirectory(temporary);
            Directory.Move(temporary, final);
            Durable.SyncDirectory(parent);
        });
    }

    /// <inheritdoc/>
    public string Name => _path;

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<string>> ListAsync() => AccessAsync<IReadOnlyList<string>>(static directory =>
    [
        .. Directory.EnumerateFiles(directory)
            .Select(path => Path.GetFileName(path))
            .Where(name => name != HeldDirectory.LockFile)
            .Order(StringComparer.Ordinal),
    ]);

    /// <inheritdoc/>
    public ValueTask<IDiskFile> OpenAsync(string name, bool create) => AccessAsync<IDiskFile>(directory =>
    {
        if (create && !File.Exists(PathOf(directory, name)))
        {
            CreatePrivate(PathOf(directory, name));
        }

        // .NET reports errors with the path that opened the file, so it is the path that the user knows.
        var path = PathOf(_path, name);
        return new FileDiskFile(Open(path), path, _syncs, _held);
    });

    /// <inheritdoc/>
    public ValueTask RenameAsync(string from, string to) =>
        AccessAsync(directory => File.Move(PathOf(directory, from), PathOf(directory, to), overwrite: true));

    /// <inheritdoc/>
    public ValueTask DeleteAsync(string name) => AccessAsync(directory => File.Delete(PathOf(directory, name)));

    /// <inheritdoc/>
    public ValueTask SyncAsync() => AccessAsync(directory =>
    {
        Durable.SyncDirectory(directory);
        _held?.Verify();
    });

    /// <inheritdoc/>
    /// <remarks>
    /// This method takes advisory locks on the directory and on its file <c>lock</c>. The operating system releases
    /// them when the process exits for any reason. The method throws an <see cref="IOException"/> if the file system
    /// does not support locks.
    /// </remarks>
    public async ValueTask<IDisposable?> LockAsync() => await BlockingCalls.RunAsync(() => TryLock(isShared: false));

    /// <summary>Locks the directory. Returns null if a conflicting lock is held.</summary>
    /// <param name="isShared">Whether the lock excludes only writers. Nothing is written in that case.</param>
    internal HeldDirectory? TryLock(bool isShared) =>
        Refused(() => HeldDirectory.TryTake(_path, isShared)) is { } held ? _held = held : null;

    /// <summary>The bytes that this user may still write to the directory's file system, and its size.</summary>
    /// <remarks>Some FUSE file systems report no size. They count as empty.</remarks>
    internal (long Free, long Total) MeasureSpace()
    {
        const long Unknown = 1L << 60;
        return Access(SpaceOf) is { Total: > 0 } space ? space : (Unknown, Unknown);
    }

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

    /// <summary>
    /// Creates an empty file with access for its owner only, regardless of the directory's permissions.
    /// </summary>
    internal static void CreatePrivate(string path)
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

    /// <remarks>
    /// <see cref="DriveInfo"/> measures the drive's root on Windows, even for a mounted folder. On Linux, it multiplies
    /// by the preferred size of a transfer instead of the size of a block.
    /// </remarks>
    private static (long Free, long Total) SpaceOf(string directory)
    {
        if (OperatingSystem.IsWindows())
        {
            var path = SystemCalls.Extend(directory + Path.DirectorySeparatorChar);
            return SystemCalls.GetDiskFreeSpace(path, out var available, out var total, out _)
                ? (available, total)
                : throw SystemCalls.Failure($"The free space of {directory} can't be read");
        }

        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
        {
            var status = new long[14];
            return SystemCalls.Statvfs(directory, status) == 0
                && status is [_, var blockBytes, var blocks, _, var availableBlocks, ..]
                ? (BytesOf(availableBlocks, blockBytes), BytesOf(blocks, blockBytes))
                : throw SystemCalls.Failure($"The free space of {directory} can't be read");
        }

        var drive = new DriveInfo(directory);
        return (drive.AvailableFreeSpace, drive.TotalSize);

        // Some network file systems report a size that doesn't fit in 63 bits.
        static long BytesOf(long blocks, long blockBytes) =>
            long.CreateSaturating((Int128)unchecked((ulong)blocks) * blockBytes);
    }

    private async ValueTask AccessAsync(Action<string> operation) => await AccessAsync(directory =>
    {
        operation(directory);
        return true;
    });

    private async ValueTask<T> AccessAsync<T>(Func<string, T> operation) =>
        await BlockingCalls.RunAsync(() =>
        {
            _held?.Verify();
            return Access(operation);
        });

    /// <summary>Runs an operation with a path that leads to the directory.</summary>
    private T Access<T>(Func<string, T> operation) =>
        Refused(() => _held is { } held ? held.Access(operation) : operation(_path));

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

    private static string PathOf(string directory, string name) =>
        name.Length > 0 && name == Path.GetFileName(name) && name != HeldDirectory.LockFile
            ? Path.Combine(directory, name)
            : throw new ArgumentException($"'{name}' is not the name of a file in a directory.", nameof(name));
}
