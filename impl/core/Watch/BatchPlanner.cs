using Vigil.Seams;

namespace Vigil.Core;

/// <summary>Finds and measures the events of a watcher's next response, and asks its reader for their memory.</summary>
/// <remarks>No value is read before the reader has agreed. Guarded by the store's lock.</remarks>
internal sealed class BatchPlanner(MvccStore mvcc, StoreOptions options)
{
    /// <summary>The size of a revision that a stream's reader can never take.</summary>
    public long MaxBytesOf(WatchStream stream) =>
        Math.Clamp(stream.RevisionBytesMax, options.BufferBytesMax, options.RevisionBytesMax);

    /// <summary>Puts the events of the next response in a watcher's buffer, if they fit.</summary>
    public PlannedBatch Plan(Watcher watcher)
    {
        var stream = watcher.Stream;
        var readsHistory = watcher.State == WatcherState.Unsynced && watcher.Buffer.IsEmpty;
        var (next, leftOutBytes) = readsHistory ? ReadHistory(watcher, options.NotifiedBytesMax) : default;
        if (watcher.Buffer.SizeBytes + leftOutBytes > MaxBytesOf(stream))
        {
            return new PlannedBatch(BatchFit.Never);
        }

        var batch = watcher.Buffer.IsEmpty ? default : watcher.Buffer.MeasureBatch(stream.BatchBytesMax);
        if (stream.Memory?.TryReserve(batch.Bytes + leftOutBytes) == false)
        {
            if (readsHistory)
            {
                // The events are found again when there is room for them.
                Clear(watcher);
            }

            return new PlannedBatch(BatchFit.Later);
        }

        if (leftOutBytes > 0)
        {
            // The memory is reserved now, so all events of the large revision can be created.
            Clear(watcher);
            (next, _) = ReadHistory(watcher, maxHeldBytes: long.MaxValue);
        }

        return new PlannedBatch(BatchFit.Now, batch.LastRevision, readsHistory ? next : null);
    }

    private static void Clear(Watcher watcher)
    {
        watcher.Buffer.Clear();
        watcher.Stream.Unread.Clear();
    }

    /// <summary>Fills the buffer of a watcher that is behind from history, in one bounded step.</summary>
    /// <returns>The revision to continue from, and the size of the events that were only counted.</returns>
    private (long Next, long LeftOutBytes) ReadHistory(Watcher watcher, long maxHeldBytes)
    {
        Invariant.Holds(
            watcher.NextRevision >= mvcc.CompactRevision, "A watcher below the compacted revision was not canceled.");
        return mvcc.History.Read(watcher, options.SyncRevisionsMax, maxHeldBytes);
    }
}
