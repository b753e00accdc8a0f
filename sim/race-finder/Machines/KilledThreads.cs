using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// The threads of killed processes, which stay parked until the execution is over. A lock that one holds may be a
/// static one, which real processes would not share: it is released when a living thread needs it.
/// </summary>
internal sealed class KilledThreads(ThreadScheduler scheduler)
{
    private readonly List<ControlledThread> _killed = [];

    /// <summary>Called at the end of the step in which a process was killed.</summary>
    public void Add(ControlledThread me, SimProcess process)
    {
        foreach (var thread in scheduler.Threads.Where(one => one.StoppedIn == process).Except(_killed).ToList())
        {
            // No pulse or signal is spent on it. The step that this would enable is dropped.
            thread.Wakeup?.Fire(isTimeOut: true);
            _killed.Add(thread);
        }

        foreach (var thread in scheduler.Threads)
        {
            ReleaseFor(me, thread);
        }
    }

    /// <summary>Releases the lock that a thread may be waiting for, if a killed one holds it.</summary>
    /// <param name="me">The thread that has the turn.</param>
    /// <param name="waiting">Any thread.</param>
    public void ReleaseFor(ControlledThread me, ControlledThread waiting)
    {
        if (_killed.Count > 0 && waiting is { Wakeup.IsDue: false, Entering: { } gate } && !IsFree(gate))
        {
            Release(me, gate);
        }
    }

    private void Release(ControlledThread me, object gate)
    {
        foreach (var thread in _killed)
        {
            if (thread == me)
            {
                Exit(me, gate);
            }
            else
            {
                thread.RunParked(me, () => Exit(thread, gate));
            }
        }
    }

    private static bool IsFree(object gate) => gate is Lock
        ? ThreadPoolInternals.FieldOf(gate, "_owningThreadId") is 0 or 0U
        : Monitors.IsFree(gate);

    private static void Exit(ControlledThread holder, object gate)
    {
        // A Lock wakes its waiters by an event, which the hooks must see.
        holder.IsInside = false;
        while (gate is Lock { IsHeldByCurrentThread: true } one)
        {
            one.Exit();
        }

        holder.IsInside = true;
        while (Monitor.IsEntered(gate))
        {
            Monitor.Exit(gate);
        }
    }
}
