using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>The rows of leases behave like a sorted dictionary, and hold little spare memory.</summary>
public sealed class LeaseTableTests
{
    private const int RowBytes = 24;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(7)]
    public void Agrees_with_a_sorted_dictionary(int pageBits)
    {
        var random = new Random(pageBits);
        var table = new LeaseTable<Lease>(new StoreScale { PageBits = pageBits });
        var model = new SortedDictionary<long, Lease>();
        for (var round = 0; round < 40; round++)
        {
            var removalShare = random.NextDouble();
            for (var step = 0; step < 500; step++)
            {
                var row = new Lease(random.Next(-500, 500), Seconds: random.Next(4), Grant: step);
                Lease? before = model.TryGetValue(row.Id, out var found) ? found : null;
                Assert.Equal(before, table.Find(row.Id));
                model.Remove(row.Id);
                var isRemoval = random.NextDouble() < removalShare;
                Assert.Equal(before, isRemoval ? table.Remove(row.Id) : table.Set(model[row.Id] = row));
            }

            var seconds = random.Next(8);
            table.RemoveAll(row => row.Seconds == seconds);
            model.Values.Where(row => row.Seconds == seconds).ToList().ForEach(row => model.Remove(row.Id));
            Assert.Equal(model.Values, table.ToList());
            Assert.Equal(model.Count, table.Count);
            Assert.Equal(model.Values.Cast<Lease?>().FirstOrDefault(), table.Min);
        }

        table.RemoveAll(_ => true);
        Assert.Equal(0, table.MemoryBytes);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    [InlineData(0x61C8864680B583EB)]
    public void Holds_little_spare_memory_in_any_order_and_after_removals(long step)
    {
        var table = new LeaseTable<Lease>(StoreScale.Default);
        List<long> ids = [.. Enumerable.Range(1, 20_000).Select(i => unchecked(i * step))];
        ids.ForEach(id => table.Set(new Lease(id, 0, 0)));
        Assert.InRange(table.MemoryBytes, RowBytes * table.Count, 1.15 * RowBytes * table.Count);

        ids.Where((_, i) => i % 10 > 0).ToList().ForEach(id => table.Remove(id));
        Assert.InRange(table.MemoryBytes, RowBytes * table.Count, 2 * RowBytes * table.Count);
    }
}
