using System.Runtime.InteropServices;

namespace Vigil.Sim.RaceFinder;

/// <summary>The absolute paths that are redirected into the folder of a machine.</summary>
internal sealed unsafe class Mounts
{
    private const string RootName = ".mounts";

    private static readonly nint NativeLibraryHandle =
        NativeLibrary.Load("libSystem.Native", typeof(object).Assembly, searchPath: null);

    private readonly List<string> _paths = [];
    private readonly string _root;

    /// <summary>Creates the mounted directories and files.</summary>
    /// <param name="paths">See <see cref="Testing.MachineOptions.Mounts"/>.</param>
    /// <param name="folder">The folder of the machine.</param>
    /// <exception cref="ArgumentException">A path is relative, or contains files that the simulator needs.</exception>
    public Mounts(IEnumerable<string> paths, string folder)
    {
        _root = Path.Combine(folder, RootName);
        foreach (var given in paths)
        {
            var path = Validate(given, folder);
            var isFile = File.Exists(path) || (!Directory.Exists(path) && Path.HasExtension(given));
            var location = _root + path;
            Directory.CreateDirectory(isFile ? Path.GetDirectoryName(location) ?? _root : location);
            if (File.Exists(path))
            {
                File.Copy(path, location, overwrite: true);
            }

            _paths.Add(path);
        }
    }

    public bool IsEmpty => _paths.Count == 0;

    /// <summary>The location of an absolute path: in the machine's folder if it is mounted, otherwise itself.</summary>
    public string Locate(string path) => _paths.Exists(mount => Contains(mount, path)) ? _root + path : path;

    /// <summary>Replaces the disk's names of mounted files in a trace line with the program's paths.</summary>
    public static string RestorePaths(string line) => line.Replace($"{RootName}/", "/", StringComparison.Ordinal);

    /// <summary>Runs a native call of .NET with the locations of its paths.</summary>
    /// <param name="call">The call.</param>
    /// <param name="simulate">Answers the redirected call; returns null to leave it to the system.</param>
    /// <returns>The result; null to leave the original call to the system.</returns>
    public long? Redirect(FileCall call, Func<FileCall, long?> simulate)
    {
        var first = Relocate(call.HasPathInA ? call.A : 0);
        var second = Relocate(call.HasPathInB ? call.B : 0);
        if (first == 0 && second == 0)
        {
            return simulate(call);
        }

        try
        {
            var redirected = call with { A = first == 0 ? call.A : first, B = second == 0 ? call.B : second };
            return simulate(redirected) ?? CallSystem(redirected);
        }
        finally
        {
            var error = Marshal.GetLastSystemError();
            Marshal.FreeCoTaskMem(first);
            Marshal.FreeCoTaskMem(second);
            Marshal.SetLastSystemError(error);
        }
    }

    private static bool Contains(string directory, string path) =>
        $"{path}/".StartsWith($"{directory.TrimEnd('/')}/", StringComparison.Ordinal);

    private static string Validate(string given, string folder)
    {
        if (!Path.IsPathFullyQualified(given))
        {
            throw new ArgumentException(
                $"The mount {given} is not an absolute path. Relative paths are already on the machine's disk.");
        }

        var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(given));
        string[] needed = [AppContext.BaseDirectory, RuntimeEnvironment.GetRuntimeDirectory(), folder];
        return Array.Find(needed, one => Contains(path, one)) is { } hidden
            ? throw new ArgumentException(
                $"The mount {given} would hide {hidden}, which the test needs. Mount a subdirectory or a file.")
            : path;
    }

    /// <remarks>The caller narrows the result to the function's type.</remarks>
    private static long CallSystem(FileCall call)
    {
        var address = NativeLibrary.GetExport(NativeLibraryHandle, $"SystemNative_{call.Name}");
        Marshal.SetLastSystemError(0);
        return ((delegate* unmanaged<nint, nint, nint, nint, nint>)address)(call.A, call.B, call.C, call.D);
    }

    /// <returns>A native copy of the location of a mounted path; 0 for any other path.</returns>
    private nint Relocate(nint text) =>
        Marshal.PtrToStringUTF8(text) is { } path && Locate(path) is var location && location != path
            ? Marshal.StringToCoTaskMemUTF8(location)
            : 0;
}
