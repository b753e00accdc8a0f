using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Vigil.Seams.Hosting;

/// <summary>The system calls for files that .NET lacks, or does not report the errors of.</summary>
/// <remarks>A Unix call returns -1 for an error. <see cref="Marshal.GetLastPInvokeError"/> has the number.</remarks>
internal static class SystemCalls
{
    private const string Program = "program";

    /// <summary>
    /// Looks for the functions in the whole program, not only in libc: otherwise a library in LD_PRELOAD, such as
    /// libeatmydata, would have no effect on these calls.
    /// </summary>
    static SystemCalls() => NativeLibrary.SetDllImportResolver(
        typeof(SystemCalls).Assembly,
        static (name, _, _) => name == Program ? NativeLibrary.GetMainProgramHandle() : IntPtr.Zero);

    /// <summary>Opens a directory for reading, which .NET can't do. Child processes don't inherit the handle.</summary>
    /// <remarks>On Windows, the directory can't be moved or deleted while it is open.</remarks>
    /// <exception cref="IOException">The directory can't be opened.</exception>
    public static SafeFileHandle OpenDirectory(string path)
    {
        const int ListOnWindows = 1, CloseOnExecOnLinux = 0x8_0000, CloseOnExecOnMac = 0x100_0000;

        if (OperatingSystem.IsWindows())
        {
            return OpenOnWindows(path, ListOnWindows, FileShare.ReadWrite) is { IsInvalid: false } directory
                ? directory
                : throw Failure($"{path} can't be opened");
        }

        return Open(path, OperatingSystem.IsLinux() ? CloseOnExecOnLinux : CloseOnExecOnMac) is >= 0 and var descriptor
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw Failure($"{path} can't be opened");
    }

    /// <summary>Opens a file or a directory on Windows. Returns an invalid handle for an error.</summary>
    public static SafeFileHandle OpenOnWindows(string path, int access, FileShare share)
    {
        const int BackupSemantics = 0x0200_0000;
        return CreateFile(Extend(path), access, share, security: 0, FileMode.Open, BackupSemantics, template: 0);
    }

    /// <summary>Adds the prefix without which a path on Windows is limited to 260 characters.</summary>
    public static string Extend(string path) => Path.GetFullPath(path) switch
    {
        ['\\', '\\', '?' or '.', '\\', ..] device => device,
        ['\\', '\\', .. var share] => $@"\\?\UNC\{share}",
        var local => $@"\\?\{local}",
    };

    /// <summary>Creates an exception with the <see cref="Exception.HResult"/> that .NET uses for an error.</summary>
    /// <param name="what">What has failed.</param>
    /// <param name="error">The number of the error; null for that of the last call.</param>
    public static IOException Failure(string what, int? error = null)
    {
        const int Win32Failure = unchecked((int)0x8007_0000);
        var number = error ?? Marshal.GetLastPInvokeError();
        return new IOException(
            $"{what}: {Marshal.GetPInvokeErrorMessage(number)}",
            OperatingSystem.IsWindows() ? Win32Failure | number : number);
    }

    /// <summary>fsync(2).</summary>
    [DllImport(Program, EntryPoint = "fsync", SetLastError = true, ExactSpelling = true)]
    public static extern int Fsync(SafeFileHandle file);

    /// <summary>fdatasync(2) of Linux.</summary>
    [DllImport(Program, EntryPoint = "fdatasync", SetLastError = true, ExactSpelling = true)]
    public static extern int Fdatasync(SafeFileHandle file);

    /// <summary>
    /// fcntl(2), for commands without an argument: variadic arguments are passed differently on Apple's processors.
    /// </summary>
    [DllImport(Program, EntryPoint = "fcntl", SetLastError = true, ExactSpelling = true)]
    public static extern int Fcntl(SafeFileHandle file, int command);

    /// <summary>flock(2).</summary>
    [DllImport(Program, EntryPoint = "flock", SetLastError = true, ExactSpelling = true)]
    public static extern int Flock(SafeFileHandle file, int operation);

    /// <summary>statx(2) of Linux, relative to an open file.</summary>
    [DllImport(Program, EntryPoint = "statx", SetLastError = true, ExactSpelling = true)]
    public static extern int Statx(
        SafeFileHandle file, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, int mask, ref ulong status);

    /// <summary>statx(2) of Linux.</summary>
    [DllImport(Program, EntryPoint = "statx", SetLastError = true, ExactSpelling = true)]
    public static extern int Statx(
        int directory, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, int mask, ref ulong status);

    /// <summary>stat(2).</summary>
    [DllImport(Program, EntryPoint = "stat", SetLastError = true, ExactSpelling = true)]
    public static extern int Stat([MarshalAs(UnmanagedType.LPUTF8Str)] string path, ref ulong status);

    /// <summary>fstat(2).</summary>
    [DllImport(Program, EntryPoint = "fstat", SetLastError = true, ExactSpelling = true)]
    public static extern int Fstat(SafeFileHandle file, ref ulong status);

    /// <summary>statvfs(3). In a 64-bit process on Linux, the structure has 14 words.</summary>
    [DllImport(Program, EntryPoint = "statvfs", SetLastError = true, ExactSpelling = true)]
    public static extern int Statvfs([MarshalAs(UnmanagedType.LPUTF8Str)] string path, [Out] long[] status);

    /// <summary>GetFileInformationByHandle of Windows. Returns false for an error.</summary>
    [DllImport("kernel32.dll", SetLastError = true, ExactSpelling = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    public static extern bool GetFileInformationByHandle(SafeFileHandle file, ref ulong status);

    /// <summary>GetDiskFreeSpaceExW of Windows. Returns false for an error.</summary>
    [DllImport("kernel32.dll", EntryPoint = "GetDiskFreeSpaceExW", CharSet = CharSet.Unicode, SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    public static extern bool GetDiskFreeSpace(string directory, out long available, out long total, out long free);

    /// <summary>FlushFileBuffers of Windows. Returns false for an error.</summary>
    [DllImport("kernel32.dll", SetLastError = true, ExactSpelling = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    public static extern bool FlushFileBuffers(SafeFileHandle file);

    [DllImport(Program, EntryPoint = "open", SetLastError = true, ExactSpelling = true)]
    private static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    [DllImport("kernel32.dll", EntryPoint = "CreateFileW", CharSet = CharSet.Unicode, SetLastError = true)]
    private static extern SafeFileHandle CreateFile(
        string path, int access, FileShare share, nint security, FileMode mode, int flags, nint template);
}
