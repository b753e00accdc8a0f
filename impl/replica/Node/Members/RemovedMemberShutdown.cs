namespace Vigil.Replica;

/// <summary>
/// Decides when a removed member stops: after the others have had time to receive its last messages. Used by the
/// node's loop only.
/// </summary>
internal sealed class RemovedMemberShutdown(ulong id, Membership membership, NodeOptions options)
{
    private long? _removedAt;

    /// <summary>Starts the retirement if the log has removed this member.</summary>
    public void Notice(long ticks)
    {
        if (membership.IsRemoved(id))
        {
            Begin(ticks);
        }
    }

    /// <summary>Starts the retirement.</summary>
    public void Begin(long ticks) => _removedAt ??= ticks;

    /// <summary>Whether the member should stop: an election time-out after the start of its retirement.</summary>
    public bool IsOver(long ticks) => _removedAt is { } tick && ticks >= tick + options.ElectionTicks;
}
