using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Xunit;

namespace Vigil.Tests.Support;

/// <summary>
/// A program started by a test: every wait for it has a time-out, and it is killed when the test ends.
/// </summary>
internal sealed class ChildProcess : IDisposable
{
    /// <summary>Much longer than anything takes, even on a busy machine.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(10);

    private static readonly Dictionary<string, int> Signals = new(StringComparer.Ordinal)
    {
        ["INT"] = 2,
        ["KILL"] = 9,
        ["TERM"] = 15,
    };

    private readonly Process _process;
    private readonly string _name;

    private ChildProcess(Process process, string name) => (_process, _name) = (process, name);

    /// <summary>Starts a program, by default in the root of the repository.</summary>
    public static ChildProcess Start(ProcessStartInfo start)
    {
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        start.StandardOutputEncoding ??= Encoding.UTF8;
        start.StandardErrorEncoding ??= Encoding.UTF8;
        start.WorkingDirectory = start.WorkingDirectory.Length > 0 ? start.WorkingDirectory : Repository.Root;

        // The simulator optimizes each method at once, which doubles the time of the short runs of tests.
        start.Environment["DOTNET_TC_QuickJit"] = "1";
        var process = Process.Start(start)
            ?? throw new InvalidOperationException($"{start.FileName} could not be started.");
        return new ChildProcess(process, $"{start.FileName} {string.Join(' ', start.ArgumentList)}");
    }

    /// <summary>Waits until a condition holds, which must happen before the program ends.</summary>
    public void Await(Func<bool> isSo)
    {
        var waited = Stopwatch.StartNew();
        while (!isSo())
        {
            Assert.False(_process.HasExited, $"{_name} was over before it could be stopped.");
            Assert.True(waited.Elapsed < Timeout, $"{_name} did not come so far in {Timeout.TotalMinutes} minutes.");
            Thread.Sleep(Between);
        }
    }

    /// <summary>Reads one line of its output; null at the end of the output.</summary>
    public Task<string?> ReadLineAsync() => _process.StandardOutput.ReadLineAsync().WaitAsync(Timeout);

    /// <summary>Reads its output, or its errors, up to the first line that begins with a text.</summary>
    /// <returns>The rest of that line.</returns>
    public async Task<string> ReadAsync(string start, bool fromErrors = false)
    {
        var reader = fromErrors ? _process.StandardError : _process.StandardOutput;
        while (await reader.ReadLineAsync().WaitAsync(Timeout) is { } line)
        {
            if (line.StartsWith(start, StringComparison.Ordinal))
            {
                return line[start.Length..].Trim();
            }
        }

        throw new InvalidOperationException($"{_name} printed no line with '{start}': {End().Errors}");
    }

    /// <summary>Sends it an empty line; its input must be redirected.</summary>
    public Task WriteLineAsync() => _process.StandardInput.WriteLineAsync();

    /// <summary>Sends a signal to the running program.</summary>
    /// <param name="signal">INT, KILL or TERM.</param>
    public void Signal(string signal) =>
        Assert.True(Kill(_process.Id, Signals[signal]) == 0, $"{_name} was over before it was sent SIG{signal}.");

    /// <summary>Waits until the program ends.</summary>
    public (int ExitCode, string Output, string Errors) End()
    {
        var (output, errors) = (_process.StandardOutput.ReadToEndAsync(), _process.StandardError.ReadToEndAsync());
        var isOver = Task.WaitAll([output, errors], Timeout) && _process.WaitForExit(Timeout);
        Assert.True(isOver, $"{_name} did not end in {Timeout.TotalMinutes} minutes.");
        return (_process.ExitCode, output.GetAwaiter().GetResult(), errors.GetAwaiter().GetResult());
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
            _process.WaitForExit();
        }

        _process.Dispose();
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int process, int signal);
}
