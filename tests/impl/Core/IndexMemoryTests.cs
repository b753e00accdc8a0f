using Vigil.Core;
using Vigil.Tests.Impl.Storage.Disk;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>The memory that loading an index and reading a limited range allocate, including garbage.</summary>
public sealed class IndexMemoryTests
{
    private const int Versions = 30_000;

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    [InlineData(Versions / 3)]
    [InlineData(Versions)]
    public void Loading_allocates_little_more_than_the_index_holds(int keys)
    {
        var store = Fill(keys);
        var manifest = store.Checkpoint();

        var allocated = CountAllocatedBytes(() => store.Build(manifest));

        Assert.InRange(allocated, store.IndexBytes / 2, store.SizeBytes * 7 / 10);
    }

    [Fact]
    public void A_limited_read_in_any_order_allocates_nothing_for_the_other_keys()
    {
        var store = Fill(keys: Versions);
        var requests =
            from target in Enum.GetValues<SortTarget>()
            from order in Enum.GetValues<SortOrder>()
            from firstRevision in new[] { 0, Versions / 2 }
            select new RangeOp(KeyRange.All)
            {
                Limit = 10,
                SortTarget = target,
                SortOrder = order,
                MinModRevision = firstRevision,
            };

        Assert.All(requests, request => Assert.InRange(CountAllocatedBytes(() => store.Range(request)), 1, 100_000));
    }

    /// <remarks>Other tests would change the heap, so the measurements run in a process of their own.</remarks>
    [Fact]
    public void Reported_bytes_agree_with_the_heap() => DiskProcess.Run(
        "dotnet",
        [typeof(Measurements).Assembly.Location, typeof(Measurements).FullName!, nameof(Measurements.Run), "8"]);

    private static WatchableStore Fill(int keys)
    {
        var store = new WatchableStore();
        for (var i = 0; i < Versions; i++)
        {
            store.Put(new PutOp($"sensor/{i % keys:D8}", $"{i}"));
        }

        return store;
    }

    private static long CountAllocatedBytes(Action action)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        action();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    internal static class Measurements
    {
        /// <summary>The objects that the runtime allocates for itself meanwhile.</summary>
        private const int NoiseBytes = 150_000;

        public static void Run(string seeds)
        {
            foreach (var seed in Enumerable.Range(0, int.Parse(seeds, provider: null)))
            {
                Measure(new Random(seed), maxKeyBytes: 8 << seed);
            }
        }

        private static void Measure(Random random, int maxKeyBytes)
        {
            var (before, store) = (GC.GetTotalMemory(forceFullCollection: true), new WatchableStore());
            var keys = random.Next(2) == 0 ? 100 : Versions;
            for (var i = 0; i < Versions; i++)
            {
                var number = random.Next(keys);
                store.Put(new PutOp($"{number}/".PadRight(number % maxKeyBytes), new byte[random.Next(50)]));
            }

            var full = Check();
            store.DeleteRange(new DeleteRangeOp(KeyRange.All));
            var deleted = Check();
            Assert.InRange(HeldBytes(deleted) - HeldBytes(full), 0, full.TombstoneMemoryBytes + NoiseBytes);

            store.Compact(store.Put(new PutOp("last", "")).Value.Revision);
            while (store.Scrub(Versions))
            {
            }

            Assert.InRange(Check().IndexBytes, 1, NoiseBytes);

            StoreFootprint Check()
            {
                var heap = GC.GetTotalMemory(forceFullCollection: true) - before;
                var reported = store.Segments.Measure();
                Assert.InRange(HeldBytes(reported), heap - NoiseBytes, (heap * 1.03) + NoiseBytes);
                return reported;
            }
        }

        private static long HeldBytes(StoreFootprint store) => store.IndexBytes + store.SegmentMemoryBytes;
    }
}
