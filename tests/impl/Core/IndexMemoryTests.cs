using Vigil.Core;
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
}
