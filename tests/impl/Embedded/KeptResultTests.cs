using System.Runtime.InteropServices;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>No key or value that the public API returns keeps an array of more than twice its size alive.</summary>
public sealed class KeptResultTests : IDisposable
{
    private const int ChecksumBytes = 4;

    private static readonly int[] ValueLengths = [0, 1, 10, 300, 5000, 20_000, 70_000];

    private static readonly TxnOp Reads = new(
        [], [new RangeOp(KeyRange.All), new RangeOp(KeyRange.All) { SortTarget = SortTarget.Value, Limit = 5 }], []);

    private static readonly DeleteRangeOp DeleteAll = new(KeyRange.All) { PrevKv = true };

    private readonly TemporaryFolder _folder = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_embedded_store_returns_copies(bool isDurable)
    {
        await using var store = isDurable ? await VigilStore.OpenAsync(_folder.Path) : VigilStore.CreateInMemory();
        var lease = await store.GrantLeaseAsync(TimeSpan.FromHours(1));
        var all = StoreWatchOptions.For(KeyRange.All) with { PrevKv = true };
        await using var live = store.WatchAsync(all with { SnapshotFirst = true }).GetAsyncEnumerator();
        await live.MoveNextAsync();
        var unread = store.WatchAsync("key/10");
        foreach (var put in Puts(lease.Id))
        {
            Check(await store.PutAsync(put));
        }

        Check(await store.GetAsync("key/10"));
        Check(await store.GetAsync(new RangeOp(KeyRange.All) { KeysOnly = true }));
        Check(await store.TxnAsync(Reads));
        Check((await store.WatchAsync(all with { SnapshotFirst = true }).FirstAsync()).Snapshot!);
        Assert.All(await store.ScanAsync(KeyRange.All).ToListAsync(), Check);
        Assert.All((await store.GetLeaseAsync(lease.Id))!.Keys, Check);
        Check(await store.DeleteAsync(DeleteAll));
        Assert.All(await store.GetHistoryAsync("key/10").ToListAsync(), Check);
        Assert.All((await store.WatchAsync(all with { StartRevision = 1 }).FirstAsync()).Events, Check);
        Check(await unread.FirstAsync());
        do
        {
            await live.MoveNextAsync();
            Assert.All(live.Current.Events, Check);
        }
        while (live.Current.Revision < store.CurrentRevision);
    }

    [Fact]
    public void The_core_returns_copies()
    {
        var store = new WatchableStore();
        store.GrantLease(1, seconds: 60);
        using var stream = store.OpenStream();
        stream.Create(new WatchOptions { Range = KeyRange.All, PrevKv = true });
        Assert.All(Puts(lease: 1), put => Check(store.Put(put).Value));

        Check(store.Range(new RangeOp(KeyRange.All)).Value);
        Check(store.Txn(Reads).Value);
        Assert.All(store.FindLease(1)!.Keys, Check);
        Check(store.DeleteRange(DeleteAll).Value);
        Assert.All(store.ReadSnapshot().Value.Events, Check);
        stream.Create(new WatchOptions { Range = KeyRange.All, StartRevision = 1, PrevKv = true });
        var events = new List<Event>();
        while (stream.TryRead(out var response))
        {
            events.AddRange(response.Events.Span);
        }

        Assert.Equal(2 * 3 * ValueLengths.Length, events.Count);
        Assert.All(events, Check);
    }

    public void Dispose() => _folder.Dispose();

    /// <summary>Puts each key twice, so that there are previous pairs.</summary>
    private static IEnumerable<PutOp> Puts(long lease) => ValueLengths.Concat(ValueLengths)
        .Select(length => new PutOp($"key/{length}", new byte[length]) { Lease = lease, PrevKv = true });

    private static void Check(OpResult result)
    {
        Assert.All((result as TxnResult)?.Responses ?? [], Check);
        Assert.All((result as RangeResult)?.Kvs ?? (result as DeleteRangeResult)?.PrevKvs ?? [], Check);
        Check((result as PutResult)?.PrevKv);
    }

    private static void Check(Event change)
    {
        Check(change.Kv);
        Check(change.PrevKv);
    }

    private static void Check(KeyValue? pair)
    {
        Check(pair?.Key ?? Bytes.Empty);
        Check(pair?.Value ?? Bytes.Empty);
    }

    private static void Check(Bytes bytes)
    {
        Assert.True(MemoryMarshal.TryGetArray(bytes.Memory, out var segment));
        Assert.InRange(segment.Array!.Length, 0, (2 * bytes.Length) + ChecksumBytes);
    }
}
