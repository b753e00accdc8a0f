using System.Diagnostics;

namespace Vigil.Tests.Support;

/// <summary>The process of a Vigil or etcd server, for benchmarks and comparisons. Disposing kills it.</summary>
internal sealed class ServerProcess : IDisposable
{
    private readonly Process _process;
    private readonly TaskCompletionSource<string?> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Starts a server.</summary>
    /// <param name="command">An executable or a .NET assembly, and its arguments.</param>
    /// <param name="onError">Called with each line of its standard error; null to discard them.</param>
    public ServerProcess(IReadOnlyList<string> command, Action<string>? onError = null)
    {
        var start = command[0].EndsWith(".dll", StringComparison.Ordinal)
            ? new ProcessStartInfo("dotnet", command)
            : new ProcessStartInfo(command[0], command.Skip(1));
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        _process = Process.Start(start) ?? throw new InvalidOperationException($"{command[0]} can't be started.");
        _process.OutputDataReceived += (_, line) => _first.TrySetResult(line.Data);
        _process.ErrorDataReceived += (_, line) =>
        {
            if (line.Data is { } text)
            {
                onError?.Invoke(text);
            }
        };
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>The first line of its standard output; null if it ends without one.</summary>
    public Task<string?> FirstLine => _first.Task;

    /// <summary>Its exit code; null while it runs.</summary>
    public int? ExitCode => _process.HasExited ? _process.ExitCode : null;

    /// <summary>The processor time that it has used.</summary>
    public TimeSpan Used => Refreshed().TotalProcessorTime;

    /// <summary>Its resident memory in bytes; 0 once it has ended.</summary>
    public long Memory => _process.HasExited ? 0 : Refreshed().WorkingSet64;

    /// <summary>The peak of its resident memory in bytes; 0 once it has ended.</summary>
    public long PeakMemory => _process.HasExited ? 0 : Refreshed().PeakWorkingSet64;

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    private Process Refreshed()
    {
        _process.Refresh();
        return _process;
    }
}
