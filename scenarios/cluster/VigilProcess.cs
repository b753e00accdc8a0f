using Vigil.Tests.Support;

namespace Vigil.Scenarios.Cluster;

/// <summary>Runs <c>vigil serve</c> in a separate process.</summary>
internal static class VigilProcess
{
    /// <summary>The gate names the packed program, which is compiled ahead of time.</summary>
    private static readonly string Server =
        Environment.GetEnvironmentVariable(TestVariables.Server) ?? typeof(Vigil.Cli.VigilCommand).Assembly.Location;

    /// <summary>Starts a server and waits until it serves.</summary>
    public static Task<ChildProcess> ServeAsync(params string[] arguments) => ServingAsync(Start(arguments));

    /// <summary>Starts a server that may have few open files, and waits until it serves.</summary>
    public static Task<ChildProcess> ServeAsync(int maxOpenFiles, params string[] arguments) => ServingAsync(new(
        Of("/bin/sh", ["-c", $"ulimit -n {maxOpenFiles}; exec dotnet \"$@\"", "sh", Server, "serve", .. arguments])));

    /// <summary>Starts a server that may refuse to run.</summary>
    public static ChildProcess Start(params string[] arguments) => Start(new Dictionary<string, string>(), arguments);

    /// <summary>Starts a server with additional environment variables.</summary>
    public static ChildProcess Start(IReadOnlyDictionary<string, string> variables, params string[] arguments) => new(
        variables.Aggregate(
            Of("dotnet", [Server, "serve", .. arguments]), (command, one) => command.WithVariable(one.Key, one.Value)));

    /// <remarks>The variables save memory and threads, as three members and a test share few cores.</remarks>
    private static CliWrap.Command Of(string program, string[] arguments) =>
        Programs.Of(program, arguments).WithVariable("DOTNET_gcServer", "0").WithVariable("DOTNET_TieredPGO", "0");

    private static async Task<ChildProcess> ServingAsync(ChildProcess process)
    {
        await process.ReadAsync("The data are in ");
        return process;
    }
}
