using CliWrap;

namespace Vigil.Tests.Support;

/// <summary>Runs the simulator's command line in a separate process.</summary>
internal static class SimProcessRun
{
    /// <summary>The path of the simulator's assembly.</summary>
    public static string Assembly => TestAssembly.PathOf("Vigil.Sim");

    /// <summary>Describes a run of the command.</summary>
    /// <remarks>The threads of the server GC would wait for each other while other tests use the cores.</remarks>
    public static Command Of(params string[] arguments) =>
        Programs.Of("dotnet", [Assembly, .. arguments]).WithVariable("DOTNET_gcServer", "0");

    public static (int ExitCode, string Output, string Errors) Run(params string[] arguments) => Of(arguments).Run();

    /// <summary>
    /// Starts the command, to be stopped by a signal. Its signal handlers are reset as in a terminal, so a test that
    /// uses this needs <see cref="Tool.Env"/>.
    /// </summary>
    public static ChildProcess Start(params string[] arguments) => StartIn(Repository.Root, arguments);

    /// <summary>The same in a folder.</summary>
    public static ChildProcess StartIn(string folder, params string[] arguments) => new(
        Programs.Of(Tool.PathOf(Tool.Env), ["--default-signal=INT,TERM", "dotnet", Assembly, .. arguments])
            .WithWorkingDirectory(folder));
}
