namespace Vigil.Raft;

/// <summary>How a leader confirms its leadership for linearizable reads.</summary>
internal enum ReadMode
{
    /// <summary>By a majority (section 6.4 of Ongaro's thesis). Independent of clocks.</summary>
    Safe,

    /// <summary>
    /// By relying on the election timeout: no other leader can be elected for that time after the last contact to a
    /// majority. Saves a round trip, but reads may be stale if clocks drift or the process is paused. Opt-in.
    /// </summary>
    Lease,
}

/// <summary>The configuration of a node. All times are in ticks, whose length is up to the caller.</summary>
internal sealed record RaftOptions
{
    /// <summary>The ID of the node; not 0.</summary>
    public required ulong Id { get; init; }

    /// <summary>
    /// The minimum number of ticks without a leader before a follower campaigns; each timeout is drawn from [this, 2
    /// × this). Above <see cref="HeartbeatTicks"/>.
    /// </summary>
    public int ElectionTicks { get; init; } = 10;

    /// <summary>The number of ticks between a leader's heartbeats; at least 1.</summary>
    public int HeartbeatTicks { get; init; } = 1;

    /// <summary>
    /// Whether a node checks that it could win an election before it starts a new term, which disrupts the others.
    /// </summary>
    public bool PreVote { get; init; } = true;

    /// <summary>
    /// Whether a leader steps down if it has no contact to a majority for an election timeout, and followers reject
    /// votes while they hear from their leader.
    /// </summary>
    public bool CheckQuorum { get; init; } = true;

    /// <summary>How the leader confirms its leadership for reads.</summary>
    public ReadMode ReadMode { get; init; }

    /// <summary>
    /// The approximate maximum size of the entries in a message, in bytes; a larger entry is sent alone.
    /// </summary>
    public long MaxMessageBytes { get; init; } = 1 << 20;

    /// <summary>The maximum number of unacknowledged messages to a follower; at least 1.</summary>
    public int MaxInflight { get; init; } = 256;

    /// <summary>The approximate maximum size of the committed entries in a <see cref="Ready"/>, in bytes.</summary>
    public long MaxCommittedBytes { get; init; } = 16 << 20;
}
