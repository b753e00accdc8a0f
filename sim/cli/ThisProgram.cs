using Vigil.Seams.Hosting;
using Vigil.Sim.Engine;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>How to call this program again, for the commands that it prints.</summary>
internal static class ThisProgram
{
    /// <summary>A file of each tool package.</summary>
    private const string ToolSettings = "DotnetToolSettings.xml";

    private const string Tool = "vigil-sim";

    /// <summary>
    /// The program's name if it is an installed tool, otherwise a command that works in the current directory.
    /// </summary>
    public static string Name { get; } =
        IsInstalled ? Tool
        : File.Exists("sim/Vigil.Sim.csproj") ? "dotnet run --project sim --"
        : ByAssembly;

    /// <summary>
    /// A command that starts this program in any shell and folder. For one who works in the clone, it builds first, so
    /// that a replay shows whether a change has helped. A CI log is read on another machine, so it gets no path.
    /// </summary>
    public static string Anywhere { get; } =
        IsOnPath() || (IsInstalled && Environment.GetEnvironmentVariable("CI") is { Length: > 0 }) ? Tool
        : AppContext.BaseDirectory.StartsWith(Path.GetFullPath("artifacts/bin/Vigil.Sim/"), StringComparison.Ordinal)
            ? $"dotnet run --project {Shell.Quote(Path.GetFullPath("sim"))} --"
        : ByAssembly;

    /// <summary>The clone that this program was built in; null if it is installed. A signal ends its builds.</summary>
    public static Clone? Clone => Clone.OfThisProgram is { } clone ? clone with { Start = Termination.Start } : null;

    private static bool IsInstalled => File.Exists(Path.Combine(AppContext.BaseDirectory, ToolSettings));

    private static string ByAssembly => $"dotnet {Shell.Quote(typeof(ThisProgram).Assembly.Location)}";

    /// <summary>A local tool, or one that was installed to a folder of its own, is not.</summary>
    private static bool IsOnPath() => SearchPath.Find(Tool).FirstOrDefault(Path.IsPathFullyQualified) is { } found
        && (File.ResolveLinkTarget(found, returnFinalTarget: true)?.FullName ?? Path.GetFullPath(found))
            == Environment.ProcessPath;
}
