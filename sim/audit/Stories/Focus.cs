namespace Vigil.Sim.Audit;

/// <summary>The area that an audit focuses on, which determines the clients, settings and faults.</summary>
internal enum Focus
{
    /// <summary>A different area in each round.</summary>
    Any,

    /// <summary>Watches of all kinds, slow readers, and many watches on one stream.</summary>
    Watch,

    /// <summary>Progress notifications, periodic and requested.</summary>
    Progress,

    /// <summary>
    /// Compactions concurrent with deletions, with watches and reads of old revisions, and with kills.
    /// </summary>
    Compaction,

    /// <summary>Leases that are kept alive, revoked or left to expire.</summary>
    Lease,

    /// <summary>Three members with partitions, pauses, kills, snapshots and operators' requests.</summary>
    Members,

    /// <summary>The workloads of the three main properties, with every option of requests and watches.</summary>
    Conformance,

    /// <summary>One kill or pause after another, while clients work at full speed. Used only on request.</summary>
    Soak,
}
