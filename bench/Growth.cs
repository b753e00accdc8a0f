using Vigil.Core;

namespace Vigil.Bench;

/// <summary>Compares jobs of size n and 10 n. A ratio near 10 is linear, and a ratio near 100 is quadratic.</summary>
internal static class Growth
{
    public static void Run()
    {
        Measure.Title("Growth: the time for size n, the time for size 10 n, and their ratio");
        Row("n = 250 prefix watchers, 10 n puts behind", 250, n => CatchUp(n, keysEach: 10));
        Row("n = 10 prefix watchers, 2,000 n puts behind", 10, n => CatchUp(n, keysEach: 2000));
        Row("n = 250 prefix watchers, one delete of 10 n keys behind", 250, CatchUpWithDelete);
        Row("a queue of n = 2,000: put, read the first key, delete", 2000, n => Queue(new WatchableStore(), n));
        Row("n = 2,000 times: put a new key, delete its prefix", 2000, n => DeletePrefix(new WatchableStore(), n));
    }

    /// <remarks>
    /// The time for size n is the mean of ten jobs on separate stores. A single small job would fit in the CPU cache
    /// and end before the first garbage collection, so even linear work would seem to grow faster.
    /// </remarks>
    private static void Row(string what, int size, Func<int, Action> prepare)
    {
        const int Factor = 10;
        Measure.Ratio(what, PrepareSmallJobs, () => prepare(Factor * size), baselineJobs: Factor);

        Action PrepareSmallJobs()
        {
            var jobs = Enumerable.Repeat(size, Factor).Select(prepare).ToList();
            return () => jobs.ForEach(static job => job());
        }
    }

    private static Action CatchUp(int watchers, int keysEach)
    {
        var store = WithPrefixes(watchers, keysEach);
        return () => ReadPrefixes(store, watchers, keysEach, from: 1);
    }

    private static Action CatchUpWithDelete(int watchers)
    {
        var store = WithPrefixes(watchers, keysEach: 10);
        var deletion = store.DeleteRange(new DeleteRangeOp(KeyRange.All)).Value;
        return () => ReadPrefixes(store, watchers, eventsEach: 10, deletion.Revision);
    }

    private static WatchableStore WithPrefixes(int prefixes, int keysEach)
    {
        var store = new WatchableStore();
        for (var i = 0; i < prefixes * keysEach; i++)
        {
            Stores.Put(store, $"{i % prefixes}/{i}", 1);
        }

        return store;
    }

    private static void ReadPrefixes(WatchableStore store, int prefixes, int eventsEach, long from)
    {
        for (var prefix = 0; prefix < prefixes; prefix++)
        {
            using var stream = Stores.Watch(store, KeyRange.Prefix($"{prefix}/"), from);
            Stores.Read(stream, eventsEach);
        }
    }

    private static Action Queue(WatchableStore store, int items) => () =>
    {
        for (var i = 0; i < items; i++)
        {
            Stores.Put(store, Stores.Key(i), 1);
            var first = store.Range(new RangeOp(KeyRange.Prefix("key/")) { Limit = 1 }).Value.Kvs[0];
            store.DeleteRange(new DeleteRangeOp(KeyRange.Exact(first.Key)));
        }
    };

    private static Action DeletePrefix(WatchableStore store, int items) => () =>
    {
        for (var i = 0; i < items; i++)
        {
            Stores.Put(store, Stores.Key(i), 1);
            store.DeleteRange(new DeleteRangeOp(KeyRange.Prefix("key/")));
        }
    };
}
