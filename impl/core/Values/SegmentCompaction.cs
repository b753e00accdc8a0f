namespace Vigil.Core;

/// <summary>Frees the files of a store that are mostly garbage, by appending the rest of them again.</summary>
internal static class SegmentCompaction
{
    /// <summary>Compacts segments in steps. Each reads outside the store's lock, and holds it briefly.</summary>
    /// <param name="store">The store.</param>
    /// <param name="bytesMax">The bytes of moved versions after which no further segment is begun.</param>
    /// <returns>The bytes that were moved so far, after each step.</returns>
    public static IEnumerable<long> Run(WatchableStore store, long bytesMax)
    {
        using var pin = store.Pins.Take();
        var (reader, batch) = (new ValueReader(), new List<(KeyValue, KeyVersion)>());
        var (read, moved) = (0L, 0L);
        while (moved < bytesMax && store.FindCompactable() is { } segment)
        {
            foreach (var entry in segment.ReadIndex())
            {
                batch.Add((reader.Read(entry), entry.Version));
                read += entry.KeptBytes;
                if (read - moved >= store.Scale.MovedAtOnce)
                {
                    yield return Move();
                }
            }

            yield return Move();
        }

        long Move()
        {
            store.Move(batch);
            batch.Clear();
            return moved = read;
        }
    }
}
