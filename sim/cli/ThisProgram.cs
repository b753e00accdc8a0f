using Vigil.Sim.Harness.Reports;

namespace Vigil.Sim.Cli;

/// <summary>How to call this program again, for the commands that it prints.</summary>
internal static class ThisProgram
{
    /// <summary>A file of each tool package.</summary>
    private const string ToolSettings = "DotnetToolSettings.xml";

    /// <summary>
    /// The program's name if it is an installed tool, otherwise a command that works in the current directory.
    /// </summary>
    public static string Name { get; } =
        File.Exists(Path.Combine(AppContext.BaseDirectory, ToolSettings)) ? "vigil-sim"
        : File.Exists("sim/Vigil.Sim.csproj") ? "dotnet run --project sim --"
        : $"dotnet {FailureText.Quote(typeof(ThisProgram).Assembly.Location)}";
}
