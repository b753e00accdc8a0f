using System.Runtime.CompilerServices;

namespace Vigil.Core;

/// <summary>The limits of a <see cref="WatchableStore"/>.</summary>
public sealed record StoreOptions
{
    /// <summary>
    /// The maximum number of operations in a transaction, including nested ones as etcd counts them. At least 1.
    /// </summary>
    public int TxnOpsMax { get; init; } = 128;

    /// <summary>
    /// The maximum number of events buffered for a watcher; a single revision may exceed it. At least 1.
    /// </summary>
    public int BufferEventsMax { get; init; } = 1024;

    /// <summary>
    /// The maximum memory of the events buffered for a watcher, in bytes; a single revision may exceed it. At least 1.
    /// </summary>
    public int BufferBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>
    /// The maximum memory of the events buffered for all watchers, in bytes; an event counts once for each watcher.
    /// Beyond it, the watchers that have not been read for the longest time release their buffers, and read the
    /// events from history later. A single revision may exceed it. At least 1.
    /// </summary>
    public long BuffersBytesMax { get; init; } = 256 * 1024 * 1024;

    /// <summary>The maximum number of events in a response; a single revision may exceed it. At least 1.</summary>
    public int BatchEventsMax { get; init; } = 1024;

    /// <summary>
    /// The maximum number of revisions that are read from history for a watcher before the lock is released. At least
    /// 1.
    /// </summary>
    public int SyncRevisionsMax { get; init; } = 1000;

    /// <summary>The maximum number of compacted revisions that each write frees. At least 1.</summary>
    public int ScrubRevisionsMax { get; init; } = 64;

    /// <summary>The thresholds at which the store changes its algorithms.</summary>
    internal StoreScale Scale { get; init; } = StoreScale.Default;

    /// <summary>The maximum memory of the pairs of one answer, in bytes; larger answers are refused.</summary>
    internal long AnswerBytesMax { get; init; } = long.MaxValue;

    /// <summary>The memory of events from which on no further revision is added to a response, in bytes.</summary>
    internal long BatchBytesMax { get; init; } = long.MaxValue;

    /// <summary>The maximum memory of a watcher's events of one revision; beyond it, it is canceled.</summary>
    internal long RevisionBytesMax => Math.Max(AnswerBytesMax, BufferBytesMax);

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
