namespace Vigil.Core;

/// <summary>What a durable member needs to decide when to flush segments to files, and to compact them.</summary>
/// <remarks>Thread-safe: it takes the store's lock.</remarks>
internal sealed class SegmentMaintenance(
    StoreLock storeLock, MvccStore mvcc, WatchRegistry watches, ReadPins pins, StoreScale scale)
{
    /// <summary>
    /// The bytes that were appended to segments since the last checkpoint, and whether compacting
    /// segments and another checkpoint would free much.
    /// </summary>
    public (long AppendedBytes, bool HasGarbage) Backlog
    {
        get
        {
            using (storeLock.Enter())
            {
                var segments = mvcc.Keyspace.Segments;
                return (segments.AppendedBytes, segments.HasGarbage && !mvcc.Compactor.NeedsScrub);
            }
        }
    }

    /// <inheritdoc cref="ValueSegments.HasMarked"/>
    public bool HasMarked
    {
        get
        {
            using (storeLock.Enter())
            {
                return mvcc.Keyspace.Segments.HasMarked;
            }
        }
    }

    /// <summary>Marks the segments with any garbage, or only the wasteful segments.</summary>
    public void MarkGarbage(bool onlyWasteful = false)
    {
        using (storeLock.Enter())
        {
            if (onlyWasteful)
            {
                mvcc.Keyspace.Segments.MarkWasteful();
            }
            else
            {
                mvcc.Keyspace.Segments.MarkGarbage();
            }
        }
    }

    /// <summary>Measures the store, in time proportional to the number of segments.</summary>
    public StoreFootprint Measure()
    {
        using (storeLock.Enter())
        {
            return StoreFootprint.Of(mvcc.Keyspace);
        }
    }

    /// <inheritdoc cref="Keyspace.CountCompactedTombstones"/>
    public KeyTotals CountCompactedTombstones()
    {
        using (storeLock.Enter())
        {
            return mvcc.Keyspace.CountCompactedTombstones();
        }
    }

    /// <inheritdoc cref="ValueSegments.CountBytes"/>
    public (long InMemory, long InFiles) CountBytes()
    {
        using (storeLock.Enter())
        {
            return mvcc.Keyspace.Segments.CountBytes();
        }
    }

    /// <inheritdoc cref="ValueSegments.FindCompactable"/>
    public SegmentState? FindCompactable()
    {
        using (storeLock.Enter())
        {
            return mvcc.Keyspace.Segments.FindCompactable();
        }
    }

    /// <summary>Finds the previous pairs of buffered events that need one of some files.</summary>
    public List<DeferredPair> FindDeferredPairs(IReadOnlySet<long> files)
    {
        using (storeLock.Enter())
        {
            return [.. watches.DeferredPairs.Where(pair => files.Contains(pair.NeededFile))];
        }
    }

    /// <summary>
    /// Frees the files that are mostly garbage, by appending the rest of them again. Each step reads outside the
    /// store's lock, and holds it briefly.
    /// </summary>
    /// <param name="maxBytes">The bytes of moved versions after which no further segment is begun.</param>
    /// <param name="roomBytes">The most bytes that may be added to the next flush.</param>
    /// <returns>The bytes that were moved so far, after each step.</returns>
    /// <exception cref="InsufficientMemoryException">A step could not read. The store is not affected.</exception>
    public IEnumerable<long> Compact(long maxBytes, long roomBytes = long.MaxValue)
    {
        using var pin = pins.Take();
        var (reader, moved) = (new ValueReader(), 0L);
        while (moved < Math.Max(maxBytes, scale.MergedBytes) && FindCompactable() is { } segment)
        {
            roomBytes -= segment.RewrittenBytes;
            if (roomBytes < 0)
            {
                yield break;
            }

            using var entries = segment.ReadIndex(scale).GetEnumerator();
            for (var hasMore = true; hasMore;)
            {
                (var batch, var bytes, hasMore) = ReadBatch(entries, reader);
                Move(batch);
                yield return moved += bytes;
            }
        }
    }

    private (List<(KeyValue, KeyVersion)> Versions, long Bytes, bool HasMore) ReadBatch(
        IEnumerator<IndexEntry> entries, ValueReader reader)
    {
        var (versions, bytes) = (new List<(KeyValue, KeyVersion)>(), 0L);
        try
        {
            while (bytes < scale.MovedAtOnce && entries.MoveNext())
            {
                versions.Add((reader.Read(entries.Current), entries.Current.Version));
                bytes += entries.Current.KeptBytes;
            }
        }
        catch (OutOfMemoryException e)
        {
            throw new InsufficientMemoryException("values can't be read to compact their segment", e);
        }

        return (versions, bytes, bytes >= scale.MovedAtOnce);
    }

    /// <summary>Appends versions again, if they are still needed where they were read.</summary>
    private void Move(List<(KeyValue Kv, KeyVersion From)> versions)
    {
        using (storeLock.Enter())
        {
            foreach (var (kv, from) in versions)
            {
                mvcc.Compactor.Move(kv, from);
            }
        }
    }
}
