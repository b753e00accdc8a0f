using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Vigil.Seams.Hosting;

/// <summary>Makes files and directory entries durable. Nothing else in Vigil syncs.</summary>
/// <remarks>
/// <para>
/// On Unix, this uses the system's own calls: .NET 10 reports no failure of fsync, and later versions ignore some.
/// Here every error is a failure, and is thrown as an <see cref="IOException"/> that names the file, with the system's
/// error number as its <see cref="Exception.HResult"/>.
/// </para>
/// <para>
/// On Windows, some network file systems can't sync a directory. They decide when names become durable.
/// </para>
/// </remarks>
internal static class Durable
{
    /// <summary>EINTR, which has the same number on Linux and macOS.</summary>
    private const int Interrupted = 4;

    /// <summary>F_FULLFSYNC of macOS, where fsync leaves the data in the device's cache.</summary>
    private const int FullSyncOnMac = 51;

    /// <summary>Syncs everything that was written to a file.</summary>
    /// <param name="file">The file, without any buffer of its own.</param>
    /// <param name="path">The file's path, for messages.</param>
    /// <param name="isContentOnly">Whether times and permissions can be lost. That saves a write to a journal.</param>
    /// <exception cref="IOException">The data may or may not be durable. Retrying proves nothing.</exception>
    public static void Sync(SafeFileHandle file, string path, bool isContentOnly = false)
    {
        if (OperatingSystem.IsWindows())
        {
            RandomAccess.FlushToDisk(file);
            return;
        }

        while (TrySync(file, isContentOnly) is var error and not 0)
        {
            if (error != Interrupted)
            {
                throw SystemCalls.Failure($"{path} can't be synced", error);
            }
        }
    }

    /// <summary>Syncs the creations, renamings and deletions in a directory.</summary>
    /// <exception cref="IOException">They may or may not be durable.</exception>
    public static void SyncDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            SyncDirectoryOnWindows(path);
            return;
        }

        using var handle = SystemCalls.OpenDirectory(path);
        Sync(handle, path);
    }

    /// <summary>Creates a directory and those above it that do not exist, durably.</summary>
    /// <param name="path">A path; a relative one is resolved immediately.</param>
    /// <param name="mode">The permissions on Unix; null for the process's default.</param>
    /// <returns>The full path.</returns>
    /// <exception cref="IOException">It can't be created or synced, or is a file.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not create it.</exception>
    public static string CreateDirectory(string path, UnixFileMode? mode = null)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        var parents = new List<string>();
        for (var at = full; !Directory.Exists(at) && Path.GetDirectoryName(at) is { } parent; at = parent)
        {
            parents.Add(parent);
        }

        if (mode is { } permissions && !OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(full, permissions);
        }
        else
        {
            Directory.CreateDirectory(full);
        }

        parents.ForEach(SyncDirectory);
        return full;
    }

    /// <summary>
    /// Closes a file that was written under a temporary name, and gives it its final name. A crash leaves either the
    /// old file of that name or the complete new one; when this returns, it leaves the new one.
    /// </summary>
    /// <param name="file">The temporary file, in the same directory.</param>
    /// <param name="path">The final path.</param>
    /// <exception cref="IOException">
    /// The disk failed. The temporary file may still exist, and is closed.
    /// </exception>
    public static void Publish(FileStream file, string path)
    {
        using (file)
        {
            file.Flush();
            Sync(file.SafeFileHandle, file.Name);
        }

        File.Move(file.Name, path, overwrite: true);
        SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path)) ?? path);
    }

    private static void SyncDirectoryOnWindows(string path)
    {
        const int InvalidFunction = 1, NotSupported = 50;

        using var directory = OpenDirectoryOnWindows(path);
        if (!SystemCalls.FlushFileBuffers(directory)
            && Marshal.GetLastPInvokeError() is var error and not (InvalidFunction or NotSupported))
        {
            throw SystemCalls.Failure($"{path} can't be synced", error);
        }
    }

    /// <summary>
    /// A flush needs the right to add either files or subdirectories. Full write access would be too much to ask: in
    /// the root of the system drive, an ordinary user may add only subdirectories.
    /// </summary>
    private static SafeFileHandle OpenDirectoryOnWindows(string path)
    {
        const int AddFile = 2, AddSubdirectory = 4;

        var error = 0;
        foreach (var access in (ReadOnlySpan<int>)[AddFile, AddSubdirectory])
        {
            var directory = SystemCalls.OpenOnWindows(path, access, FileShare.ReadWrite | FileShare.Delete);
            if (!directory.IsInvalid)
            {
                return directory;
            }

            error = Marshal.GetLastPInvokeError();
            directory.Dispose();
        }

        throw SystemCalls.Failure($"{path} can't be opened to be synced", error);
    }

    /// <summary>Whether an error is EINVAL, ENOTTY, ENOTSUP or EOPNOTSUPP.</summary>
    private static bool IsUnsupportedOnMac(int error) => error is 22 or 25 or 45 or 102;

    /// <returns>The number of the error; 0 for none.</returns>
    private static int TrySync(SafeFileHandle file, bool isContentOnly)
    {
        if (OperatingSystem.IsMacOS())
        {
            if (SystemCalls.Fcntl(file, FullSyncOnMac) >= 0)
            {
                return 0;
            }

            // Some file systems have only fsync.
            if (Marshal.GetLastPInvokeError() is var error && !IsUnsupportedOnMac(error))
            {
                return error;
            }
        }

        var result = isContentOnly && OperatingSystem.IsLinux() ? SystemCalls.Fdatasync(file) : SystemCalls.Fsync(file);
        return result >= 0 ? 0 : Marshal.GetLastPInvokeError();
    }
}
