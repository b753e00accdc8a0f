namespace Vigil.Sim.Harness;

/// <summary>
/// A situation that a sweep must have reached at least once; otherwise it did not test what it claims to test.
/// </summary>
internal enum CoveragePoint
{
    /// <summary>A call whose outcome the client never learned.</summary>
    UnknownOutcome,

    /// <summary>A call that the server refused because the revision had been compacted.</summary>
    CompactedRead,

    /// <summary>A transaction that changed several keys.</summary>
    ManyChangesAtOnce,

    /// <summary>A transaction whose comparison failed.</summary>
    ComparisonFailed,

    /// <summary>A watch that resumed over another connection.</summary>
    WatchResumed,

    /// <summary>A watch that resumed over another connection and then delivered events.</summary>
    EventsAfterResume,

    /// <summary>A watch that was canceled with the compaction error.</summary>
    WatchCompacted,

    /// <summary>A watcher that lagged behind and caught up.</summary>
    WatcherCaughtUp,

    /// <summary>A watcher whose buffer was full.</summary>
    WatcherBlocked,

    /// <summary>An unsynced watcher whose next revision was compacted.</summary>
    WatcherPassed,

    /// <summary>A watcher whose buffer was dropped because all buffers together exceeded the limit.</summary>
    BufferGivenUp,

    /// <summary>A lease that was revoked while it had keys.</summary>
    LeaseRevoked,

    /// <summary>A lease that expired while it had keys.</summary>
    LeaseExpired,

    /// <summary>A lease that was kept alive.</summary>
    LeaseRenewed,

    /// <summary>A lookup of a lease that no longer existed.</summary>
    LeaseMissing,

    /// <summary>A watch that delivered the deletion of a key whose lease had expired.</summary>
    ExpiryDelivered,

    /// <summary>A watch that received a progress notification.</summary>
    ProgressDelivered,

    /// <summary>Watches of one stream that received a progress notification that their client had requested.</summary>
    ProgressAnswered,

    /// <summary>A watch whose user received a snapshot of the range instead of compacted history.</summary>
    SnapshotDelivered,

    /// <summary>A watch that began with the newest key-value pair.</summary>
    NewestDelivered,

    /// <summary>A watch whose user crashed and resumed from a saved position.</summary>
    UserRevived,

    /// <summary>A watch that joined the server watch of another one.</summary>
    WatchShared,

    /// <summary>A watch that was too slow for the server watch it shared and continued on one of its own.</summary>
    SharerTooSlow,

    /// <summary>A connection that was reset.</summary>
    Reset,

    /// <summary>A link that delivered no messages in either direction.</summary>
    Partition,

    /// <summary>A link that delivered no messages in one direction.</summary>
    HalfOpen,

    /// <summary>A link that alternated between blocked and open.</summary>
    Flapping,

    /// <summary>A link with high latency.</summary>
    SlowLink,

    /// <summary>A server that was killed and restarted.</summary>
    Restart,

    /// <summary>A server whose machine failed without closing its connections.</summary>
    SilentRestart,

    /// <summary>A process that was paused for a while.</summary>
    Pause,

    /// <summary>A process whose every step took time.</summary>
    SlowProcess,

    /// <summary>A wall clock that jumped.</summary>
    ClockJump,

    /// <summary>Clocks that ran at different speeds.</summary>
    ClockDrift,

    /// <summary>A call that was refused because the storage quota was exceeded.</summary>
    NoSpaceRefused,

    /// <summary>An alarm that was disarmed.</summary>
    AlarmDisarmed,

    /// <summary>A hash of the key-value history at a revision older than the newest.</summary>
    OlderHash,

    /// <summary>A lease that was granted with an ID used by an earlier lease.</summary>
    LeaseAgain,

    /// <summary>A watch that was created with an ID used by an earlier watch of the same stream.</summary>
    WatchAgain,

    /// <summary>Automatic compaction by a member.</summary>
    KeptLess,

    /// <summary>A member that was partitioned from all others.</summary>
    PeerPartition,

    /// <summary>A member whose messages to or from the others were lost, in one direction only.</summary>
    PeerHalfOpen,

    /// <summary>Connections between members that were reset.</summary>
    PeerReset,

    /// <summary>A power failure of all members at once.</summary>
    PowerCut,

    /// <summary>A disk on which syncs were slow.</summary>
    SlowDisk,

    /// <summary>A disk on which syncs failed.</summary>
    FailingDisk,

    /// <summary>A disk that was full.</summary>
    FullDisk,

    /// <summary>A leader that was asked to transfer its leadership.</summary>
    LeaderMove,

    /// <summary>A member that was replaced by a new one.</summary>
    MemberChange,

    /// <summary>A change of leader after the first election.</summary>
    LeaderChanged,

    /// <summary>A member that installed a snapshot from another one.</summary>
    SnapshotInstalled,

    /// <summary>A disk that hung and did not recover.</summary>
    HangingDisk,

    /// <summary>A member with slow links to the others.</summary>
    SlowPeer,

    /// <summary>A member that received forged messages.</summary>
    HostilePeer,

    /// <summary>A disk that stalled for a while and then recovered.</summary>
    FrozenDisk,

    /// <summary>A membership change concurrent with a transfer of leadership.</summary>
    ChangeBesideMove,

    /// <summary>A member that was removed, and a new one that was added with the same name and address.</summary>
    MemberReturned,

    /// <summary>A member that was stopped by an operator.</summary>
    Stopped,

    /// <summary>A member that was to be started without its directory.</summary>
    LostDirectory,

    /// <summary>An operator who used <c>--force-new-cluster</c>, rightly or not.</summary>
    ForcedCluster,

    /// <summary>A member that was short of memory.</summary>
    LowMemory,

    /// <summary>A task that stalled while its process went on.</summary>
    Stall,
}
