using System.Diagnostics;

namespace Vigil.Tests.Support;

/// <summary>Runs the simulator's command line in a separate process.</summary>
internal static class SimProcessRun
{
    /// <summary>The path of the simulator's assembly.</summary>
    public static string Assembly => TestAssembly.PathOf("Vigil.Sim");

    public static (int ExitCode, string Output, string Errors) Run(params string[] arguments) =>
        Run(new ProcessStartInfo("dotnet", [Assembly, .. arguments]));

    /// <summary>Runs any program until it ends.</summary>
    public static (int ExitCode, string Output, string Errors) Run(ProcessStartInfo start)
    {
        using var process = ChildProcess.Start(start);
        return process.End();
    }

    /// <summary>
    /// Starts the command, to be stopped by a signal. Its signal handlers are reset as in a terminal, so a test that
    /// uses this needs <see cref="Tool.Env"/>.
    /// </summary>
    public static ChildProcess Start(params string[] arguments) => StartIn(Repository.Root, arguments);

    /// <summary>The same in a folder.</summary>
    public static ChildProcess StartIn(string folder, params string[] arguments) => ChildProcess.Start(
        new ProcessStartInfo(Tool.PathOf(Tool.Env), ["--default-signal=INT,TERM", "dotnet", Assembly, .. arguments])
        {
            WorkingDirectory = folder,
        });
}
