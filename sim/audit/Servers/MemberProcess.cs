using System.ComponentModel;

namespace Vigil.Sim.Audit;

/// <summary>A real member. Its addresses, data directory and log outlive each of its processes.</summary>
/// <param name="options">The program to run, and the directory for the log file.</param>
/// <param name="place">The addresses and the data directory.</param>
internal sealed class MemberProcess(FleetOptions options, MemberPlace place) : IDisposable
{
    private ServerProcess? _process;
    private bool _isUp;

    /// <summary>Occurs for each line of the standard error.</summary>
    public event Action<string>? ErrorWritten;

    /// <summary>The addresses and the data directory for the next start.</summary>
    public MemberPlace Place { get; set; } = place;

    /// <summary>The member's name.</summary>
    public string Name => Place.Name;

    /// <summary>The client URL.</summary>
    public string Url => Place.Url;

    /// <summary>The member's log.</summary>
    public MemberLog Log { get; } = new(Path.Combine(options.Directory, place.Name + ".log"));

    /// <summary>The process between a start and a kill; otherwise null.</summary>
    public ServerProcess? Current => _isUp ? _process : null;

    /// <summary>The exit code if the process exited without being killed; otherwise null.</summary>
    public int? EndedBy => Current?.ExitCode;

    /// <summary>The CPU time of the current process.</summary>
    public TimeSpan CpuTime => Current?.CpuTime ?? TimeSpan.Zero;

    /// <summary>The resident memory of the current process, in bytes.</summary>
    public long Memory => Current?.Memory ?? 0;

    /// <summary>The peak resident memory of the current process, in bytes.</summary>
    public long PeakMemory => Current?.PeakMemory ?? 0;

    /// <summary>Starts a process on the member's existing data.</summary>
    /// <exception cref="AuditException">The program does not exist.</exception>
    public void Start()
    {
        EndProcess();
        var command = options.Program.CommandFor(Place);
        try
        {
            _process = new ServerProcess(command, Log.Write, WriteError);
        }
        catch (Win32Exception failure)
        {
            throw new AuditException($"{command.FileName} can't be started: {failure.Message}. "
                + "Specify the path of a program that serves etcd's protocol.", failure);
        }

        _isUp = true;
    }

    /// <summary>Sends SIGKILL, and waits until the process has exited.</summary>
    public async Task KillAsync()
    {
        _isUp = false;
        if (_process is { } process)
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
        }
    }

    /// <summary>Kills the process and closes the log.</summary>
    public void Dispose()
    {
        EndProcess();
        Log.Dispose();
    }

    private void EndProcess()
    {
        _isUp = false;
        _process?.Dispose();
        _process = null;
    }

    private void WriteError(string line)
    {
        Log.Write(line);
        ErrorWritten?.Invoke(line);
    }
}
