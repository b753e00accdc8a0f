using System.ComponentModel;

namespace Vigil.Core;

/// <summary>Statistics of a store at one moment.</summary>
/// <param name="Revision">The revision of the last write.</param>
/// <param name="CompactRevision">Revisions below this one can't be read; 0 before the first compaction.</param>
/// <param name="Keys">The number of keys with retained versions, including deleted ones.</param>
/// <param name="Streams">The number of open watch streams.</param>
/// <param name="Watchers">The number of watchers on these streams.</param>
/// <param name="SyncedWatchers">The number of watchers that receive writes as they happen.</param>
/// <param name="BufferedEvents">
/// The number of events that wait for a reader; an event counts once for each watcher.
/// </param>
/// <param name="BufferedBytes">The memory of the buffered events in bytes, as if watchers shared none of them.</param>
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
    /// <summary>The number of leases.</summary>
    public int Leases { get; init; }

    /// <summary>
    /// The size of all retained versions in bytes, including compacted ones that are not yet freed.
    /// </summary>
    public long SizeBytes { get; init; }

    /// <summary>
    /// The highest value of <see cref="BufferedBytes"/>, except while a single revision, which has no limit, was
    /// buffered. Never above <see cref="StoreOptions.BuffersBytesMax"/>.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public long BufferedBytesPeak { get; init; }

    /// <summary>How often a watcher had to release its buffer because the limit for all buffers was reached.</summary>
    public long GivenUpTotal { get; init; }

    /// <summary>
    /// How often a synced watcher waited while another one on its stream read history twice; always 0.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public long StarvedTotal { get; init; }

    /// <summary>How often a watcher that was behind caught up.</summary>
    public long CaughtUpTotal { get; init; }

    /// <summary>How often a watcher fell behind because its buffer was full.</summary>
    public long BlockedTotal { get; init; }

    /// <summary>How many watchers were canceled because history that they needed was compacted.</summary>
    public long PassedTotal { get; init; }

    /// <summary>The number of puts since the store was created, including those in transactions.</summary>
    public long PutsTotal { get; init; }

    /// <summary>The number of deletions of a key or a range, including those in transactions.</summary>
    public long DeletesTotal { get; init; }

    /// <summary>The number of reads of a key or a range, including those in transactions.</summary>
    public long RangesTotal { get; init; }

    /// <summary>The number of transactions that ran; a nested one counts as part of the outer one.</summary>
    public long TxnsTotal { get; init; }

    /// <summary>The number of granted leases.</summary>
    public long GrantsTotal { get; init; }

    /// <summary>The number of revoked and expired leases.</summary>
    public long RevokesTotal { get; init; }

    /// <summary>The number of keys and changes that ranges and lagging watchers visited while writes waited.</summary>
    internal long VisitedTotal { get; init; }

    /// <summary>The values that were read from files under the lock.</summary>
    internal long LockedFileReadsTotal { get; init; }

    /// <inheritdoc cref="Keyspace.CopiedBytesPeak"/>
    internal long CopiedBytesPeak { get; init; }
}
