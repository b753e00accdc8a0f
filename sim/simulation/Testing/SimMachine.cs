using Vigil.Sim.Engine.Disk;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Testing;

/// <summary>
/// A machine that runs one program. The test controls it here; its program sees a <see cref="MachineProcess"/>.
/// </summary>
/// <remarks>Divergence: a kill happens between two awaits, never inside the code between them.</remarks>
public sealed class SimMachine
{
    private readonly SimWorld _world;
    private readonly Scheduler _scheduler;
    private readonly Func<MachineProcess, Task> _main;
    private readonly TaskCompletionSource _end = new();
    private readonly DiskImage _disk;
    private readonly int _drift;

    internal SimMachine(SimWorld world, Scheduler scheduler, string name, int drift, Func<MachineProcess, Task> main)
    {
        _world = world;
        _scheduler = scheduler;
        _main = main;
        _drift = drift;
        Name = name;
        _disk = new DiskImage($"the disk of {name}");
        Process = Boot();
    }

    /// <summary>The name that other machines connect to.</summary>
    public string Name { get; }

    /// <summary>False after <see cref="Kill"/>.</summary>
    public bool IsAlive => Process.IsAlive;

    /// <summary>True from <see cref="Pause"/> until <see cref="Resume"/>.</summary>
    public bool IsPaused => Process.IsPaused;

    /// <summary>
    /// Completes when the program returns, in any of its runs, or when the machine is killed. It never fails.
    /// </summary>
    public Task Completion => _end.Task;

    /// <summary>The current run of the program.</summary>
    internal SimProcess Process { get; private set; }

    /// <summary>Kills the program for good. Its memory is lost and its connections break.</summary>
    public void Kill()
    {
        End("FAULT killed", isSilent: false);
        _end.TrySetResult();
    }

    /// <summary>Kills the program and starts it again from the beginning.</summary>
    /// <param name="isSilent">
    /// False to break its connections at once; true to let the peers find out only by their keep-alive timeouts.
    /// </param>
    public void Restart(bool isSilent = false)
    {
        End(isSilent
            ? "FAULT fails silently and restarts" : "FAULT killed and restarted", isSilent);
        Process = Boot();
    }

    /// <summary>
    /// Cuts the machine's power, and starts it again. The search decides what is left on the disk of what was not
    /// synced.
    /// </summary>
    public void CutPower()
    {
        End("FAULT loses its power and restarts", isSilent: true);
        _disk.Crash(_scheduler.Choices);
        Process = Boot();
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

    private void End(string what, bool isSilent)
    {
        _world.Log(Name, what);
        Process.Kill();
        _world.Network.Killed(Process, isSilent);
    }

    private SimProcess Boot()
    {
        var process = _scheduler.NewProcess(Name, _drift);
        process.OnFailure = (task, failure) => _world.Threw(Name, task, failure);
        var inside = new MachineProcess(_world, process, _disk);
        _ = process.Spawn("main", () => RunAsync(inside));
        return process;
    }

    private async Task RunAsync(MachineProcess process)
    {
        try
        {
            await _main(process);
        }
        catch (OperationCanceledException canceled)
        {
            _world.Threw(Name, "main", canceled);
        }

        _end.TrySetResult();
    }
}
