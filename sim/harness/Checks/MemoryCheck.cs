using Vigil.Core;

namespace Vigil.Sim.Harness;

/// <summary>Checks what only the store itself can report: how much memory it used, and how much it freed.</summary>
internal static class MemoryCheck
{
    /// <summary>Scrubs a store, then compares its size with that of a new store with the same content.</summary>
    /// <param name="store">The store to check.</param>
    /// <param name="hasRested">Whether the store had time to free everything on its own.</param>
    /// <param name="fail">Called for each violation.</param>
    public static void Check(WatchableStore store, bool hasRested, Action<Law, string> fail)
    {
        if (store.IsHistoryHeld)
        {
            fail(
                Law.NoLeak, "After all calls ended, a store keeps compacted history for a response that nobody reads.");
            return;
        }

        var before = store.SizeBytes;
        while (store.Scrub(int.MaxValue / 2))
        {
            // Scrub until there is nothing left to free.
        }

        if (hasRested && store.SizeBytes != before)
        {
            fail(
                Law.MemoryFreed,
                $"Long after a compaction at {store.ReadStats().CompactRevision} a store used {before} bytes; "
                + $"after a scrub it uses {store.SizeBytes}.");
        }

        var content = store.ReadSnapshot().Value;
        var least = content.Events.Sum(change => (long)change.Kv.Key.Length + change.Kv.Value.Length);
        if (store.SizeBytes < least)
        {
            fail(Law.MemoryFreed, $"A store with {least} bytes of keys and values reports {store.SizeBytes}.");
        }

        var (inMemory, inFiles) = store.Segments.CountBytes();
        if (inFiles == 0 && inMemory > (1.5 * (least + (48 * content.Events.Count))) + store.Scale.GarbageBytes)
        {
            fail(Law.MemoryFreed, $"A store with {least} bytes of keys and values has {inMemory} in segments.");
        }

        var anew = new WatchableStore(content);
        if (anew.SizeBytes != store.SizeBytes)
        {
            fail(
                Law.MemoryFreed,
                $"After a compaction at {store.ReadStats().CompactRevision} and a scrub, a store uses "
                + $"{store.SizeBytes} bytes; a new store with the same content uses {anew.SizeBytes}.");
        }

        var (counted, right) = (store.ReadStats(), anew.ReadStats());
        if ((counted.Keys, counted.Leases) != (right.Keys, right.Leases))
        {
            fail(
                Law.MemoryFreed,
                $"A store counts {counted.Keys} keys and {counted.Leases} leases; a new store with the same content "
                + $"counts {right.Keys} and {right.Leases}.");
        }

        if (counted.BufferedEvents != 0 || counted.BufferedBytes != 0)
        {
            fail(
                Law.NoLeak,
                $"After all watches ended, a store still has {counted.BufferedEvents} events, "
                + $"{counted.BufferedBytes} bytes, buffered for readers.");
        }
    }

    /// <summary>Checks the counters that stores accumulated over all restarts.</summary>
    /// <param name="stats">The accumulated counters.</param>
    /// <param name="maxBuffersBytes">The limit on the bytes buffered for slow readers.</param>
    /// <param name="fail">Called for each violation.</param>
    public static void Check(StoreStats stats, long maxBuffersBytes, Action<Law, string> fail)
    {
        if (stats.BufferedBytesPeak > maxBuffersBytes)
        {
            fail(
                Law.MemoryBounded,
                $"Events buffered for readers used {stats.BufferedBytesPeak} bytes, above the limit of "
                + $"{maxBuffersBytes}.");
        }

        if (stats.CopiedBytesPeak > maxBuffersBytes)
        {
            fail(
                Law.MemoryBounded,
                $"One write allocated {stats.CopiedBytesPeak} bytes of previous values, above the limit of "
                + $"{maxBuffersBytes}.");
        }

        if (stats.LockedFileReadsTotal > 0)
        {
            fail(Law.ReadsUnlocked, $"{stats.LockedFileReadsTotal} values were read from files under a store's lock.");
        }

        if (stats.StarvedTotal > 0)
        {
            fail(
                Law.NotStarved,
                $"{stats.StarvedTotal} times a live watch waited while another read history more than once.");
        }
    }
}
