using System.Runtime.InteropServices;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>The absolute paths that are redirected into the folder of a machine.</summary>
/// <remarks>
/// A path is redirected if the test has mounted it, or from the moment at which the machine changes it. A real file is
/// then copied first. A redirected path without a file in the folder counts as deleted.
/// </remarks>
internal sealed unsafe class Mounts
{
    private const string RootName = ".mounts";

    private static readonly nint NativeLibraryHandle =
        NativeLibrary.Load("libSystem.Native", typeof(object).Assembly, searchPath: null);

    /// <summary>These have devices and the state of the system, and no files.</summary>
    private static readonly string[] SystemFolders = ["/dev", "/proc", "/sys"];

    private readonly HashSet<string> _paths = new(StringComparer.Ordinal);
    private readonly string[] _real;
    private readonly string _folder;
    private readonly string _root;
    private int _listings;

    /// <summary>Creates the mounted directories and files.</summary>
    /// <param name="options">The mounted and the shared paths.</param>
    /// <param name="folder">The folder of the machine.</param>
    /// <exception cref="ArgumentException">A path is relative, or contains files that the simulator needs.</exception>
    public Mounts(MachineOptions options, string folder)
    {
        (_folder, _root) = (folder, Path.Combine(folder, RootName));
        _real = [TemporaryFiles.Disks, ParentOf(folder), .. options.SharedPaths.Select(Normalize)];
        foreach (var given in options.Mounts)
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

    /// <summary>The location of an absolute path: in the machine's folder if it is redirected, or itself.</summary>
    public string Locate(string path) => IsRedirected(path) ? _root + path : path;

    /// <summary>Whether a change of a path would reach a real file that the test has not shared.</summary>
    public bool IsOutside(string path) => Path.IsPathFullyQualified(path) && !IsRedirected(path)
        && !Array.Exists(_real, real => Contains(real, path))
        && (Contains("/dev/shm", path) || !Array.Exists(SystemFolders, system => Contains(system, path)));

    /// <summary>Redirects a path from now on, with a copy of its real content.</summary>
    public void Claim(string path)
    {
        if (Directory.Exists(Locate(ParentOf(path))))
        {
            Directory.CreateDirectory(_root + ParentOf(path));
            Copy(Directory.Exists(path) ? new DirectoryInfo(path) : new FileInfo(path));
        }

        _paths.Add(path);
    }

    /// <summary>Replaces the disk's names of mounted files in a trace line with the program's paths.</summary>
    public static string RestorePaths(string line) => line.Replace($"{RootName}/", "/", StringComparison.Ordinal);

    /// <summary>Runs a native call of .NET with the locations of its paths.</summary>
    /// <param name="call">The call.</param>
    /// <param name="simulate">Answers the redirected call; returns null to leave it to the system.</param>
    /// <returns>The result; null to leave the original call to the system.</returns>
    public long? Redirect(FileCall call, Func<FileCall, long?> simulate)
    {
        var (a, b) = (call.HasPathInA ? Read(call.A) : null, call.HasPathInB ? Read(call.B) : null);
        var changed = call.IsRead || call.Name == "GetSpaceInfoForMountPoint" ? [] : new[] { a, b }.OfType<string>();
        foreach (var path in changed.Where(IsOutside))
        {
            if (call.Name is "Rename" or "RmDir" || !Directory.Exists(path))
            {
                Claim(path);
            }
            else if (call.Name is "ChMod" or "UTimensat")
            {
                // The attributes of a real directory stay as they are. The other calls fail for a directory.
                return 0;
            }
        }

        var first = ToNative(a, call.Name == "OpenDir" ? List : Locate);
        var second = ToNative(b, Locate);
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

    private static string ParentOf(string path) => Path.GetDirectoryName(path) ?? "";

    private static string? Read(nint text) => Marshal.PtrToStringUTF8(text) is { } path
        ? Path.TrimEndingDirectorySeparator(SystemFiles.Resolve(path))
        : null;

    private static string Normalize(string given) => Path.IsPathFullyQualified(given)
        ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(given))
        : throw new ArgumentException($"{given} is not an absolute path. Relative paths are on the machine's disk.");

    private static string Validate(string given, string folder)
    {
        var path = Normalize(given);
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

    /// <returns>A native copy of the location of a path; 0 if that is the path itself.</returns>
    private static nint ToNative(string? path, Func<string, string> locate) =>
        path is not null && locate(path) is var location && location != path
            ? Marshal.StringToCoTaskMemUTF8(location)
            : 0;

    private bool IsRedirected(string path) =>
        _paths.Count > 0 && path.Length > 0 && (_paths.Contains(path) || IsRedirected(ParentOf(path)));

    private void Copy(FileSystemInfo real)
    {
        var location = _root + real.FullName;
        if (real is DirectoryInfo { LinkTarget: null } directory)
        {
            Directory.CreateDirectory(location);
            Array.ForEach(Array.FindAll(directory.GetFileSystemInfos(), one => !_paths.Contains(one.FullName)), Copy);
        }
        else if (real is FileInfo { Exists: true, Length: > 0 } file)
        {
            file.CopyTo(location);
        }
        else if (real.Exists)
        {
            // Reading a pipe would block, and a copy of a link would lead back to the real files.
            File.Create(location).Dispose();
        }
    }

    /// <summary>Returns a directory that has the names which the machine sees in another directory.</summary>
    /// <remarks>.NET reads only names and kinds from a listing. It reads the rest by the original path.</remarks>
    private string List(string directory)
    {
        var changed = _paths.Where(path => ParentOf(path) == directory).ToList();
        var hidesRoot = directory == _folder && _paths.Count > 0;
        if (IsRedirected(directory) || (changed is [] && !hidesRoot) || !Directory.Exists(directory))
        {
            return Locate(directory);
        }

        var name = $"listing-{++_listings}-{Path.GetFileName(_folder)}";
        var listing = Directory.CreateDirectory(Path.Combine(TemporaryFiles.Disks, name));
        foreach (var entry in Directory.GetFileSystemEntries(directory).Union(changed).Except([_root]))
        {
            if (Directory.Exists(Locate(entry)))
            {
                listing.CreateSubdirectory(Path.GetFileName(entry));
            }
            else if (File.Exists(Locate(entry)))
            {
                File.Create(Path.Combine(listing.FullName, Path.GetFileName(entry))).Dispose();
            }
        }

        return listing.FullName;
    }
}
