namespace Vigil.Raft;

/// <summary>The result of <see cref="RaftNode.ReadIndex"/>.</summary>
/// <param name="Context">The caller's number for the read.</param>
/// <param name="Index">The read can be served once this index is applied.</param>
internal readonly record struct ReadState(long Context, long Index);

/// <summary>A follower's log lacks an entry that the follower has acknowledged.</summary>
/// <param name="Node">The follower.</param>
/// <param name="Index">The index of the entry.</param>
internal readonly record struct LogLoss(ulong Node, long Index);

/// <summary>
/// The output of a node. Process the properties in their order, then call <see cref="RaftNode.Advance"/>.
/// </summary>
/// <remarks>
/// <see cref="Committed"/> has only entries that were already durable, so they can be applied while new ones are
/// written.
/// </remarks>
internal sealed record Ready
{
    /// <summary>Messages to send immediately; they don't depend on anything that is not yet durable.</summary>
    public required IReadOnlyList<Message> Messages { get; init; }

    /// <summary>
    /// The state to persist; null if it is unchanged. Never null if <see cref="MustSync"/> is true; otherwise
    /// persisting it is optional.
    /// </summary>
    public required HardState? HardState { get; init; }

    /// <summary>
    /// A leader's snapshot to persist before the entries, and to replace the application's state with; null if there
    /// is none.
    /// </summary>
    public required Snapshot? Snapshot { get; init; }

    /// <summary>Entries to persist. They replace existing ones from the first index on.</summary>
    public required IReadOnlyList<Entry> Entries { get; init; }

    /// <summary>Whether the write must be synced to disk.</summary>
    public required bool MustSync { get; init; }

    /// <summary>Messages to send only after the state and the entries are durable.</summary>
    public required IReadOnlyList<Message> MessagesAfterSync { get; init; }

    /// <summary>
    /// Entries to apply, in order; membership changes also by <see cref="RaftNode.ApplyConfChange"/>.
    /// </summary>
    public required IReadOnlyList<Entry> Committed { get; init; }

    /// <summary>The confirmed reads.</summary>
    public required IReadOnlyList<ReadState> Reads { get; init; }

    /// <summary>A loss to report to the operator; null for none. The leader repairs the follower's log.</summary>
    public LogLoss? Loss { get; init; }
}
