using Vigil.Sim.Engine;

namespace Vigil.Tests.Support;

/// <summary>The location of the repository.</summary>
internal static class Repository
{
    /// <summary>The folder that contains Sim.sln.</summary>
    public static string Root { get; } = Find(AppContext.BaseDirectory);

    /// <summary>The command that builds and runs the simulator, in any shell and folder.</summary>
    public static string Simulator => $"dotnet run --project {Shell.Quote(Path.Combine(Root, "sim"))} --";

    /// <summary>Converts a full path to a path from the root, with forward slashes.</summary>
    public static string Relative(string path) => Path.GetRelativePath(Root, path).Replace('\\', '/');

    private static string Find(string folder) =>
        File.Exists(Path.Combine(folder, "Sim.sln"))
            ? folder
            : Find(Path.GetDirectoryName(folder.TrimEnd(Path.DirectorySeparatorChar))
                ?? throw new InvalidOperationException(
                    "The tests run outside the repository: Sim.sln is nowhere above them."));
}
