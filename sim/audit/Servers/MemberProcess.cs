using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Vigil.Sim.Audit.Servers;

/// <summary>One member: its log, which persists, and its current process. Thread-safe.</summary>
/// <param name="name">The member's name.</param>
/// <param name="logPath">The path of the log file; new lines are appended.</param>
internal sealed class MemberProcess(string name, string logPath) : IDisposable
{
    private const int Stop = 19;
    private const int Continue = 18;

    private Process? _process;

    /// <summary>The member's name.</summary>
    public string Name => name;

    /// <summary>The member's log.</summary>
    public MemberLog Log { get; } = new(logPath);

    /// <summary>True between a start and a kill.</summary>
    public bool IsUp { get; private set; }

    /// <summary>Whether the process is stopped by SIGSTOP.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>The process ID; null when there is no process.</summary>
    public int? Id => IsUp ? _process?.Id : null;

    /// <summary>The exit code if the process ended without being killed; otherwise null.</summary>
    public int? EndedBy => IsUp && _process is { HasExited: true } process ? process.ExitCode : null;

    /// <summary>Starts a process on the member's existing data.</summary>
    /// <exception cref="AuditException">The program does not exist.</exception>
    public void Start(ProcessStartInfo command)
    {
        _process?.Dispose();
        _process = new Process { StartInfo = command };
        _process.OutputDataReceived += (_, line) => Log.Write(line.Data);
        _process.ErrorDataReceived += (_, line) => Log.Write(line.Data);
        try
        {
            _process.Start();
        }
        catch (System.ComponentModel.Win32Exception failure)
        {
            _process.Dispose();
            _process = null;
            throw new AuditException($"{command.FileName} can't be started: {failure.Message}. "
                + "Specify the path of a program that serves etcd's protocol.", failure);
        }

        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        IsUp = true;
        IsPaused = false;
    }

    /// <summary>Sends SIGKILL.</summary>
    public async Task KillAsync()
    {
        IsUp = false;
        if (_process is { } process)
        {
            process.Kill();
            await process.WaitForExitAsync();
        }
    }

    /// <summary>Sends SIGSTOP.</summary>
    public void Pause()
    {
        IsPaused = true;
        Signal(Stop);
    }

    /// <summary>Sends SIGCONT.</summary>
    public void Resume()
    {
        IsPaused = false;
        Signal(Continue);
    }

    /// <summary>Kills the process and closes the log.</summary>
    public void Dispose()
    {
        IsUp = false;
        if (_process is { } process)
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }

        Log.Dispose();
    }

    [DllImport("libc", EntryPoint = "kill", SetLastError = true, ExactSpelling = true)]
    private static extern int Kill(int process, int signal);

    private void Signal(int signal)
    {
        if (_process is { HasExited: false } process)
        {
            _ = Kill(process.Id, signal);
        }
    }
}
