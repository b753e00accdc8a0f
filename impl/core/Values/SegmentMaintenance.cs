namespace Vigil.Core;

/// <summary>What a durable member needs to decide when to flush segments to files, and to compact them.</summary>
/// <remarks>Thread-safe: it takes the store's lock.</remarks>
internal sealed class SegmentMaintenance(StoreLock storeLock, MvccStore mvcc, ReadPins pins, StoreScale scale)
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

    /// <summary>
    /// Frees the files that are mostly garbage, by appending the rest of them again. Each step reads outside the
    /// store's lock, and holds it briefly.
    /// </summary>
    /// <param name="maxBytes">The bytes of moved versions after which no further segment is begun.</param>
    /// <returns>The bytes that were moved so far, after each step.</returns>
    public IEnumerable<long> Compact(long maxBytes)
    {
        using var pin = pins.Take();
        var (reader, batch) = (new ValueReader(), new List<(KeyValue, KeyVersion)>());
        var (read, moved) = (0L, 0L);
        while (moved < Math.Max(maxBytes, scale.MergedBytes) && FindCompactable() is { } segment)
        {
            foreach (var entry in segment.ReadIndex())
            {
                batch.Add((reader.Read(entry), entry.Version));
                read += entry.KeptBytes;
                if (read - moved >= scale.MovedAtOnce)
                {
                    yield return MoveBatch();
                }
            }

            yield return MoveBatch();
        }

        long MoveBatch()
        {
            Move(batch);
            batch.Clear();
            return moved = read;
        }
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
