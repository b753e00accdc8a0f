using Vigil.Tests.Support;

namespace Vigil.Tests.Docs;

/// <summary>The project's own source files.</summary>
internal static class Sources
{
    /// <summary>All C# files with their paths from the root, except for generated ones.</summary>
    public static IEnumerable<(string Path, string Text)> All() =>
        Paths().Where(path => path.EndsWith(".cs", StringComparison.Ordinal)).Select(path => (path, Read(path)));

    /// <summary>The paths of all files from the root, except for those created by builds and git.</summary>
    public static IEnumerable<string> Paths() => Below(Repository.Root).Select(Repository.Relative);

    /// <summary>A file's text.</summary>
    public static string Read(string path) => File.ReadAllText(Path.Combine(Repository.Root, path));

    // Skips output folders: a concurrent build creates and deletes files there.
    private static IEnumerable<string> Below(string folder) => Directory.GetFiles(folder).Concat(
        Directory.GetDirectories(folder)
            .Where(path =>
                Path.GetFileName(path) is not ("artifacts" or "bin" or "obj" or ".git" or "failures" or "TestResults"))
            .SelectMany(Below));
}
