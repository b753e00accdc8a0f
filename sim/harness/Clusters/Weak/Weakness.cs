namespace Vigil.Sim.Harness;

/// <summary>The behaviors in which etcd gives its clients less than Vigil does.</summary>
[Flags]
internal enum Weakness
{
    None = 0,

    /// <summary>During a leader transfer, a write gets <c>Unknown: raft proposal dropped</c>.</summary>
    DroppedProposals = 1,

    /// <summary>An overloaded member rejects a write with <c>Unknown: etcdserver: too many requests</c>.</summary>
    Overload = 2,

    /// <summary>A write is applied, and gets <c>Unknown: raft: stopped</c> from a member that stops.</summary>
    UnknownOutcome = 4,

    /// <summary>A leader with a slow disk ends a renewal stream with <c>Unknown: not a primary lessor</c>.</summary>
    NotPrimary = 8,

    /// <summary>A watch catches up in responses of 1,000 revisions, whose fragments can end in any revision.</summary>
    LargeBatches = 16,

    /// <summary>A transaction without operations is served from the member's own state, which can be stale.</summary>
    StaleComparisons = 32,

    /// <summary>A stream gets no progress while a watch catches up, or has not reached its start revision.</summary>
    DroppedProgress = 64,

    /// <summary>A compacted watch keeps its ID and blocks the stream's progress, until it is canceled.</summary>
    CompactedWatchesStay = 128,

    /// <summary>A keys-only read has no leases, and the member reports the version that behaves so.</summary>
    KeysOnlyWithoutLease = 256,

    /// <summary>A read at a negative revision fails its transaction as compacted.</summary>
    NegativeRevisions = 512,

    /// <summary>A read with a sort target and without an order sorts only the first keys.</summary>
    LimitBeforeSort = 1024,

    /// <summary><c>RangeStream</c> is not implemented, as before etcd 3.7.</summary>
    NoRangeStream = 2048,

    /// <summary>Responses don't name their history, and reads don't verify a revision that was seen.</summary>
    NoHistory = 4096,

    /// <summary>Requested progress overtakes a backlog, and the member reports etcd 3.4.23, which does so.</summary>
    /// <remarks>This is a bug, which the properties of a watch reject. It isn't part of <see cref="All"/>.</remarks>
    EarlyProgress = 8192,

    /// <summary>The confirmation of a watch overtakes the response to an earlier progress request.</summary>
    OvertakenProgress = 16384,

    /// <summary>The temporary errors. Unlike the other behaviors, they are faults.</summary>
    Errors = DroppedProposals | Overload | UnknownOutcome | NotPrimary,

    /// <summary>The behaviors of watch streams.</summary>
    Watches = LargeBatches | DroppedProgress | CompactedWatchesStay,

    /// <summary>The behaviors of etcd 3.7.</summary>
    Newest = Errors | Watches | StaleComparisons | KeysOnlyWithoutLease | NegativeRevisions | LimitBeforeSort
        | NoHistory,

    All = Newest | NoRangeStream,
}
