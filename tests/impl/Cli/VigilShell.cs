using System.Text;
using Vigil.Cli;
using Vigil.Tests.Support;

namespace Vigil.Tests.Impl.Cli;

/// <summary>Runs Bash scripts that call <c>vigil</c> as a separate process, as users do in a terminal.</summary>
internal static class VigilShell
{
    private const string Prelude = """vigil() { dotnet "$program" "$@"; }""";

    /// <summary>Runs a script until it ends.</summary>
    /// <param name="endpoint">The server that the script's commands use.</param>
    /// <param name="script">
    /// The script's bytes as Latin-1. To send signals to a command, start it as <c>dotnet "$program"</c>, so that
    /// <c>$!</c> is its process id.
    /// </param>
    /// <param name="cancellationToken">Kills the script and all processes that it started.</param>
    /// <returns>Its output, as Latin-1, and its exit code.</returns>
    public static Task<(int Code, string Output, string Errors)> RunAsync(
        string endpoint, string script, CancellationToken cancellationToken) =>
        Programs.Of(Tool.PathOf(Tool.Bash), "--norc", "-c", $"{Prelude}\n{script}")
            .WithWorkingDirectory(Environment.CurrentDirectory)
            .WithVariable("program", typeof(VigilCommand).Assembly.Location)
            .WithVariable("ETCDCTL_ENDPOINTS", endpoint)
            .WithVariable("DOTNET_gcServer", "0")
            .RunAsync(Encoding.Latin1, cancellationToken);
}
