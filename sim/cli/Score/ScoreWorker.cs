using System.Diagnostics;
using System.Globalization;
using System.Threading.Channels;

namespace Vigil.Sim.Cli;

/// <summary>
/// A worker process of the mutated build, with a watchdog that kills it when it works for too long without output.
/// </summary>
internal sealed class ScoreWorker : IDisposable
{
    /// <summary>
    /// Limits the heap, so that a mutant that allocates without bound can't exhaust the machine's memory.
    /// </summary>
    public const string MaxHeapBytes = "0x40000000";

    /// <summary>A process that uses no CPU time counts as hung after this many times the time-out.</summary>
    private const int MaxWaits = 10;

    private readonly Process _process;
    private readonly IDisposable _child;
    private readonly Channel<string?> _lines = Channel.CreateUnbounded<string?>();
    private readonly TimeSpan _timeout;

    /// <param name="folder">The directory of the mutated build.</param>
    /// <param name="path">The directory's path.</param>
    /// <param name="timeout">The CPU time that the process may use without output.</param>
    /// <param name="arguments">Additional command-line arguments.</param>
    public ScoreWorker(ScoreFolder folder, string path, TimeSpan timeout, params IEnumerable<string> arguments)
    {
        _timeout = timeout;
        var start = new ProcessStartInfo(
            "dotnet", [folder.Program, ScoreWorkerCommand.Name, "--folder", path, .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["DOTNET_GCHeapHardLimit"] = MaxHeapBytes;
        start.Environment["DOTNET_DbgEnableMiniDump"] = "0";
        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => _lines.Writer.TryWrite(line.Data);
        _process.ErrorDataReceived += (_, line) => Errors += line.Data is null ? "" : line.Data + "\n";
        _child = Termination.Start(_process);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>The error output of the process.</summary>
    public string Errors { get; private set; } = "";

    /// <summary>The exit code; null while the process is running.</summary>
    public int? ExitCode { get; private set; }

    /// <summary>Sends a mutant to the process.</summary>
    public void Send(SourceMutant mutant)
    {
        try
        {
            _process.StandardInput.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{mutant.Id} {mutant.Key}"));
            _process.StandardInput.Flush();
        }
        catch (IOException)
        {
            // The process has ended, which the next read reports.
        }
    }

    /// <summary>
    /// Reads the next line other than a heartbeat; null when the process ended or was killed because it hung.
    /// </summary>
    public async Task<(string? Line, bool IsHung)> ReadAsync()
    {
        while (true)
        {
            var (line, isHung) = await ReadLineAsync();
            if (isHung)
            {
                Kill();
                return (null, IsHung: true);
            }

            if (line is null)
            {
                await _process.WaitForExitAsync();
                ExitCode = _process.ExitCode;
                return (null, IsHung: false);
            }

            if (line != ScoreWorkerCommand.Alive)
            {
                return (line, IsHung: false);
            }
        }
    }

    /// <summary>
    /// Reads a line. The process counts as hung when it used too much CPU time without output. Real time counts only
    /// after a multiple of that, because a process may have to wait for a CPU on a busy machine.
    /// </summary>
    private async Task<(string? Line, bool IsHung)> ReadLineAsync()
    {
        var before = CpuTime();
        for (var waits = 1; ; waits++)
        {
            using var timeout = new CancellationTokenSource(_timeout);
            try
            {
                return (await _lines.Reader.ReadAsync(timeout.Token), IsHung: false);
            }
            catch (OperationCanceledException) when (CpuTime() - before >= _timeout || waits == MaxWaits)
            {
                return (null, IsHung: true);
            }
            catch (OperationCanceledException)
            {
                // It has not used up its CPU time yet.
            }
        }
    }

    private TimeSpan CpuTime()
    {
        try
        {
            return _process.TotalProcessorTime;
        }
        catch (InvalidOperationException)
        {
            // The process has ended, which the next read reports.
            return TimeSpan.Zero;
        }
    }

    public void Dispose()
    {
        Kill();
        _child.Dispose();
        _process.Dispose();
    }

    private void Kill()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
        }
    }
}
