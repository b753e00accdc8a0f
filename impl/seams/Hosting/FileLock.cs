using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Vigil.Seams.Hosting;

/// <summary>Locks a file against other processes by flock(2), as etcd does.</summary>
/// <remarks>
/// .NET locks a file when it opens it, but not if DOTNET_SYSTEM_IO_DISABLEFILELOCKING is set, and it does not tell
/// when the file system has no locks. On Windows neither can happen.
/// </remarks>
internal static class FileLock
{
    private const int Shared = 1;
    private const int Exclusive = 2;
    private const int WithoutWaiting = 4;
    private const int Unlock = 8;

    /// <summary>The errors for a file that another process has locked: EWOULDBLOCK, and a sharing violation.</summary>
    private const int HeldOnLinux = 11;
    private const int HeldOnMac = 35;
    private const int HeldOnWindows = unchecked((int)0x80070020);

    /// <summary>Locks an open file until it is closed.</summary>
    /// <param name="file">The file or directory.</param>
    /// <param name="path">The file's path, for messages.</param>
    /// <param name="isShared">Whether others may have a shared lock on it.</param>
    /// <returns>Null, or why the file can't be locked: some network file systems have no locks.</returns>
    /// <exception cref="IOException">
    /// Another process has locked it, for which <see cref="IsHeld"/> is true; the file is closed.
    /// </exception>
    public static string? Take(SafeFileHandle file, string path, bool isShared = false)
    {
        if (OperatingSystem.IsWindows()
            || SystemCalls.Flock(file, (isShared ? Shared : Exclusive) | WithoutWaiting) >= 0)
        {
            return null;
        }

        var error = Marshal.GetLastPInvokeError();
        var message = $"{path} can't be locked: {Marshal.GetPInvokeErrorMessage(error)}";
        if (error is not (HeldOnLinux or HeldOnMac))
        {
            return message;
        }

        file.Dispose();
        throw new IOException(message, error);
    }

    /// <summary>Unlocks and closes a file.</summary>
    /// <remarks>Closing isn't enough while a child process that is starting has a copy of the descriptor.</remarks>
    public static void Release(SafeFileHandle file)
    {
        if (!OperatingSystem.IsWindows() && !file.IsClosed)
        {
            _ = SystemCalls.Flock(file, Unlock);
        }

        file.Dispose();
    }

    /// <summary>Whether a file could not be opened or locked because another process has locked it.</summary>
    public static bool IsHeld(IOException e) => e.HResult is HeldOnLinux or HeldOnMac or HeldOnWindows;
}
