using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Vigil.Seams.Hosting;

/// <summary>Identifies a file or a directory, whatever its path is. An open file's ID is never reused.</summary>
/// <param name="Device">The file system.</param>
/// <param name="Number">The inode number, or the file index on Windows.</param>
internal readonly record struct FileId(ulong Device, ulong Number)
{
    /// <summary>AT_FDCWD, AT_EMPTY_PATH and STATX_INO of Linux.</summary>
    private const int WorkingDirectory = -100, EmptyPath = 0x1000, InodeField = 0x100;

    /// <summary>The size of the largest of the systems' structures, in 64-bit words.</summary>
    private const int Words = 32;

    /// <summary>Gets the ID of an open file.</summary>
    /// <param name="file">The file or directory.</param>
    /// <param name="path">Its path, for messages.</param>
    /// <exception cref="IOException">The file system failed.</exception>
    public static FileId Of(SafeFileHandle file, string path)
    {
        Span<ulong> status = stackalloc ulong[Words];
        var isRead = OperatingSystem.IsWindows() ? SystemCalls.GetFileInformationByHandle(file, ref status[0])
            : OperatingSystem.IsLinux() ? SystemCalls.Statx(file, "", EmptyPath, InodeField, ref status[0]) == 0
            : SystemCalls.Fstat(file, ref status[0]) == 0;
        return isRead ? Read(status) : throw SystemCalls.Failure($"{path} can't be examined");
    }

    /// <summary>Gets the ID of the file or directory that a path leads to; null if there is none.</summary>
    /// <exception cref="IOException">The file system failed.</exception>
    public static FileId? At(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            using var file = SystemCalls.OpenOnWindows(path, access: 0, FileShare.ReadWrite | FileShare.Delete);
            return file.IsInvalid ? Missing(path) : Of(file, path);
        }

        Span<ulong> status = stackalloc ulong[Words];
        var result = OperatingSystem.IsLinux()
            ? SystemCalls.Statx(WorkingDirectory, path, flags: 0, InodeField, ref status[0])
            : SystemCalls.Stat(path, ref status[0]);
        return result == 0 ? Read(status) : Missing(path);
    }

    /// <summary>Returns null if the last call failed because its path leads nowhere, and throws otherwise.</summary>
    private static FileId? Missing(string path)
    {
        // ENOENT and ERROR_FILE_NOT_FOUND have the same number.
        const int NoFile = 2, NotDirectoryOnUnix = 20, NoPathOnWindows = 3;

        var error = Marshal.GetLastPInvokeError();
        return error == NoFile || error == (OperatingSystem.IsWindows() ? NoPathOnWindows : NotDirectoryOnUnix)
            ? null
            : throw SystemCalls.Failure($"{path} can't be examined", error);
    }

    /// <summary>Reads a BY_HANDLE_FILE_INFORMATION, a statx, or a stat of macOS.</summary>
    private static FileId Read(ReadOnlySpan<ulong> status)
    {
        var halves = MemoryMarshal.Cast<ulong, uint>(status);
        return OperatingSystem.IsWindows() ? new FileId(halves[7], ((ulong)halves[11] << 32) | halves[12])
            : OperatingSystem.IsLinux() ? new FileId(status[17], status[4])
            : new FileId(halves[0], RuntimeInformation.ProcessArchitecture == Architecture.X64 ? halves[1] : status[1]);
    }
}
