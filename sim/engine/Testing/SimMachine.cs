using Vigil.Sim.Engine;

namespace Vigil.Sim.Testing;

/// <summary>Represents a simulated machine that runs one program.</summary>
/// <remarks>
/// The test controls the machine through this class. The program itself receives a <see cref="MachineProcess"/>.
/// <para>
/// Unlike a real kill, a simulated kill takes effect only where the code awaits, blocks, is preempted by the search,
/// sends data or changes a file. It never takes effect between those points.
/// </para>
/// </remarks>
public sealed class SimMachine
{
    /// <summary>The exit codes of a process that SIGABRT, SIGKILL or SIGTERM has ended.</summary>
    internal const int Aborted = 134, Killed = 137, Terminated = 143;

    private readonly SimWorld _world;
    private readonly Scheduler _scheduler;
    private readonly Func<MachineProcess, Task> _main;
    private readonly TaskCompletionSource _end = new();
    private readonly int _drift;
    private TaskCompletionSource? _stopped;
    private bool _hasReturned;

    /// <summary>Whether a fault has sent SIGTERM, and will start the program again.</summary>
    private bool _isStoppingForAWhile;

    /// <summary>Completes when the restart policy has to start the process again.</summary>
    private TaskCompletionSource _exited = new();

    /// <summary>Whether the restart policy will start the process. A fault or the test can take that over.</summary>
    private bool _isRestartDue;

    internal SimMachine(
        SimWorld world,
        Scheduler scheduler,
        string name,
        int drift,
        Func<MachineProcess, Task> main,
        MachineOptions options)
    {
        _world = world;
        _scheduler = scheduler;
        _main = main;
        _drift = drift;
        Name = name;
        Disk = new DiskImage($"the disk of {name}");
        Options = options;
        Process = Boot();
        if (options.Restart != RestartPolicy.Never)
        {
            _ = world.Test.Spawn($"supervisor of {name}", SuperviseAsync);
        }
    }

    /// <summary>Gets the host name that other machines connect to.</summary>
    public string Name { get; }

    /// <summary>
    /// Gets a value indicating whether the process is running. The value is <see langword="false"/> after the process
    /// has exited or <see cref="Kill"/> has ended it, until a restart.
    /// </summary>
    public bool IsAlive => Process.IsAlive;

    /// <summary>
    /// Gets a value indicating whether the machine is paused, from <see cref="Pause"/> until <see cref="Resume"/>.
    /// </summary>
    public bool IsPaused => Process.IsPaused;

    /// <summary>
    /// Gets the exit code of the last process that exited, or <see langword="null"/> while the first process is
    /// running.
    /// </summary>
    /// <remarks>
    /// As in a shell, the exit code is 134 after a crash, 137 after a kill, and 143 after an unhandled SIGTERM.
    /// </remarks>
    public int? ExitCode { get; private set; }

    /// <summary>
    /// Gets the number of times that the test, a fault or the restart policy has restarted the program.
    /// </summary>
    public int Restarts { get; private set; }

    /// <summary>
    /// Gets a task that completes when any run of the program returns, or when the machine is killed.
    /// </summary>
    /// <remarks>
    /// The task never fails. It does not complete at an exit after which the restart policy restarts the program.
    /// </remarks>
    public Task Completion => _end.Task;

    /// <summary>Gets the folder that serves as the machine's disk for <c>System.IO</c>.</summary>
    /// <remarks>
    /// This folder is also the program's working directory and home directory. Files that the test itself writes there
    /// are durable immediately.
    /// </remarks>
    /// <exception cref="InvalidOperationException">The test runs in fast mode.</exception>
    public string Folder => _world.HostFor(nameof(Folder)).FolderOf(this);

    internal MachineOptions Options { get; }

    /// <summary>Whether it runs a client of a check, which <see cref="SimWorld.Disturb"/> must not end.</summary>
    internal bool IsOfCheck { get; set; }

    /// <summary>The virtual time of the last boot after a power cut; null if the machine never lost power.</summary>
    internal TimeSpan? BootedAt { get; private set; }

    /// <summary>Whether the process has received SIGTERM.</summary>
    internal bool IsStopping => _stopped is not null;

    /// <summary>Whether the process has a handler of SIGTERM.</summary>
    internal bool HandlesSigterm => _world.Host?.HandlesSigterm(this) == true;

    /// <summary>Its files.</summary>
    internal DiskImage Disk { get; }

    /// <summary>The current run of the program.</summary>
    internal SimProcess Process { get; private set; }

    /// <summary>Returns the path at which the test can access one of the machine's files.</summary>
    /// <param name="path">The path that the program uses. An unchanged real file keeps its path.</param>
    /// <exception cref="InvalidOperationException">The test runs in fast mode.</exception>
    public string PathOf(string path) => _world.HostFor(nameof(PathOf)).PathOf(this, path);

