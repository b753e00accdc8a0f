using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// The threads that wait until something is free, and the locks that uncontrolled threads hold for a moment.
/// </summary>
/// <remarks>Called only by the thread that has the turn.</remarks>
internal sealed class LockWaits(Scheduler scheduler)
{
    /// <summary>A thread that waits longer for a lock is deadlocked, even if timers keep other work going.</summary>
    private static readonly TimeSpan MaxLockWait = TimeSpan.FromMinutes(30);

    /// <summary>How long an uncontrolled thread may hold a lock.</summary>
    private static readonly TimeSpan UncontrolledLockTimeout = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// After this many fruitless waits for such locks, blocked threads are taken to be deadlocked at once.
    /// </summary>
    private const int MaxFruitlessWaits = 5;

    private static int s_fruitlessWaits;

    private readonly List<(Wakeup Wakeup, Func<bool> IsFree)> _blocked = [];
    private readonly Queue<(Wakeup Wakeup, TimeSpan Since)> _unlimited = [];

    /// <summary>Whether any thread waits here.</summary>
    public bool Exist => _blocked.Count > 0;

    /// <summary>Waits for a moment, for something that an uncontrolled thread may be about to do.</summary>
    public static bool WaitInRealTime(Func<bool> isDone)
    {
        if (s_fruitlessWaits >= MaxFruitlessWaits)
        {
            return false;
        }

        var done = Watchdog.WaitUntil(isDone, UncontrolledLockTimeout);
        s_fruitlessWaits += done ? 0 : 1;
        return done;
    }

    /// <summary>Adds a wait, which ends when a function returns true between two steps.</summary>
    public void Add(Wakeup wakeup, Func<bool> isFree) => _blocked.Add((wakeup, isFree));

    /// <summary>Notes that a wait is for a lock, and has no timeout.</summary>
    public void AddUnlimited(Wakeup wakeup) => _unlimited.Enqueue((wakeup, scheduler.Now));

    /// <summary>Whether such a wait has lasted so long that it counts as a deadlock.</summary>
    public bool IsOverdue()
    {
        while (_unlimited.TryPeek(out var ended) && ended.Wakeup.IsDue)
        {
            _unlimited.Dequeue();
        }

        return _unlimited.TryPeek(out var first) && scheduler.Now - first.Since > MaxLockWait;
    }

    /// <summary>Ends the waits of threads that can resume by now.</summary>
    public void WakeUnblocked()
    {
        for (var i = 0; i < _blocked.Count; i++)
        {
            var (wakeup, isFree) = _blocked[i];
            if (wakeup.IsDue || isFree())
            {
                wakeup.Fire();
                _blocked.RemoveAt(i--);
            }
        }
    }

    /// <summary>
    /// Called when no step is enabled: waits for a lock that an uncontrolled thread, such as the garbage collector's,
    /// may hold and will release in a moment. False when none becomes free.
    /// </summary>
    public bool WaitForUncontrolledThreads()
    {
        if (!Exist || !WaitInRealTime(() => _blocked.Exists(static one => one.IsFree())))
        {
            return false;
        }

        WakeUnblocked();
        return true;
    }
}
