using System.Runtime.CompilerServices;

namespace Vigil.Core;

/// <summary>Specifies the limits of a <see cref="WatchableStore"/>.</summary>
public sealed record StoreOptions
{
    /// <summary>Gets the maximum number of operations in a transaction.</summary>
    /// <remarks>
    /// The default is 128, and the minimum is 1. As in etcd, a transaction counts as the longest of its three lists:
    /// comparisons, success operations and failure operations. A nested transaction must fit in the part of the limit
    /// that its enclosing transactions leave.
    /// </remarks>
    public int TxnOpsMax { get; init; } = 128;

    /// <summary>Gets the maximum number of events in the buffer of one watcher.</summary>
    /// <remarks>
    /// The default is 1,024, and the minimum is 1. The events of a single revision can exceed the limit.
    /// </remarks>
    public int BufferEventsMax { get; init; } = 1024;

    /// <summary>Gets the maximum size of the events in the buffer of one watcher, in bytes.</summary>
    /// <remarks>
    /// The default is 4 MiB, and the minimum is 1. The events of a single revision can exceed the limit.
    /// </remarks>
    public int BufferBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>Gets the maximum total size of the events in the buffers of all watchers, in bytes.</summary>
    /// <remarks>
    /// <para>
    /// The default is 256 MiB, and the minimum is 1. The events of a single revision can exceed the limit. An event
    /// that several watchers share counts once, plus 160 bytes for each further watcher.
    /// </para>
    /// <para>
    /// When the buffers exceed the limit, the store evicts the least recently read buffers. Their watchers read the
    /// evicted events from history later.
    /// </para>
    /// </remarks>
    public long BuffersBytesMax { get; init; } = 256 * 1024 * 1024;

    /// <summary>Gets the maximum number of events in one watch response.</summary>
    /// <remarks>
    /// The default is 1,024, and the minimum is 1. The events of a single revision can exceed the limit.
    /// </remarks>
    public int BatchEventsMax { get; init; } = 1024;

    /// <summary>
    /// Gets the maximum number of revisions that a watcher reads from history before it releases the store's lock.
    /// </summary>
    /// <remarks>The default is 1,000, and the minimum is 1.</remarks>
    public int SyncRevisionsMax { get; init; } = 1000;

    /// <summary>Gets the maximum number of compacted revisions whose memory each write frees.</summary>
    /// <remarks>The default is 64, and the minimum is 1.</remarks>
    public int ScrubRevisionsMax { get; init; } = 64;

    /// <summary>The thresholds at which the store changes its algorithms.</summary>
    internal StoreScale Scale { get; init; } = StoreScale.Default;

    /// <summary>The maximum memory of the pairs of one answer, in bytes; larger answers are refused.</summary>
    internal long AnswerBytesMax { get; init; } = long.MaxValue;

    /// <summary>The memory of all streams and watchers, without events, beyond which a watcher is rejected.</summary>
    internal long WatchersBytesMax { get; init; } = long.MaxValue;

    /// <summary>The memory of events from which on no further revision is added to a response, in bytes.</summary>
    internal long BatchBytesMax { get; init; } = long.MaxValue;

    /// <summary>The maximum memory of a watcher's events of one revision; beyond it, it is canceled.</summary>
    internal long RevisionBytesMax => Math.Max(AnswerBytesMax, BufferBytesMax);

    /// <summary>The memory of a watcher's events beyond which they are only created after a reservation.</summary>
    internal long NotifiedBytesMax { get => Math.Max(field, BufferBytesMax); init; } = long.MaxValue;

    /// <summary>Frees garbage if the heap is nearly full. Hashes and backups call it outside the lock.</summary>
    /// <remarks>They create garbage in proportion to the store, without passing any admission.</remarks>
    internal Action? KeepRoom { get; init; }

    /// <exception cref="ArgumentOutOfRangeException">A limit is below 1.</exception>
    internal StoreOptions Checked()
    {
        Check(TxnOpsMax);
        Check(BufferEventsMax);
        Check(BufferBytesMax);
        Check(BuffersBytesMax);
        Check(BatchEventsMax);
        Check(SyncRevisionsMax);
        Check(ScrubRevisionsMax);
        return this;

        static void Check(long limit, [CallerArgumentExpression(nameof(limit))] string name = "") =>
            ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1, name);
    }
}
