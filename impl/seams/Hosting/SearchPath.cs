namespace Vigil.Seams.Hosting;

/// <summary>Finds programs in the folders of the PATH environment variable.</summary>
/// <remarks>The runtime's own search starts in the current directory, which would be unsafe.</remarks>
internal static class SearchPath
{
    private const UnixFileMode Executable =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>
    /// Windows programs are named without their extension. Batch files must be named in full, because cmd.exe
    /// interprets their arguments.
    /// </summary>
    private static readonly string[] Extensions = OperatingSystem.IsWindows() ? [".exe", ".com", ""] : [""];

    /// <summary>Whether a program is named without a folder, so that a shell would search for it.</summary>
    public static bool IsBareName(string program) => program == Path.GetFileName(program);

    /// <summary>Returns the paths of all programs with a name, in the order of PATH.</summary>
    public static IEnumerable<string> Find(string name)
    {
        var folders = Environment.GetEnvironmentVariable("PATH") ?? "";
        return from folder in folders.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
               from extension in Extensions
               let path = Path.Combine(folder, name + extension)
               where IsExecutable(path)
               select path;
    }

    private static bool IsExecutable(string path) => File.Exists(path)
        && (OperatingSystem.IsWindows() ? Path.HasExtension(path) : (File.GetUnixFileMode(path) & Executable) != 0);
}
