using System.ComponentModel;

namespace Vigil.Core;

/// <summary>Represents the statistics of a store at one point in time.</summary>
/// <param name="Revision">The revision of the last write.</param>
/// <param name="CompactRevision">The lowest revision that can be read, or 0 before the first compaction.</param>
/// <param name="Keys">The number of keys that have retained versions, including deleted keys.</param>
/// <param name="Streams">The number of open watch streams.</param>
/// <param name="Watchers">The number of watchers on the open streams.</param>
/// <param name="SyncedWatchers">The number of watchers that are up to date and receive writes as they happen.</param>
/// <param name="BufferedEvents">
/// The number of buffered events that have not been read yet. An event counts once for each watcher.
/// </param>
/// <param name="BufferedBytes">
/// The size of the buffered events, in bytes, as <see cref="StoreOptions.BuffersBytesMax"/> counts it.
/// </param>
public sealed record StoreStats(
    long Revision,
    long CompactRevision,
    int Keys,
    int Streams,
    int Watchers,
    int SyncedWatchers,
    int BufferedEvents,
    long BufferedBytes)
{
    /// <summary>Gets the number of leases.</summary>
    public int Leases { get; init; }

    /// <summary>Gets the size of all retained versions, in bytes.</summary>
    /// <remarks>The size includes compacted versions whose memory has not been freed yet.</remarks>
    public long SizeBytes { get; init; }

    /// <summary>Gets the highest value that <see cref="BufferedBytes"/> has reached.</summary>
    /// <remarks>
    /// The value never exceeds <see cref="StoreOptions.BuffersBytesMax"/>. It ignores the times when a single revision,
    /// which is exempt from that limit, was buffered.
    /// </remarks>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public long BufferedBytesPeak { get; init; }

    /// <summary>
    /// Gets the number of times that a watcher's buffer was evicted because all buffers together reached their limit.
    /// </summary>
    public long GivenUpTotal { get; init; }

    /// <summary>
    /// Gets the number of times that an up-to-date watcher was starved by watchers that were reading history.
    /// </summary>
    /// <remarks>
    /// This counter is a self-check and should always be 0. While an up-to-date watcher waits for its turn, every other
    /// watcher on its stream should read history at most once.
    /// </remarks>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public long StarvedTotal { get; init; }

    /// <summary>Gets the number of times that a watcher caught up after being behind.</summary>
    public long CaughtUpTotal { get; init; }

    /// <summary>Gets the number of times that a watcher fell behind because its buffer was full.</summary>
    public long BlockedTotal { get; init; }

    /// <summary>Gets the number of watchers that were canceled because they needed compacted history.</summary>
    public long PassedTotal { get; init; }

    /// <summary>Gets the number of puts since the store was created, including puts in transactions.</summary>
    public long PutsTotal { get; init; }

    /// <summary>Gets the number of delete operations on a key or a range, including deletes in transactions.</summary>
    public long DeletesTotal { get; init; }

    /// <summary>Gets the number of read operations on a key or a range, including reads in transactions.</summary>
    public long RangesTotal { get; init; }

    /// <summary>
    /// Gets the number of transactions that have run. Nested transactions are not counted separately.
    /// </summary>
    public long TxnsTotal { get; init; }

    /// <summary>Gets the number of leases that were granted.</summary>
    public long GrantsTotal { get; init; }

    /// <summary>Gets the number of leases that were revoked or have expired.</summary>
    public long RevokesTotal { get; init; }

    /// <summary>The number of keys, changes and watchers that the store visited while writes waited.</summary>
    internal long VisitedTotal { get; init; }

    /// <summary>The values that were read from files under the lock.</summary>
    internal long LockedFileReadsTotal { get; init; }

    /// <inheritdoc cref="Keyspace.CopiedBytesPeak"/>
    internal long CopiedBytesPeak { get; init; }
}
