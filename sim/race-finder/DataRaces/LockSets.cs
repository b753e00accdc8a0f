namespace Vigil.Sim.RaceFinder;

/// <summary>Tells which of the locks of an execution the current thread holds, as a set of bits.</summary>
internal sealed class LockSets
{
    /// <summary>Further locks are ignored, so the accesses that they protect count as unprotected.</summary>
    private const int MaxLocks = 32;

    private readonly List<object> _locks = [];

    /// <summary>Called before instrumented code enters a monitor or a <see cref="Lock"/>.</summary>
    public void Add(object gate)
    {
        if (_locks.Count < MaxLocks && !_locks.Contains(gate, ReferenceEqualityComparer.Instance))
        {
            _locks.Add(gate);
        }
    }

    /// <summary>Returns one bit for each lock that the current thread holds.</summary>
    public uint FindHeld()
    {
        var held = 0u;
        for (var index = 0; index < _locks.Count; index++)
        {
            var gate = _locks[index];
            var isHeld = gate is Lock typed ? typed.IsHeldByCurrentThread : Monitor.IsEntered(gate);
            held |= isHeld ? 1u << index : 0;
        }

        return held;
    }
}