    /// <summary>Kills the process and breaks its connections.</summary>
    /// <remarks>
    /// No more code of the process runs, not even <c>finally</c> blocks. The restart policy does not apply: only
    /// <see cref="Restart"/> and <see cref="CutPower"/> start the program again.
    /// </remarks>
    public void Kill()
    {
        End("FAULT killed", isSilent: false, Killed);
        Complete(_end);
        _world.Host?.HaltIfKilled();
    }

    /// <summary>Sends SIGTERM to the process.</summary>
    /// <remarks>
    /// A program that handles the signal, as .NET hosts do, exits when it returns. Any other program exits immediately.
    /// </remarks>
    /// <returns>A task that completes when the process has exited.</returns>
    public Task StopAsync()
    {
        if (!IsAlive)
        {
            return Task.CompletedTask;
        }

        _world.Log(Name, "FAULT gets SIGTERM");
        _stopped ??= new TaskCompletionSource();
        _ = Process.Spawn("SIGTERM", async () =>
        {
            if (_world.Host is not { } host || !await host.HandleSigtermAsync() || _hasReturned)
            {
                Exit("is terminated by the signal", Terminated);
            }
        });
        return _stopped.Task;
    }

    /// <summary>Kills the process, if it is running, and starts the program again from the beginning.</summary>
    /// <param name="isSilent">
    /// <see langword="false"/> to break the connections immediately; <see langword="true"/> to let the peers notice
    /// only through their keep-alive timeouts.
    /// </param>
    public void Restart(bool isSilent = false)
    {
        var what = isSilent ? "FAULT fails silently and restarts" : "FAULT killed and restarted";
        End(IsAlive ? what : "starts again", isSilent, Killed);
        Reboot();
        _world.Host?.HaltIfKilled();
    }

    /// <summary>Cuts the machine's power and restarts the machine.</summary>
    /// <remarks>The search decides which unsynced data remains on the disk.</remarks>
    public void CutPower()
    {
        LosePower("FAULT loses power and restarts");
        Reboot();
        _world.Host?.HaltIfKilled();
    }

    /// <summary>
    /// Cuts the machine's power like <see cref="CutPower"/>, but leaves the machine off until <see cref="Restart"/>.
    /// </summary>
    /// <remarks>
    /// While the machine is off, it does not respond, so connection attempts time out instead of being refused.
    /// </remarks>
    public void PowerOff()
    {
        LosePower("FAULT loses power");
        _world.Network.SetPowered(Name, isPowered: false);
        _world.Host?.HaltIfKilled();
    }

