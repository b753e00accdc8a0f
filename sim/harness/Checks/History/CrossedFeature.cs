namespace Vigil.Sim.Harness;

/// <summary>The features that the main properties combine. Each counts only where it has had an effect.</summary>
internal enum CrossedFeature
{
    /// <summary>An in-memory server has acknowledged a write.</summary>
    InMemory,

    /// <summary>A member with a disk was killed after it had applied a write.</summary>
    Crash,

    /// <summary>All members were replaced from a backup that has a write.</summary>
    Restore,

    /// <summary>A put has attached a key to a lease.</summary>
    Leases,

    /// <summary>A single server has acknowledged a write.</summary>
    OneMember,

    /// <summary>A watch has spanned an election, or has changed its member.</summary>
    ThreeMembers,

    /// <summary>A write was acknowledged without authentication.</summary>
    Anonymous,

    /// <summary>A write was acknowledged while authentication was enabled.</summary>
    Authentication,

    /// <summary>A client has begun a call before its previous call had ended, and both got a response.</summary>
    OverlappingCalls,

    /// <summary>A request was sent on a watch stream while a creation had no response.</summary>
    PipelinedRequests,

    /// <summary>A watch has joined a shared server watch.</summary>
    MergedWatches,

    /// <summary>A consumer has crashed, and has resumed from its saved position.</summary>
    SavedPosition,

    /// <summary>A watch has received a snapshot of its range.</summary>
    Snapshot,

    /// <summary>A watch has received progress.</summary>
    Progress,

    /// <summary>A watch has resumed on a server that has epochs.</summary>
    Epochs,

    /// <summary>A client has asked <see cref="EtcdVersion.Etcd34"/> for its version, and resumed a watch.</summary>
    Etcd34,

    /// <summary>The same for <see cref="EtcdVersion.Etcd35"/>.</summary>
    Etcd35,

    /// <summary>The same for <see cref="EtcdVersion.Etcd36"/>.</summary>
    Etcd36,
}
