using Vigil.Core;

namespace Vigil.Sim.Harness;

/// <summary>Counts what the watchers of a store hold. Other checks trust the store's own counters for that.</summary>
internal static class BufferCheck
{
    /// <summary>Checks the counters and the limits of a store, between two calls.</summary>
    /// <param name="store">The store.</param>
    /// <param name="streams">All of its streams.</param>
    /// <param name="fail">Called for each violation.</param>
    public static void Check(WatchableStore store, IReadOnlyList<WatchStream> streams, Action<Law, string> fail)
    {
        var (stats, limits) = (store.ReadStats(), store.Options);
        var watchers = streams.SelectMany(static stream => stream.Watchers.Values).ToList();
        var buffers = watchers.Select(static one => one.Buffer).Where(static one => one.Count > 0).ToList();
        Compare("watchers", stats.Watchers, watchers.Count);
        Compare("synced watchers", stats.SyncedWatchers, watchers.Count(one => one.State == WatcherState.Synced));
        Compare("watchers that are behind", streams.Sum(one => one.BehindCount), watchers.Count(one => one.IsBehind));
        Compare("buffered events", stats.BufferedEvents, buffers.Sum(static one => one.Count));
        var sharedBytes = buffers.SelectMany(static one => one.Events).CountBy(static change => change)
            .Sum(static copies => (copies.Value - 1L) * (copies.Key.SizeBytes - Event.OverheadBytes));
        Compare("buffered bytes", stats.BufferedBytes, buffers.Sum(static one => one.SizeBytes) - sharedBytes);

        // A revision is never split, so a single one may exceed each limit.
        var several = buffers.FindAll(static one => one.FirstRevision != one.LastRevision);
        if (several.Exists(one => one.Count > limits.BufferEventsMax || one.SizeBytes > limits.BufferBytesMax)
            || (buffers.Count + several.Count > 1 && stats.BufferedBytes > limits.BuffersBytesMax))
        {
            var held = buffers.Select(static one => $"{one.Count} events of {one.SizeBytes} bytes");
            fail(Law.MemoryBounded, $"watchers hold {string.Join(", ", held)}, with {limits}");
        }

        void Compare(string what, long counted, long present)
        {
            if (counted != present)
            {
                fail(Law.Reported, $"the store counts {counted} {what}, but has {present}");
            }
        }
    }
}