    /// <summary>Limits the free space on the machine's disk. Writes beyond the limit fail as on a full disk.</summary>
    /// <param name="freeBytes">
    /// The number of bytes that are free from now on, at least 0; or <see langword="null"/> to remove the limit.
    /// </param>
    public void LimitDisk(long? freeBytes)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(freeBytes ?? 0, nameof(freeBytes));
        _world.Log(
            Name, freeBytes is null ? "FAULT disk has free space again" : $"FAULT disk has {freeBytes} bytes left");
        Disk.Faults = Disk.Faults with { CapacityBytes = Disk.UsedBytes + freeBytes };
    }

    /// <summary>Makes each fsync on the machine's disk take the specified time. Zero ends the slowdown.</summary>
    public void SlowDisk(TimeSpan sync)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(sync, TimeSpan.Zero);
        var isSlow = sync > TimeSpan.Zero;
        _world.Log(Name, isSlow ? $"FAULT syncs take {sync.TotalMilliseconds:0} ms" : "FAULT syncs are fast again");
        Disk.Faults = Disk.Faults with { SlowSyncPercent = isSlow ? 100 : 0, SlowSync = sync };
    }

    /// <summary>Pauses the machine until <see cref="Resume"/> is called.</summary>
    /// <remarks>
    /// No code runs on a paused machine. When the machine resumes, it runs all work that became due during the pause.
    /// </remarks>
    public void Pause()
    {
        if (!IsPaused)
        {
            _world.Log(Name, "FAULT paused");
            _world.Network.Pause(Process);
        }
    }

    /// <summary>Resumes a paused machine.</summary>
    public void Resume()
    {
        if (IsPaused)
        {
            _world.Log(Name, "FAULT resumed");
            Process.Resume();
        }
    }

    /// <summary>Moves the machine's wall clock forward, or backward if the value is negative.</summary>
    /// <remarks>Timers and timestamps are not affected.</remarks>
    public void JumpClock(TimeSpan by)
    {
        _world.Log(Name, $"FAULT wall clock jumps by {by.TotalSeconds:0.###} s");
        Process.Clock.Jump(by);
    }

    /// <summary>
    /// The tasks that the machine is running, for the report of a test that does not end; empty when there are none.
    /// </summary>
    internal string Describe()
    {
        var running = Process.Waiting.ToArray();
        var state = IsPaused ? ", which is paused," : "";
        return running.Length == 0 ? "" : $"{Name}{state} runs {string.Join(", and ", running)}";
    }

    /// <summary>Kills the process without completing <see cref="Completion"/>, because a restart follows.</summary>
    internal void KillForAWhile() => End("FAULT killed", isSilent: false, Killed);

    /// <summary>Sends SIGTERM without completing <see cref="Completion"/>, because a restart follows.</summary>
    internal Task StopForAWhileAsync()
    {
        _isStoppingForAWhile = IsAlive;
        return StopAsync();
    }

    /// <summary>Starts the program, unless the test or another fault has already done so.</summary>
    internal void StartIfDown()
    {
        if (!IsAlive)
        {
            Restart();
        }
    }

    /// <summary>Ends a process that exits by itself or by SIGTERM, and applies the restart policy.</summary>
    internal void Exit(string what, int exitCode)
    {
        var (restarts, isFinal) = (RestartsAfter(exitCode) && !IsStopping, !_isStoppingForAWhile);
        End(what, isSilent: false, exitCode);
        _isRestartDue = restarts;
        if (isFinal)
        {
            Complete(restarts ? _exited : _end);
        }
    }

    /// <summary>Ends the process after an unhandled exception, if its restart policy expects crashes.</summary>
    /// <returns>False if the exception must fail the test.</returns>
    internal bool TryCrash(Exception failure)
    {
        if (Options.Restart == RestartPolicy.Never || IsAssertion(failure.GetBaseException()))
        {
            return false;
        }

        Exit($"crashes with {failure.GetType().Name}: {failure.Message.Split('\n')[0].TrimEnd()}", Aborted);
        return true;
    }

    /// <remarks>The test frameworks and assertion libraries have no common base class.</remarks>
    private static bool IsAssertion(Exception failure) => failure.GetType().FullName is { } type
        && (type.Contains("Assert", StringComparison.Ordinal) || type.StartsWith("Xunit.", StringComparison.Ordinal));

    private bool RestartsAfter(int exitCode) =>
        exitCode == 0 ? Options.Restart == RestartPolicy.Always : Options.Restart != RestartPolicy.Never;

    private async Task SuperviseAsync()
    {
        while (true)
        {
            await _exited.Task;
            _exited = new TaskCompletionSource();
            await _world.Delay(Options.RestartDelay);
            if (_isRestartDue)
            {
                _world.Tally.Restarts.Add(Name, 1);
                Restart();
            }
        }
    }

    private void LosePower(string what)
    {
        End(what, isSilent: true, Killed);
        BootedAt = Process.Clock.Elapsed;
        if (_world.Host is { } host)
        {
            host.CrashDisk(this);
        }
        else
        {
            Disk.Crash(_scheduler.Choices);
        }
    }

    private void Reboot()
    {
        if (_world.Network.SetPowered(Name, isPowered: true))
        {
            BootedAt = Process.Clock.Elapsed;
        }

        // The wall clock belongs to the machine, so it stays wrong.
        var clockOffset = Process.Clock.Offset;
        Process = Boot();
        Process.Clock.Jump(clockOffset);
        Restarts++;
    }

    /// <summary>What awaits a task of the machine must not continue in its process, which may be killed.</summary>
    private void Complete(TaskCompletionSource task)
    {
        if (_world.Host is null)
        {
            task.TrySetResult();
        }
        else
        {
            _ = _world.Test.Spawn("end of a program", () => Task.FromResult(task.TrySetResult()));
        }
    }

    private void End(string what, bool isSilent, int exitCode)
    {
        _world.Log(Name, what);
        ExitCode = IsAlive ? exitCode : ExitCode;
        _isRestartDue = _isStoppingForAWhile = false;
        Process.Kill();
        _world.Network.Killed(Process, isSilent);
        _world.Host?.Killed(this, isSilent);
        (var stopped, _stopped, _hasReturned) = (_stopped, null, false);
        if (stopped is not null)
        {
            Complete(stopped);
        }
    }

    private SimProcess Boot()
    {
        var process = _scheduler.NewProcess(Name, _drift);
        (process.OnFailure, process.Disk) = (Fail, Disk);
        var inside = new MachineProcess(_world, process);
        _ = process.Spawn("main", () => RunAsync(inside));
        return process;
    }

    private async Task RunAsync(MachineProcess process)
    {
        try
        {
            await (_world.Host?.RunAsync(this, () => _main(process)) ?? _main(process));
        }
        catch (OperationCanceledException) when (IsStopping)
        {
            // A host that gets SIGTERM during its start ends this way.
            Exit("is canceled by the signal", Aborted);
            return;
        }
        catch (OperationCanceledException canceled)
        {
            Fail("main", canceled);
            return;
        }

        _hasReturned = true;
        var exitCode = process.ExitCode ?? _world.Host?.ExitCodeOf(this) ?? 0;
        if (process.ExitCode is not null || IsStopping || RestartsAfter(exitCode))
        {
            Exit($"exits with {exitCode}", exitCode);
        }
        else
        {
            Complete(_end);
        }
    }

    private void Fail(string task, Exception failure)
    {
        if (!TryCrash(failure))
        {
            _world.Threw(Name, task, failure);
        }
    }
}
