namespace Vigil.Sim.RaceFinder;

/// <summary>Waits for locks that are held, and for pulses. Entering a free lock does not call this class.</summary>
internal sealed class Monitors(ThreadScheduler scheduler)
{
    private readonly List<(object Monitor, Wakeup Wakeup)> _waiting = [];

    /// <summary>Waits until a lock is free, and enters it.</summary>
    public int Enter(ControlledThread me, object monitor)
    {
        while (!Monitor.TryEnter(monitor) && !scheduler.EnterAfterUncontrolled(me, monitor))
        {
            scheduler.WaitForLock(me, LockOf(monitor), monitor, () => IsFree(monitor));
        }

        return 1;
    }

    /// <summary>The same with a timeout; returns 0 if the lock was held all that time.</summary>
    public int TryEnter(ControlledThread me, object monitor, int milliseconds)
    {
        if (milliseconds == 0)
        {
            return Monitor.TryEnter(monitor) ? 1 : 0;
        }

        var begin = scheduler.Scheduler.Now;
        while (!Monitor.TryEnter(monitor) && !scheduler.EnterAfterUncontrolled(me, monitor))
        {
            if (scheduler.Left(milliseconds, begin) is not (var left and not 0)
                || !scheduler.Wait(me, LockOf(monitor), left, () => IsFree(monitor), next: monitor))
            {
                return 0;
            }
        }

        return 1;
    }

    /// <summary>Releases a lock, waits for a pulse, and acquires the lock again; returns 0 on a timeout.</summary>
    public int Wait(ControlledThread me, object monitor, int milliseconds)
    {
        if (!Monitor.IsEntered(monitor))
        {
            return Controller.Passes;
        }

        var depth = 0;
        for (; Monitor.IsEntered(monitor); depth++)
        {
            Monitor.Exit(monitor);
        }

        var isPulsed = false;
        try
        {
            isPulsed = scheduler.Wait(
                me,
                $"a pulse of {Name(monitor)}",
                milliseconds,
                null,
                wakeup => _waiting.Add((monitor, wakeup)),
                next: monitor);
        }
        finally
        {
            _waiting.RemoveAll(one => one.Wakeup.ControlledThread == me);
            if (scheduler.IsOver)
            {
                // The unwinding code will release the lock, so it should hold it. Other threads that wait for it are
                // unwound too.
                Monitor.TryEnter(monitor, 100);
            }
            else
            {
                EnterAgain(me, monitor);
            }

            for (var i = 1; i < depth && Monitor.IsEntered(monitor); i++)
            {
                Monitor.Enter(monitor);
            }
        }

        return isPulsed ? 1 : 0;
    }

    /// <summary>Wakes the thread that has waited longest, or all.</summary>
    public int Pulse(object monitor, bool isForAll)
    {
        if (!Monitor.IsEntered(monitor))
        {
            return Controller.Passes;
        }

        for (var i = 0; i < _waiting.Count; i++)
        {
            if (_waiting[i].Monitor == monitor && !_waiting[i].Wakeup.IsDue)
            {
                _waiting[i].Wakeup.Fire();
                if (!isForAll)
                {
                    break;
                }
            }
        }

        return 1;
    }

    /// <summary>
    /// Acquires the lock after waiting for a pulse, even if the thread is interrupted meanwhile: the interrupt takes
    /// effect at its next wait.
    /// </summary>
    private void EnterAgain(ControlledThread me, object monitor)
    {
        var isInterrupted = me.IsInterrupted;
        me.IsInterrupted = false;
        while (!Monitor.IsEntered(monitor))
        {
            try
            {
                Enter(me, monitor);
            }
            catch (ThreadInterruptedException)
            {
                isInterrupted = true;
            }
        }

        me.IsInterrupted |= isInterrupted;
    }

    /// <summary>Called on the thread that has the turn, which may itself hold the lock.</summary>
    public static bool IsFree(object monitor)
    {
        if (Monitor.IsEntered(monitor) || !Monitor.TryEnter(monitor))
        {
            return false;
        }

        Monitor.Exit(monitor);
        return true;
    }

    private static string LockOf(object monitor) =>
        monitor.GetType() == typeof(object) ? "a lock" : $"the lock of {Name(monitor)}";

    private static string Name(object monitor) =>
        monitor.GetType() == typeof(object) ? "an object" : LibraryTypes.InstanceName(monitor.GetType().Name);
}
