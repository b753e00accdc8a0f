namespace Vigil.Sim.Harness;

/// <summary>The lease guarantee that is not checked, to find out whether exactly that one was broken.</summary>
internal enum LeaseLeniency
{
    /// <summary>All guarantees are checked.</summary>
    None,

    /// <summary>A lease may end before its TTL.</summary>
    EndsEarly,

    /// <summary>A revocation may leave keys behind.</summary>
    LeavesKeys,
}
