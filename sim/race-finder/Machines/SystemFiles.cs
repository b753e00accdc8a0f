using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Vigil.Sim.RaceFinder;

/// <summary>The files of this process as Linux knows them, past .NET's locks.</summary>
internal static unsafe partial class SystemFiles
{
    private const string Descriptors = "/proc/self/fd";

    /// <summary>F_GETFL, O_DSYNC, LOCK_UN and PATH_MAX.</summary>
    private const int GetFlags = 3, SyncsWrites = 0x1000, Unlock = 8, MaxPath = 4096;

    /// <summary>The present path of an open file; empty if it has none.</summary>
    public static string PathOf(nint file) =>
        LastPathOf(file) is var path && !path.EndsWith(" (deleted)", StringComparison.Ordinal) ? path : "";

    /// <summary>The path of an open file, with a suffix if the file was deleted.</summary>
    public static string LastPathOf(nint file) => new FileInfo($"{Descriptors}/{file}").LinkTarget ?? "";

    /// <summary>Replaces the descriptor at the start of a path, if there is one, with its present path.</summary>
    public static string Resolve(string path) =>
        path.Split('/', count: 6) is ["", "proc", "self", "fd", var number, .. var rest]
        && int.TryParse(number, CultureInfo.InvariantCulture, out var file)
        && PathOf(file) is { Length: > 0 } target
            ? Path.Join([target, .. rest])
            : path;

    /// <summary>Closes a descriptor that no handle owns any more.</summary>
    public static void Close(nint file) => new SafeFileHandle(file, ownsHandle: true).Dispose();

    /// <summary>Whether each write to an open file is synced.</summary>
    public static bool WritesThrough(nint file) => (Control((int)file, GetFlags) & SyncsWrites) != 0;

    /// <summary>Reads a file, even if it is locked.</summary>
    public static byte[] Read(string path)
    {
        using var file = new SafeFileHandle(Open(path, flags: 0), ownsHandle: true);
        using var stream = new FileStream(file, FileAccess.Read, bufferSize: 0);
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }

    /// <summary>Writes to an open file.</summary>
    public static void Write(nint file, ReadOnlySpan<byte> bytes, long offset)
    {
        using var handle = new SafeFileHandle(file, ownsHandle: false);
        RandomAccess.Write(handle, bytes, offset);
    }

    /// <summary>Releases the locks on all open files in a folder.</summary>
    public static void UnlockAllIn(string folder)
    {
        // Most folders have only the machine's temporary folder, and resolving each descriptor is slow.
        if (!Directory.EnumerateFileSystemEntries(folder, "*", SearchOption.AllDirectories).Skip(1).Any())
        {
            return;
        }

        foreach (var entry in Directory.GetFileSystemEntries(Descriptors))
        {
            var file = int.Parse(Path.GetFileName(entry), CultureInfo.InvariantCulture);
            if ($"{PathOf(file)}/".StartsWith($"{folder}/", StringComparison.Ordinal))
            {
                _ = Lock(file, Unlock);
            }
        }
    }

    /// <summary>Changes the working directory, and returns the one before.</summary>
    /// <param name="path">Null, as in the result, for one that has been deleted: nothing can be created there.</param>
    public static string? ChangeDirectory(string? path)
    {
        var buffer = stackalloc byte[MaxPath];
        var before = Marshal.PtrToStringUTF8(GetDirectory(buffer, MaxPath));
        if (path is null || SetDirectory(path) != 0)
        {
            _ = SetDirectory(Descriptors);
        }

        return before;
    }

    /// <summary>fsync(2).</summary>
    [LibraryImport("libc", EntryPoint = "fsync")]
    public static partial int Sync(int file);

    /// <summary>statvfs(3).</summary>
    [LibraryImport("libc", EntryPoint = "statvfs", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int MeasureSpace(string path, [Out] long[] status);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int file, int command);

    [LibraryImport("libc", EntryPoint = "flock")]
    private static partial int Lock(int file, int operation);

    [LibraryImport("libc", EntryPoint = "getcwd")]
    private static partial nint GetDirectory(byte* buffer, nuint length);

    [LibraryImport("libc", EntryPoint = "chdir", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetDirectory(string path);
}
