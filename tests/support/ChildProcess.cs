using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using CliWrap;
using Vigil.Sim.Audit;
using Xunit;

namespace Vigil.Tests.Support;

/// <summary>A program that runs beside a test. Every wait for it has a time-out, and disposal kills it.</summary>
internal sealed class ChildProcess : IDisposable
{
    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentQueue<string> _output = [];
    private readonly ConcurrentQueue<string> _errors = [];
    private readonly Command _command;
    private readonly ServerProcess _process;

    /// <summary>Starts a program.</summary>
    public ChildProcess(Command command)
    {
        var start = new ProcessStartInfo(command.TargetFilePath, command.Arguments)
        {
            WorkingDirectory = command.WorkingDirPath,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
        };
        foreach (var (name, value) in command.EnvironmentVariables)
        {
            start.Environment[name] = value;
        }

        (_command, _process) = (command, new ServerProcess(start, _output.Enqueue, _errors.Enqueue));
    }

    /// <summary>The lines of its standard output so far.</summary>
    public string Output => string.Concat(_output.Select(static line => line + '\n'));

    /// <summary>The lines of its standard error so far.</summary>
    public string Errors => string.Concat(_errors.Select(static line => line + '\n'));

    /// <summary>Waits until a condition holds, which must happen before the program ends.</summary>
    public void Await(Func<bool> isSo) => Task.Run(() => AwaitAsync(isSo)).GetAwaiter().GetResult();

    /// <summary>Waits for the first line of its output, or of its errors, that begins with a text.</summary>
    /// <returns>The rest of that line.</returns>
    public async Task<string> ReadAsync(string start, bool fromErrors = false)
    {
        var lines = (fromErrors ? _errors : _output).Where(line => line.StartsWith(start, StringComparison.Ordinal));
        await AwaitAsync(lines.Any);
        return lines.First()[start.Length..].Trim();
    }

    /// <summary>Sends a signal to the running program.</summary>
    /// <param name="signal">INT, KILL or TERM.</param>
    public void Signal(string signal)
    {
        Assert.True(_process.ExitCode is null, $"{_command} was over before it was sent SIG{signal}.");
        Action send = signal switch
        {
            "INT" => _process.Interrupt,
            "KILL" => _process.Kill,
            "TERM" => _process.Terminate,
            _ => throw new ArgumentOutOfRangeException(nameof(signal)),
        };
        send();
    }

    /// <summary>Sends SIGKILL unless the program has ended, and waits until it ends.</summary>
    public Task KillAsync()
    {
        _process.Kill();
        return ExitAsync();
    }

    /// <summary>Sends SIGTERM, and returns the exit code.</summary>
    public Task<int> TerminateAsync()
    {
        Signal("TERM");
        return ExitAsync();
    }

    /// <summary>Waits until the program ends, and returns its exit code.</summary>
    public Task<int> ExitAsync() => _process.WaitForExitAsync(CancellationToken.None).WaitAsync(Hang.Timeout);

    /// <summary>Waits until the program ends.</summary>
    public (int ExitCode, string Output, string Errors) End() =>
        (Task.Run(ExitAsync).GetAwaiter().GetResult(), Output, Errors);

    public void Dispose() => _process.Dispose();

    private async Task AwaitAsync(Func<bool> isSo)
    {
        var exit = ExitAsync();
        while (!isSo())
        {
            if (await Task.WhenAny(exit, Task.Delay(Between)) == exit && !isSo())
            {
                Assert.Fail($"{_command} exited too early, with code {await exit}:\n{Output}{Errors}");
            }
        }
    }
}
