using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Vigil.Sim.Audit;

/// <summary>The process of a real server. Disposing the object kills the process and its children.</summary>
internal sealed class ServerProcess : IDisposable
{
    private readonly Process _process;

    /// <summary>Starts a server.</summary>
    /// <param name="command">The command to run.</param>
    /// <param name="onOutput">Called with each line of the standard output.</param>
    /// <param name="onError">Called with each line of the standard error.</param>
    /// <exception cref="System.ComponentModel.Win32Exception">The program can't be started.</exception>
    public ServerProcess(ProcessStartInfo command, Action<string> onOutput, Action<string> onError)
    {
        command.RedirectStandardOutput = true;
        command.RedirectStandardError = true;
        _process = Process.Start(command)
            ?? throw new InvalidOperationException($"{command.FileName} can't be started.");
        _process.OutputDataReceived += (_, line) => Forward(line.Data, onOutput);
        _process.ErrorDataReceived += (_, line) => Forward(line.Data, onError);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    private enum Signal
    {
        Interrupt = 2,
        Terminate = 15,
        Continue = 18,
        Stop = 19,
    }

    /// <summary>The process ID.</summary>
    public int Id => _process.Id;

    /// <summary>The exit code; null while the process runs.</summary>
    /// <remarks>The code follows all output, so a receiver of the output must not read it.</remarks>
    public int? ExitCode
    {
        get
        {
            if (!_process.HasExited)
            {
                return null;
            }

            _process.WaitForExit();
            return _process.ExitCode;
        }
    }

    /// <summary>The CPU time that the process has used.</summary>
    public TimeSpan CpuTime => Refreshed().TotalProcessorTime;

    /// <summary>The resident memory in bytes; 0 after the process has exited.</summary>
    public long Memory => _process.HasExited ? 0 : Refreshed().WorkingSet64;

    /// <summary>The peak resident memory in bytes; 0 after the process has exited.</summary>
    public long PeakMemory => _process.HasExited ? 0 : Refreshed().PeakWorkingSet64;

    /// <summary>Returns the words that run an executable or a .NET assembly.</summary>
    public static string[] CommandFor(string path) =>
        path.EndsWith(".dll", StringComparison.Ordinal) ? ["dotnet", path] : [path];

    /// <summary>Sends SIGKILL.</summary>
    public void Kill() => _process.Kill();

    /// <summary>Sends SIGINT.</summary>
    public void Interrupt() => Send(Signal.Interrupt);

    /// <summary>Sends SIGTERM.</summary>
    public void Terminate() => Send(Signal.Terminate);

    /// <summary>Sends SIGSTOP.</summary>
    public void Pause() => Send(Signal.Stop);

    /// <summary>Sends SIGCONT.</summary>
    public void Resume() => Send(Signal.Continue);

    /// <summary>Waits until the process has exited and its output has been read.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> WaitForExitAsync(CancellationToken cancellationToken)
    {
        await _process.WaitForExitAsync(cancellationToken);
        return _process.ExitCode;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // To find a process tree, .NET reads all processes of the machine. Under Wine, that can fail.
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
        }

        _process.WaitForExit();
        _process.Dispose();
    }

    /// <remarks>Null marks the end of the output.</remarks>
    private static void Forward(string? line, Action<string> receiver)
    {
        if (line is not null)
        {
            receiver(line);
        }
    }

    [DllImport("libc", EntryPoint = "kill", ExactSpelling = true)]
    private static extern int SendSignal(int process, Signal signal);

    /// <remarks>The call fails only if the process has exited, which <see cref="ExitCode"/> reports.</remarks>
    private void Send(Signal signal)
    {
        if (!_process.HasExited)
        {
            _ = SendSignal(_process.Id, signal);
        }
    }

    private Process Refreshed()
    {
        _process.Refresh();
        return _process;
    }
}
