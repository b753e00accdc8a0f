namespace Vigil.Sim.Audit;

/// <summary>A fault or an operator's action.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Member">
/// The member that it affects: an index, <see cref="Leader"/>, <see cref="Follower"/> or <see cref="Printer"/>.
/// </param>
/// <param name="AtMs">The delay after its anchor, in milliseconds.</param>
/// <param name="LastsMs">
/// The duration in milliseconds, or the downtime of a killed member. It may last longer if it waits for a step.
/// </param>
internal sealed record AuditFault(AuditFaultKind Kind, int Member, int AtMs, int LastsMs)
{
    /// <summary>Used in place of a member index: the current leader.</summary>
    public const int Leader = -1;

    /// <summary>Used in place of a member index: the first member that is not currently the leader.</summary>
    public const int Follower = -2;

    /// <summary>Used in place of a member index: the member that logged <see cref="Printed"/>.</summary>
    public const int Printer = -3;

    /// <summary>The client whose step is the anchor; null for the start of the round.</summary>
    public int? Client { get; init; }

    /// <summary>The step of that client whose start is the anchor.</summary>
    public int Step { get; init; }

    /// <summary>
    /// A text that must appear in a log after the anchor before the fault starts; the time of the log line then
    /// becomes the anchor. If the affected member is given by its index, only its log counts, otherwise any. Null for
    /// none. If the text is never logged, the fault does not occur.
    /// </summary>
    public string? Printed { get; init; }

    /// <summary>
    /// A step of that client, which must not wait for this fault. The fault lasts at least until the step starts;
    /// null for its duration alone.
    /// </summary>
    public int? UntilStep { get; init; }
}

/// <summary>The kinds of faults and operator's actions.</summary>
internal enum AuditFaultKind
{
    /// <summary>SIGKILL; the member is restarted after the duration.</summary>
    Kill,

    /// <summary>SIGKILL to all members at once.</summary>
    KillAll,

    /// <summary>SIGKILL and a restart, and both again after the duration, while the member is starting.</summary>
    KillTwice,

    /// <summary>SIGSTOP, followed by SIGCONT after the duration.</summary>
    Pause,

    /// <summary>The member is partitioned from all others.</summary>
    Isolate,

    /// <summary>The member receives nothing from the others, but can send to them.</summary>
    IsolateIn,

    /// <summary>The member can't send to the others, but receives from them.</summary>
    IsolateOut,

    /// <summary>The member's links with the others are slow in both directions.</summary>
    SlowPeers,

    /// <summary>The member's connections with the others are reset.</summary>
    ResetPeers,

    /// <summary>The member's connections with clients are reset.</summary>
    ResetClients,

    /// <summary>Nothing is delivered between the member and its clients.</summary>
    StallClients,

    /// <summary>The member's responses do not reach its clients, but their requests reach the member.</summary>
    StallAnswers,

    /// <summary>The bandwidth from the member to its clients is low.</summary>
    SlowClients,

    /// <summary>The member's writes block while its process continues. Requires root and loop devices.</summary>
    FreezeDisk,

    /// <summary>The member is defragmented.</summary>
    Defragment,

    /// <summary>A snapshot is downloaded from the member.</summary>
    Snapshot,

    /// <summary>The member is asked to transfer leadership to the next one.</summary>
    MoveLeader,

    /// <summary>The member is removed and replaced by a new one with an empty data directory.</summary>
    Replace,
}
