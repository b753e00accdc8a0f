using Microsoft.Extensions.Time.Testing;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Embedded.Hosting;
using Vigil.Replica;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>An embedded store admits requests and results as a server does, and counts what consumers hold.</summary>
public sealed class ResultMemoryTests : IDisposable
{
    private const int HeapBytes = 12 << 20;
    private const int Keys = 500;

    private static readonly KeyRange All = KeyRange.Prefix("k/");

    private readonly FakeTimeProvider _time = new();
    private readonly StoreEngine _engine;
    private readonly VigilStore _store;

    public ResultMemoryTests()
    {
        _engine = StoreEngine.CreateInMemory(
            new(), RealEnvironment.Instance with { Time = _time, HeapBytes = HeapBytes, Heap = null });
        _store = new VigilStore(_engine);
        _engine.Store.GrantLease(1, seconds: 1000);
        for (var i = 0; i < Keys; i++)
        {
            _engine.Store.Put(new PutOp($"k/{i:d3}".PadRight(9000), new byte[500]) { Lease = 1 });
        }
    }

    private MemoryShare Held => _engine.Member.Memory.Held;

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task What_exceeds_a_third_of_the_heap_is_rejected_and_can_be_scanned()
    {
        var compare = new Compare(All, CompareTarget.Value, CompareResult.NotEqual);
        await _store.PutAsync("large", new byte[HeapBytes / 20]);
        Func<Task>[] calls =
        [
            () => _store.GetAsync(All),
            () => _store.TxnAsync(new TxnOp([], [new RangeOp(All)], [])),
            () => _store.TxnAsync(new TxnOp([compare], [new DeleteRangeOp(All)], [])),
            () => _store.PutAsync(new PutOp("large", default) { IgnoreValue = true }),
            () => _store.GetLeaseAsync(1),
            () => _store.WatchAsync(StoreWatchOptions.For(All) with { SnapshotFirst = true }).FirstAsync().AsTask(),
        ];
        foreach (var call in calls)
        {
            Assert.Equal(StoreError.NoSpace, (await Assert.ThrowsAsync<StoreException>(call)).Error);
        }

        Assert.True((await _store.TxnAsync(new TxnOp([compare], [], []))).Succeeded);
        Assert.Equal(Keys, await _store.ScanAsync(All).CountAsync());
        Assert.Equal((0, 0), (Held.UsedBytes, _engine.Member.Memory.UsedBytes));
    }

    [Fact]
    public async Task A_write_whose_result_does_not_fit_is_not_reported_as_rejected()
    {
        var delete = new DeleteRangeOp(All) { PrevKv = true };
        var lost = await Assert.ThrowsAsync<IOException>(() => _store.DeleteAsync(delete));

        Assert.Contains($"revision {Keys + 2} was written", lost.Message, StringComparison.Ordinal);
        Assert.Empty((await _store.GetAsync(All)).Kvs);
    }

    [Fact]
    public async Task A_scan_takes_smaller_pages_when_the_values_get_larger()
    {
        var value = Bytes.Wrap(new byte[100_000]);
        for (var i = 0; i < 150; i++)
        {
            _engine.Store.Put(new PutOp($"s/{i:d3}", i < 90 ? default : value));
        }

        Assert.Equal(150, await _store.ScanAsync(KeyRange.Prefix("s/")).CountAsync());
    }

    [Theory]
    [InlineData("events")]
    [InlineData("snapshots")]
    [InlineData("pages")]
    public async Task Busy_consumers_make_the_next_one_wait_until_they_advance_or_its_time_is_up(string kind)
    {
        List<IAsyncEnumerator<object>> busy = [];
        Task<bool> waiting;
        while ((waiting = MoveNew()).IsCompleted)
        {
            Assert.True(await waiting);
            Assert.InRange(busy.Count * 9000, 0, HeapBytes / 4);
        }

        Assert.InRange(busy.Count, 150, int.MaxValue);
        await busy[0].DisposeAsync();
        await busy[1].DisposeAsync();
        Assert.True(await waiting);

        while ((waiting = MoveNew()).IsCompleted)
        {
            Assert.True(await waiting);
        }

        _time.Advance(MemoryShare.MaxWait);
        Assert.Equal(StoreError.NoSpace, (await Assert.ThrowsAsync<StoreException>(() => waiting)).Error);

        waiting = MoveNew();
        await _store.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiting);
        await Task.WhenAll(busy.Select(static one => one.DisposeAsync().AsTask()));
        Assert.Equal(0, Held.UsedBytes);

        Task<bool> MoveNew()
        {
            var first = KeyRange.Prefix("k/000");
            IAsyncEnumerable<object> results = kind switch
            {
                "events" => _store.WatchAsync(StoreWatchOptions.For(All) with { StartRevision = Keys + 1 }),
                "snapshots" => _store.WatchAsync(StoreWatchOptions.For(first) with { SnapshotFirst = true }),
                _ => _store.ScanAsync(first),
            };
            busy.Add(results.GetAsyncEnumerator());
            return busy[^1].MoveNextAsync().AsTask();
        }
    }

    [Fact]
    public async Task Each_new_enumerator_makes_room_in_the_heap()
    {
        var heap = new CountingHeap();
        await using var store = new VigilStore(
            StoreEngine.CreateInMemory(new(), RealEnvironment.Instance with { Heap = heap }));
        await store.PutAsync("k/1", "value");
        var before = heap.Requests;

        await store.WatchAsync(StoreWatchOptions.For(All) with { StartRevision = 1 }).FirstAsync();
        await store.ScanAsync(All).FirstAsync();

        Assert.Equal(before + 2, heap.Requests);
    }

    [Fact]
    public async Task A_large_result_makes_room_in_the_heap_even_if_it_does_not_wait()
    {
        var (heap, value) = (new CountingHeap(), new byte[1 << 20]);
        await using var store = new VigilStore(
            StoreEngine.CreateInMemory(new(), RealEnvironment.Instance with { HeapBytes = 1 << 30, Heap = heap }));
        await store.PutAsync("k/1", value);
        var before = heap.RequestedBytes;

        await store.WatchAsync(StoreWatchOptions.For(All) with { StartRevision = 1 }).FirstAsync();

        Assert.InRange(heap.RequestedBytes - before, value.Length, 2 * value.Length);
    }

    [Fact]
    public async Task Hashes_and_backups_make_room_in_the_heap_while_they_read()
    {
        const int Megabytes = 8;
        var heap = new CountingHeap();
        var engine = StoreEngine.CreateInMemory(new(), RealEnvironment.Instance with { Heap = heap });
        await using var store = new VigilStore(engine);
        for (var i = 0; i < Megabytes; i++)
        {
            await store.PutAsync($"k/{i}", new byte[1 << 20]);
        }

        var before = heap.Requests;

        Assert.True(engine.Store.Hash().IsOk);
        Assert.Equal(Megabytes, engine.Store.OpenSnapshot().Value.Stream.Count());

        Assert.Equal(before + (2 * Megabytes), heap.Requests);
    }

    private sealed class CountingHeap : IHeap
    {
        public int Requests { get; private set; }

        public long RequestedBytes { get; private set; }

        public long UsedBytes => 0;

        public void Collect(bool isUrgent) => throw new NotSupportedException("The heap has no garbage.");

        public void KeepRoom(long bytes) => (Requests, RequestedBytes) = (Requests + 1, RequestedBytes + bytes);
    }
}
