using Microsoft.Win32.SafeHandles;

namespace Vigil.Seams.Hosting;

/// <summary>A directory that is open and locked. It notices when it is moved, replaced or deleted.</summary>
/// <remarks>
/// On Linux, changes go through the open directory, so they never reach another directory that takes its path. Windows
/// rejects the move or deletion of an open directory. On other systems, each change only follows a check. This type is
/// thread-safe.
/// </remarks>
internal sealed class HeldDirectory : IDisposable
{
    /// <summary>
    /// A file that is locked in addition to the directory. Windows can't lock a directory, and on a network file
    /// system only the lock of a file excludes other machines.
    /// </summary>
    public const string LockFile = "lock";

    private readonly string _path;
    private readonly SafeFileHandle _directory;
    private readonly FileId _id;
    private SafeFileHandle? _lockFile;

    /// <summary>Guards the fields below.</summary>
    private readonly object _gate = new();

    /// <summary>The open files that were written, by path. They reveal that the contents were replaced.</summary>
    private readonly Dictionary<string, FileId> _written = new(StringComparer.Ordinal);

    /// <summary>What has happened to the directory; null while it is in place. It is never reset.</summary>
    private string? _loss;
    private bool _isReleased;

    private HeldDirectory(string path)
    {
        _path = path;
        _directory = SystemCalls.OpenDirectory(path);
        _id = FileId.Of(_directory, path);
    }

    /// <summary>Opens and locks a directory.</summary>
    /// <param name="path">The full path of the directory.</param>
    /// <param name="isShared">Whether the lock excludes only writers. Nothing is written in that case.</param>
    /// <returns>Null if another process or another store has locked the directory.</returns>
    /// <exception cref="DirectoryOwnershipException">The file system has no locks, and a writer needs them.</exception>
    public static HeldDirectory? TryTake(string path, bool isShared)
    {
        var (held, isTaken) = (new HeldDirectory(path), false);
        try
        {
            held.Lock(held._directory, path, isShared);
            held.Access(directory => held.LockFileIn(directory, isShared));
            isTaken = true;
            return held;
        }
        catch (IOException e) when (FileLock.IsHeld(e))
        {
            return null;
        }
        finally
        {
            if (!isTaken)
            {
                held.Dispose();
            }
        }
    }

    /// <summary>Checks that the directory, and each file that is being written, is still at its path.</summary>
    /// <exception cref="DirectoryOwnershipException">One of them isn't, or wasn't at an earlier check.</exception>
    public void Verify()
    {
        lock (_gate)
        {
            _loss ??= _isReleased ? null : FindLoss();
            if (_loss is not null)
            {
                throw new DirectoryOwnershipException(
                    $"{_loss} while the store was open. The store has changed nothing at that path since. If the"
                    + " directory was moved, it has all acknowledged writes. Always stop a store before you move,"
                    + " restore or delete its directory");
            }
        }
    }

    /// <summary>Checks one file that is being written. Its path leads through the directory.</summary>
    /// <exception cref="DirectoryOwnershipException">See <see cref="Verify"/>.</exception>
    public void VerifyFile(string path)
    {
        lock (_gate)
        {
            if (_loss is not null || !_written.TryGetValue(path, out var id) || FileId.At(path) != id)
            {
                Verify();
            }
        }
    }

    /// <summary>Runs an operation with a path that leads to the directory, wherever it is.</summary>
    public T Access<T>(Func<string, T> operation)
    {
        var (anchor, isPinned) = (_path, false);
        try
        {
            lock (_gate)
            {
                if (OperatingSystem.IsLinux() && !_isReleased)
                {
                    // The descriptor's number must not be reused while the operation runs.
                    _directory.DangerousAddRef(ref isPinned);
                    anchor = $"/proc/self/fd/{_directory.DangerousGetHandle()}";
                }
            }

            return operation(anchor);
        }
        catch (Exception e) when (isPinned && e is IOException or UnauthorizedAccessException
            && e is not DirectoryOwnershipException)
        {
            Verify();
            var message = e.Message.Replace(anchor, _path, StringComparison.Ordinal);
            throw e switch
            {
                UnauthorizedAccessException => new UnauthorizedAccessException(message),
                FileNotFoundException => new FileNotFoundException(message),
                _ => new IOException(message, e.HResult),
            };
        }
        finally
        {
            if (isPinned)
            {
                _directory.DangerousRelease();
            }
        }
    }

    /// <summary>Includes a file in all checks until <see cref="Untrack"/>. Called before its first write.</summary>
    public void Track(string path, SafeFileHandle file)
    {
        lock (_gate)
        {
            _written[path] = FileId.Of(file, path);
            Verify();
        }
    }

    /// <summary>Excludes a file from the checks. Called when it is closed, which allows its deletion.</summary>
    public void Untrack(string path)
    {
        lock (_gate)
        {
            _written.Remove(path);
        }
    }

    /// <summary>Unlocks and closes the directory.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isReleased = true;
            if (_lockFile is not null)
            {
                FileLock.Release(_lockFile);
            }

            FileLock.Release(_directory);
        }
    }

    private string? FindLoss()
    {
        if (FindLoss("the data directory", _path, _id) is { } loss)
        {
            return loss;
        }

        return _written.Select(static file => FindLoss("the data file", file.Key, file.Value))
            .FirstOrDefault(static loss => loss is not null);
    }

    private static string? FindLoss(string kind, string path, FileId id) => FileId.At(path) switch
    {
        null => $"{kind} {path} was moved or deleted",
        var found when found != id => $"{kind} {path} was replaced",
        _ => null,
    };

    /// <summary>Returns whether there is a lock file. A copy that was never opened for writing has none.</summary>
    private bool LockFileIn(string directory, bool isShared)
    {
        var path = Path.Combine(directory, LockFile);
        if (!File.Exists(path))
        {
            if (isShared)
            {
                return false;
            }

            FileDisk.CreatePrivate(path);
        }

        _lockFile = isShared
            ? File.OpenHandle(path)
            : File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None);
        Lock(_lockFile, Path.Combine(_path, LockFile), isShared);
        return true;
    }

    /// <remarks>A reader needs no lock where no writer can get one.</remarks>
    private void Lock(SafeFileHandle file, string path, bool isShared)
    {
        if (FileLock.Take(file, path, isShared) is { } trouble && !isShared)
        {
            throw new DirectoryOwnershipException(
                $"{trouble}. A second process could destroy the data. Put {_path} on a file system that supports"
                + " locks");
        }
    }
}
