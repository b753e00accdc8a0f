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

    /// <summary>open(2), since .NET can't open directories.</summary>
    [DllImport(Program, EntryPoint = "open", SetLastError = true, ExactSpelling = true)]
    public static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    /// <summary>fsync(2).</summary>
    [DllImport(Program, EntryPoint = "fsync", SetLastError = true, ExactSpelling = true)]
    public static extern int Fsync(SafeFileHandle file);

    /// <summary>
    /// fcntl(2), for commands without an argument: variadic arguments are passed differently on Apple's processors.
    /// </summary>
    [DllImport(Program, EntryPoint = "fcntl", SetLastError = true, ExactSpelling = true)]
    public static extern int Fcntl(SafeFileHandle file, int command);

    /// <summary>flock(2).</summary>
    [DllImport(Program, EntryPoint = "flock", SetLastError = true, ExactSpelling = true)]
    public static extern int Flock(SafeFileHandle file, int operation);

    /// <summary>CreateFileW of Windows. Returns an invalid handle for an error.</summary>
    [DllImport("kernel32.dll", EntryPoint = "CreateFileW", CharSet = CharSet.Unicode, SetLastError = true)]
    public static extern SafeFileHandle CreateFile(
        string path, int access, FileShare share, nint security, FileMode mode, int flags, nint template);

    /// <summary>FlushFileBuffers of Windows. Returns false for an error.</summary>
    [DllImport("kernel32.dll", SetLastError = true, ExactSpelling = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    public static extern bool FlushFileBuffers(SafeFileHandle file);
}
