using Vigil.Sim.Engine.Disk;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Testing;

/// <summary>
/// A machine that runs one program. The test controls it here; its program sees a <see cref="MachineProcess"/>.
/// </summary>
/// <remarks>
/// Divergence: a kill happens where code awaits, blocks or is paused by the search, or before it sends something or
/// changes a file; never in the code between.
/// </remarks>
public sealed class SimMachine
{
    private readonly SimWorld _world;
    private readonly Scheduler _scheduler;
    private readonly Func<MachineProcess, Task> _main;
    private readonly TaskCompletionSource _end = new();
    private readonly int _drift;
    private TaskCompletionSource? _stopped;
    private bool _hasReturned;

    internal SimMachine(SimWorld world, Scheduler scheduler, string name, int drift, Func<MachineProcess, Task> main)
    {
        _world = world;
        _scheduler = scheduler;
        _main = main;
        _drift = drift;
        Name = name;
        Disk = new DiskImage($"the disk of {name}");
        Process = Boot();
    }

    /// <summary>The name that other machines connect to.</summary>
    public string Name { get; }

    /// <summary>False from the end of its process, as by <see cref="Kill"/>, until a restart.</summary>
    public bool IsAlive => Process.IsAlive;

    /// <summary>True from <see cref="Pause"/> until <see cref="Resume"/>.</summary>
    public bool IsPaused => Process.IsPaused;

    /// <summary>
    /// Completes when the program returns, in any of its runs, or when the machine is killed. It never fails.
    /// </summary>
    public Task Completion => _end.Task;

    /// <summary>
    /// The folder that is the machine's disk for <c>System.IO</c>, and its program's working and home directory. What
    /// the test itself writes there is durable.
    /// </summary>
    /// <exception cref="InvalidOperationException">The test runs in the fast mode.</exception>
    public string Folder => _world.HostFor(nameof(Folder)).FolderOf(this);

    /// <summary>Its files.</summary>
    internal DiskImage Disk { get; }

    /// <summary>The current run of the program.</summary>
    internal SimProcess Process { get; private set; }

    /// <summary>
    /// Kills the program: no more of its code runs, not even a <c>finally</c>, and its connections break. Only
    /// <see cref="Restart"/> and <see cref="CutPower"/> start it again.
    /// </summary>
    public void Kill()
    {
        Exit("FAULT killed");
        _world.Host?.HaltIfKilled();
    }

    /// <summary>
    /// Sends SIGTERM. A program that handles it, as .NET's hosts do, ends when it returns; any other ends at once.
    /// </summary>
    /// <returns>A task that completes when the process has ended.</returns>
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
                Exit("is ended by the signal");
            }
        });
        return _stopped.Task;
    }

    /// <summary>Kills the program and starts it again from the beginning.</summary>
    /// <param name="isSilent">
    /// False to break its connections at once; true to let the peers find out only by their keep-alive timeouts.
    /// </param>
    public void Restart(bool isSilent = false)
    {
        var what = isSilent ? "FAULT fails silently and restarts" : "FAULT killed and restarted";
        End(IsAlive ? what : "starts again", isSilent);
        Process = Boot();
        _world.Host?.HaltIfKilled();
    }

    /// <summary>
    /// Cuts the machine's power, and starts it again. The search decides what is left on the disk of what was not
    /// synced.
    /// </summary>
    public void CutPower()
    {
        End("FAULT loses its power and restarts", isSilent: true);
        if (_world.Host is { } host)
        {
            host.CrashDisk(this);
        }
        else
        {
            Disk.Crash(_scheduler.Choices);
        }

        Process = Boot();
        _world.Host?.HaltIfKilled();
    }

    /// <summary>Limits the room on the machine's disk: writes beyond it fail as on a full one.</summary>
    /// <param name="freeBytes">The room that is left now, at least 0; null removes the limit.</param>
    public void LimitDisk(long? freeBytes)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(freeBytes ?? 0, nameof(freeBytes));
        _world.Log(Name, freeBytes is null ? "FAULT disk has room again" : $"FAULT disk has {freeBytes} bytes left");
        Disk.Faults = Disk.Faults with { CapacityBytes = Disk.UsedBytes + freeBytes };
    }

    /// <summary>Lets each sync of the machine's disk take some time; zero ends that.</summary>
    public void SlowDisk(TimeSpan sync)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(sync, TimeSpan.Zero);
        var isSlow = sync > TimeSpan.Zero;
        _world.Log(Name, isSlow ? $"FAULT syncs take {sync.TotalMilliseconds:0} ms" : "FAULT syncs are fast again");
        Disk.Faults = Disk.Faults with { SlowSyncPercent = isSlow ? 100 : 0, SlowSync = sync };
    }

    /// <summary>
    /// Pauses the machine: nothing runs on it until <see cref="Resume"/>, and then everything that has become due.
    /// </summary>
    public void Pause()
    {
        if (!IsPaused)
        {
            _world.Log(Name, "FAULT paused");
            _world.Network.Pause(Process);
        }
    }

    /// <summary>Resumes the machine.</summary>
    public void Resume()
    {
        if (IsPaused)
        {
            _world.Log(Name, "FAULT resumed");
            Process.Resume();
        }
    }

    /// <summary>
    /// Moves the machine's wall clock forward, or back by a negative time. Timers and timestamps are not affected.
    /// </summary>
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

    /// <summary>Ends the process, and leaves the machine down.</summary>
    internal void Exit(string what)
    {
        End(what, isSilent: false);
        Complete(_end);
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

    private void End(string what, bool isSilent)
    {
        _world.Log(Name, what);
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
        process.OnFailure = (task, failure) => _world.Threw(Name, task, failure);
        var inside = new MachineProcess(_world, process, Disk);
        _ = process.Spawn("main", () => RunAsync(inside));
        return process;
    }

    private async Task RunAsync(MachineProcess process)
    {
        try
        {
            await (_world.Host?.RunAsync(this, () => _main(process)) ?? _main(process));
        }
        catch (OperationCanceledException canceled)
        {
            _world.Threw(Name, "main", canceled);
        }

        _hasReturned = true;
        if (process.ExitCode is not null || _stopped is not null)
        {
            Exit(process.ExitCode is { } code ? $"exits with {code}" : "exits");
        }
        else
        {
            Complete(_end);
        }
    }
}
