using Vigil.Api.Peers;
using Vigil.Raft;

namespace Vigil.Replica;

/// <summary>Receives a node's events, for its logs, metrics and traces.</summary>
/// <remarks>
/// Called from any thread, most often the loop's, which waits for it to return: an implementation neither blocks nor
/// throws. Durations are measured with the node's own clock.
/// </remarks>
internal interface INodeObserver
{
    /// <summary>
    /// A caller proposes an entry and waits until it is applied on this member. Called on the caller's thread.
    /// </summary>
    /// <param name="origin">This member.</param>
    /// <param name="sequence">Together with the origin, identifies the entry on every member.</param>
    /// <returns>Disposed when the wait is over; null if nothing needs to know.</returns>
    IDisposable? Proposing(ulong origin, ulong sequence);

    /// <summary>The entries that one iteration of the loop appended are durable.</summary>
    /// <param name="entries">The appended entries; empty if only the term or the vote changed.</param>
    /// <param name="duration">The time of the write and the sync together.</param>
    void Synced(IReadOnlyList<Entry> entries, TimeSpan duration);

    /// <summary>An entry was applied; its caller is answered next.</summary>
    /// <remarks>Not called for entries that were in the log when the process started.</remarks>
    /// <param name="entry">The entry as it is in the log.</param>
    /// <param name="content">The decoded content of the entry.</param>
    /// <param name="result">The result of applying the entry.</param>
    /// <param name="duration">The time that this entry took.</param>
    void Applied(Entry entry, EntryContent content, ApplyResult result, TimeSpan duration);

    /// <summary>All committed entries of one iteration, at least one, were applied.</summary>
    void TurnApplied(TimeSpan duration);

    /// <summary>The known leader has changed, or there is none now.</summary>
    /// <param name="term">The current term.</param>
    /// <param name="leader">The leader's id; 0 if there is none.</param>
    void LeaderChanged(long term, ulong leader);

    /// <summary>The timer has ticked. Called on the timer's thread, so also while the loop is stalled.</summary>
    /// <param name="isStalled">Whether the loop has not run for several election timeouts.</param>
    void Ticked(bool isStalled);

    /// <summary>This member has saved a snapshot of its state to its disk.</summary>
    void SnapshotSaved(long index, long bytes);

    /// <summary>A snapshot from the leader has replaced this member's state.</summary>
    void SnapshotInstalled(long index, long bytes);

    /// <summary>This member or one of its followers has less than it acknowledged, and is being repaired.</summary>
    void EntriesLost(LogLoss loss);

    /// <summary>Another member's history up to a revision differs from this member's history.</summary>
    void DataDiffers(ulong member, long revision);

    /// <summary>A batch is about to be sent to another member.</summary>
    void Sending(ulong member, RaftBatch batch);

    /// <summary>A batch has come from another member.</summary>
    void Received(ulong member, RaftBatch batch);

    /// <summary>A complete snapshot was sent to another member.</summary>
    void SnapshotSent(ulong member, long bytes);

    /// <summary>A complete snapshot was received from another member.</summary>
    void SnapshotReceived(ulong member, long bytes);

    /// <summary>The incoming stream of another member ended, or its connection broke.</summary>
    void BrokenOff(ulong member);

    /// <summary>Another member can't be reached; the messages to it are lost.</summary>
    void Unreachable(ulong member);
}
