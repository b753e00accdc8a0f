namespace Vigil.Sim.RaceFinder;

/// <summary>One evaluation of an invariant, on the thread whose step has just ended.</summary>
/// <remarks>
/// The invariant is controlled like other code, but it takes no time and is never preempted. The thread can be in the
/// middle of its own code, and can hold locks.
/// </remarks>
internal sealed class InvariantCheck
{
    private readonly List<object> _locks = [];

    /// <inheritdoc cref="Engine.IProgramHost.Holds"/>
    public static bool Run(Func<bool> invariant)
    {
        var me = ControlledThread.Current ?? throw new InvalidOperationException("No step has run on this thread.");
        (me.Check, me.IsInside) = (new InvariantCheck(), false);
        try
        {
            return invariant();
        }
        catch (LockHeldException)
        {
            return true;
        }
        finally
        {
            (me.Check, me.IsInside) = (null, true);
        }
    }

    /// <summary>Abandons the evaluation if a critical section of the lock is in progress.</summary>
    public void BeforeLock(object gate)
    {
        if (!_locks.Exists(known => known == gate))
        {
            _locks.Add(IsFree(gate) ? gate : throw new LockHeldException());
        }
    }

    private static bool IsFree(object gate)
    {
        if (gate is not Lock modern)
        {
            return Monitors.IsFree(gate);
        }

        if (modern.IsHeldByCurrentThread || !modern.TryEnter())
        {
            return false;
        }

        modern.Exit();
        return true;
    }

    private sealed class LockHeldException : Exception;
}
