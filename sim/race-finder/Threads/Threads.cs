using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>The thread operations of the code under test: start, sleep, yield, join and interrupt.</summary>
internal sealed class Threads(ThreadScheduler scheduler)
{
    /// <summary>
    /// Assemblies whose threads are not controlled: they block in the operating system, and hardly any test depends
    /// on what they report. They begin when the execution has ended, so that it never waits for their locks.
    /// </summary>
    private static readonly string[] UncontrolledAssemblies = ["System.IO.FileSystem.Watcher", HookedMethods.Sockets];

    private const int MaxSpinRounds = 500;

    private readonly ConditionalWeakTable<Thread, ControlledThread> _threads = [];
    private readonly ConditionalWeakTable<Thread, string> _uncontrolled = [];
    private readonly List<(ControlledThread ControlledThread, Wakeup Wakeup)> _joining = [];

    /// <summary>Sleeps in virtual time.</summary>
    public int Sleep(ControlledThread me, int milliseconds)
    {
        if (milliseconds == 0)
        {
            return Yield(me);
        }

        scheduler.Wait(me, "the end of a sleep", milliseconds);
        return 1;
    }

    /// <summary>Lets other threads run.</summary>
    public int Yield(ControlledThread me)
    {
        scheduler.Yield(me);
        return 1;
    }

    /// <summary>
    /// Called before a round of a spin. One that has lasted long and looks at no clock can only end after another
    /// thread has done something, so it waits for that. If none can, they are deadlocked.
    /// </summary>
    public int SpinRound(ControlledThread me, int rounds)
    {
        var waits = rounds > MaxSpinRounds && !me.HasReadClock;
        me.HasReadClock = false;
        if (waits)
        {
            scheduler.WaitForProgress(me);
        }

        return waits ? 1 : Controller.Passes;
    }

    /// <summary>Waits for another thread to end.</summary>
    public int Join(ControlledThread me, Thread thread, int milliseconds)
    {
        if (!_threads.TryGetValue(thread, out var other))
        {
            return Controller.Passes;
        }

        scheduler.Footprints.Touch(other, writes: false);
        return other.HasEnded
            || scheduler.Wait(
                me,
                $"the end of the thread {other.Name}",
                milliseconds,
                null,
                wakeup => _joining.Add((other, wakeup)),
                next: other)
            ? 1
            : 0;
    }

    /// <summary>Interrupts the current wait of a thread, or its next one if it is not waiting.</summary>
    public int Interrupt(Thread thread)
    {
        if (scheduler.Find(thread) is not { } other)
        {
            return Controller.Passes;
        }

        scheduler.Footprints.TouchAnything();
        if (other.Wakeup is { IsDue: false } wakeup)
        {
            wakeup.Fire(isInterrupt: true);
        }
        else
        {
            other.IsInterrupted = true;
        }

        return 1;
    }

    /// <summary>
    /// The state of a thread, as .NET would report it. The real state is of no use: the thread blocks whenever it
    /// does not have the turn, and ends slightly after its code.
    /// </summary>
    public int StateOf(Thread thread)
    {
        if (!_threads.TryGetValue(thread, out var controlled))
        {
            return Controller.Passes;
        }

        scheduler.Footprints.Touch(controlled, writes: false);
        return (int)(controlled.HasEnded ? ThreadState.Stopped
            : (controlled.WaitsFor is null ? ThreadState.Running : ThreadState.WaitSleepJoin)
                | (thread.IsBackground ? ThreadState.Background : ThreadState.Running));
    }

    /// <summary>Called before a thread is started.</summary>
    public int Starting(Thread thread)
    {
        // xunit 2 starts a thread for each continuation. One of the pool does the same, much sooner.
        if (ThreadPoolInternals.ArgumentOf(thread) is Task task
            && WorkNames.ActionOf(task)?.Method.DeclaringType?.DeclaringType?.FullName == "Xunit.Sdk.XunitWorkerThread")
        {
            ThreadPoolInternals.ForgetStart(thread);
            return scheduler.Pool.Enqueue(task);
        }

        var start = ThreadPoolInternals.StartOf(thread)?.Method;
        var owner = start?.DeclaringType?.Assembly.GetName().Name ?? "";
        if (UncontrolledAssemblies.Contains(owner))
        {
            if (owner != HookedMethods.Sockets)
            {
                ControlledThreads.Plan.OnLimit?.Invoke(SimulationLimits.FileWatcher);
            }

            _uncontrolled.Add(thread, owner);
            return Controller.Passes;
        }

        var name = thread.Name ?? (start is null ? "thread" : CodeNames.Of(start));
        var controlled = scheduler.Add(name, thread);
        controlled.Owner = owner;
        _threads.Add(thread, controlled);
        scheduler.Machines?.Current?.AddThread(controlled);
        return Controller.Passes;
    }

    /// <summary>Called on a new thread, which waits here for its first turn.</summary>
    public int Began(Thread thread)
    {
        if (_uncontrolled.TryGetValue(thread, out _))
        {
            scheduler.WaitForEnd();
        }

        if (!_threads.TryGetValue(thread, out var me))
        {
            return Controller.Passes;
        }

        ControlledThread.Current = me;
        me.Park();
        if (scheduler.IsOver)
        {
            return 1;
        }

        me.IsInside = false;
        return Controller.Passes;
    }

    /// <summary>Called on a thread that has finished.</summary>
    public int Ended(ControlledThread me)
    {
        scheduler.Footprints.Touch(me);
        foreach (var (controlled, wakeup) in _joining)
        {
            if (controlled == me)
            {
                wakeup.Fire();
            }
        }

        _joining.RemoveAll(one => one.ControlledThread == me);
        ControlledThread.Current = null;
        scheduler.Leave(me);
        return 1;
    }
}
