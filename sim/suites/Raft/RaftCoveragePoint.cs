namespace Vigil.Sim.Suites;

/// <summary>
/// A situation that a sweep of Raft must have reached at least once; otherwise it did not test what it claims to
/// test.
/// </summary>
internal enum RaftCoveragePoint
{
    /// <summary>A second node became leader.</summary>
    LeaderChanged,

    /// <summary>Two nodes were candidates in one term.</summary>
    RivalCandidates,

    /// <summary>A pre-vote was rejected.</summary>
    PreVoteRefused,

    /// <summary>A leader stepped down because it had lost contact with the majority.</summary>
    QuorumLost,

    /// <summary>An append was rejected because the logs did not match.</summary>
    AppendRefused,

    /// <summary>Entries that conflicted with the leader's log were replaced.</summary>
    ConflictTruncated,

    /// <summary>The window of unacknowledged messages to a follower was full.</summary>
    WindowFull,

    /// <summary>A node compacted its log.</summary>
    Compacted,

    /// <summary>A snapshot from the leader was installed.</summary>
    SnapshotInstalled,

    /// <summary>A snapshot was lost in transit, and its sender was notified.</summary>
    SnapshotLost,

    /// <summary>A node crashed before a requested write.</summary>
    CrashBeforeWrite,

    /// <summary>A node crashed between a write and its sync.</summary>
    CrashBeforeSync,

    /// <summary>A node crashed while it was replacing conflicting entries.</summary>
    CrashWhileReplacing,

    /// <summary>A node crashed after a sync, before it sent the messages that depended on it.</summary>
    CrashBeforeSend,

    /// <summary>A node crashed while it was applying entries.</summary>
    CrashWhileApplying,

    /// <summary>A crash kept only some of the unsynced writes.</summary>
    TornWrite,

    /// <summary>A node restarted from its disk.</summary>
    Restarted,

    /// <summary>A node was partitioned in both directions.</summary>
    Isolated,

    /// <summary>The network was split into two partitions.</summary>
    Split,

    /// <summary>Messages between two nodes were delivered in one direction only.</summary>
    OneWay,

    /// <summary>A message was delayed until after its term had ended.</summary>
    LateMessage,

    /// <summary>A message was delivered twice.</summary>
    Duplicate,

    /// <summary>A leader was notified that a follower was unreachable.</summary>
    Unreachable,

    /// <summary>A proposal was dropped immediately.</summary>
    ProposalDropped,

    /// <summary>A proposal was forwarded by a follower, and its proposer learned that it was committed.</summary>
    ForwardedAcknowledged,

    /// <summary>A membership change was applied while another node was already in a newer term.</summary>
    ChangeDuringElection,

    /// <summary>A learner was promoted to a voter.</summary>
    LearnerPromoted,

    /// <summary>A leader was removed by a change that it had proposed.</summary>
    LeaderRemoved,

    /// <summary>Leadership was transferred.</summary>
    TransferDone,

    /// <summary>A leader confirmed a read of its own.</summary>
    ReadConfirmed,

    /// <summary>A read on a follower was answered.</summary>
    FollowerRead,

    /// <summary>A leader received a read before it knew the commit index of its term.</summary>
    ReadPostponed,

    /// <summary>A read was never answered because the leader had changed or a message was lost.</summary>
    ReadLost,
}
