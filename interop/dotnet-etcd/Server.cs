using System.Diagnostics;
using Vigil.Sim.Audit;

namespace Vigil.Interop.DotnetEtcd;

/// <summary>A server in a separate process, which can be killed and restarted at the same address.</summary>
internal sealed class Server : IDisposable
{
    private readonly string _program;
    private ServerProcess _process;

    private Server(string program, string url)
    {
        (_program, Url) = (program, url);
        _process = Launch();
    }

    public string Url { get; }

    public static Server Start(string program) => new(program, $"http://127.0.0.1:{Ports.Next()}");

    /// <summary>Kills the process with SIGKILL and starts another at the same address.</summary>
    public void KillAndRestart()
    {
        _process.Dispose();
        _process = Launch();
    }

    public void Dispose() => _process.Dispose();

    /// <summary>Starts a server and returns once it serves.</summary>
    private ServerProcess Launch()
    {
        string[] words = [.. ServerProcess.CommandFor(_program), "serve", "--in-memory", "--listen-client-urls", Url];
        var firstLine = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var process = new ServerProcess(
            new ProcessStartInfo(words[0], words[1..]), line => firstLine.TrySetResult(line), Console.Error.WriteLine);
        var hasPrinted = Task.WaitAny(firstLine.Task, process.WaitForExitAsync(CancellationToken.None)) == 0;
        return hasPrinted && firstLine.Task.Result.Contains("serves", StringComparison.Ordinal)
            ? process
            : throw new InvalidOperationException($"{_program} did not begin to serve.");
    }
}
