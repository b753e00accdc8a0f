using System.Diagnostics;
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
    public static async Task<(int Code, string Output, string Errors)> RunAsync(
        string endpoint, string script, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(Tool.PathOf(Tool.Bash), ["--norc", "-c", $"{Prelude}\n{script}"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.Latin1,
            StandardErrorEncoding = Encoding.Latin1,
        };
        start.Environment["program"] = typeof(VigilCommand).Assembly.Location;
        start.Environment["ETCDCTL_ENDPOINTS"] = endpoint;
        start.Environment["DOTNET_gcServer"] = "0";
        using var process = Process.Start(start) ?? throw new InvalidOperationException("bash could not be started.");
        var output = process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        var errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
        try
        {
            await process.WaitForExitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"It has not ended:\n{script}");
        }

        return (process.ExitCode, await output, await errors);
    }
}
