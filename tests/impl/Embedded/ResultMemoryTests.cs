using Microsoft.Extensions.Time.Testing;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Embedded.Hosting;
using Vigil.Replica;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>An embedded store accepts each result that fits in the heap, whatever other consumers hold.</summary>
public sealed class ResultMemoryTests : IDisposable
{
    private const int HeapBytes = 16 << 20;
    private const int Keys = 500;

    private static readonly KeyRange All = KeyRange.Prefix("k/");
    private static readonly StoreWatchOptions ListAndWatch = StoreWatchOptions.For(All) with { SnapshotFirst = true };

    private readonly FakeTimeProvider _time = new();
    private readonly ModeledHost _host = new();
    private readonly HeapBudget _budget;
    private readonly StoreEngine _engine;
    private readonly VigilStore _store;

    public ResultMemoryTests()
    {
        _budget = new HeapBudget(new MemoryPlan(HeapBytes), _host);
        _engine = StoreEngine.CreateInMemory(new(), RealEnvironment.Instance with { Time = _time, Heap = _budget });
        _store = new VigilStore(_engine);
        _engine.Store.GrantLease(1, seconds: 1000);
        for (var i = 0; i < Keys; i++)
        {
            _engine.Store.Put(new PutOp($"k/{i:d3}".PadRight(9000), new byte[500]) { Lease = 1 });
        }

        _engine.Member.Budget.Report();
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task What_exceeds_the_free_heap_is_rejected_and_can_be_scanned()
    {
        Func<Task>[] calls =
        [
            () => _store.GetAsync(All),
            () => _store.TxnAsync(new TxnOp([], [new RangeOp(All)], [])),
            () => _store.GetLeaseAsync(1),
            () => _store.WatchAsync(ListAndWatch).FirstAsync().AsTask(),
        ];
        await Task.WhenAll(calls.Select(static call => call()));

        FillHeap();
        foreach (var call in calls)
        {
            var rejection = await Assert.ThrowsAsync<StoreException>(call);
            Assert.Equal(StoreError.NoSpace, rejection.Error);
            Assert.Contains("too little memory", rejection.Message, StringComparison.Ordinal);
        }

        Assert.Equal(Keys, await _store.ScanAsync(All).CountAsync());
        Assert.Equal(0, _budget.ResultBytes);
    }

    [Fact]
    public async Task A_write_whose_result_does_not_fit_is_reported_as_applied()
    {
        FillHeap();
        var delete = new DeleteRangeOp(All) { PrevKv = true };
        var lost = await Assert.ThrowsAsync<InsufficientMemoryException>(() => _store.DeleteAsync(delete));

        Assert.Contains($"was applied at revision {Keys + 2}", lost.Message, StringComparison.Ordinal);
        Assert.Empty((await _store.GetAsync(All)).Kvs);
        Assert.Equal(Keys, await _store.ScanAsync(new RangeOp(All) { Revision = Keys + 1 }).CountAsync());
    }

    [Fact]
    public async Task A_revision_that_does_not_fit_fails_only_its_watch()
    {
        await _store.DeleteAsync(All);
        var deletions = StoreWatchOptions.For(All) with { StartRevision = Keys + 2 };
        Assert.Equal(Keys, (await _store.WatchAsync(deletions).FirstAsync()).Events.Count);

        FillHeap();
        var failure = await Assert.ThrowsAsync<StoreException>(
            () => _store.WatchAsync(deletions).FirstAsync().AsTask());

        Assert.Contains($"the events of revision {Keys + 2}", failure.Message, StringComparison.Ordinal);
        Assert.Empty((await _store.WatchAsync(deletions with { Resync = true }).FirstAsync()).Snapshot!.Kvs);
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
    public async Task Slow_consumers_make_the_next_one_wait_and_no_call_fail(string kind)
    {
        List<IAsyncEnumerator<object>> busy = [];
        var waiting = await MoveUntilWaitingAsync();
        Assert.InRange(busy.Count * 9000, HeapBytes / 10, HeapBytes / 8);

        await busy[0].DisposeAsync();
        await busy[1].DisposeAsync();
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.True(await waiting.WaitAsync(Hang.Timeout));

        waiting = await MoveUntilWaitingAsync();
        _time.Advance(TimeSpan.FromHours(1));
        await _store.PutAsync("small", new byte[4000]);
        Assert.Single(await _store.ScanAsync("small").ToListAsync());
        Assert.Equal(Keys, (await _store.GetAsync(All)).Kvs.Count);
        Assert.False(waiting.IsCompleted);

        await _store.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiting);
        await Task.WhenAll(busy.Select(static one => one.DisposeAsync().AsTask()));
        Assert.Equal(0, _budget.ResultBytes);

        async Task<Task<bool>> MoveUntilWaitingAsync()
        {
            Task<bool> moving;
            while ((moving = MoveNew()).IsCompleted)
            {
                Assert.True(await moving);
            }

            return moving;
        }

        Task<bool> MoveNew()
        {
            var first = KeyRange.Prefix("k/000");
            IAsyncEnumerable<object> results = kind switch
            {
                "events" => _store.WatchAsync(StoreWatchOptions.For(All) with { StartRevision = Keys + 1 }),
                "snapshots" => _store.WatchAsync(ListAndWatch with { Range = first }),
                _ => _store.ScanAsync(first),
            };
            busy.Add(results.GetAsyncEnumerator());
            return busy[^1].MoveNextAsync().AsTask();
        }
    }

    [Fact]
    public async Task A_held_snapshot_delays_no_scan()
    {
        await using var watch = _store.WatchAsync(ListAndWatch).GetAsyncEnumerator();
        await watch.MoveNextAsync();

        Assert.InRange(_budget.ResultBytes, HeapBytes / 4, HeapBytes / 2);
        Assert.Equal(Keys, await _store.ScanAsync(All).CountAsync().AsTask().WaitAsync(Hang.Timeout));
    }

    /// <summary>Leaves too little memory for a result with all keys.</summary>
    private void FillHeap()
    {
        _host.Collect(liveBytes: HeapBytes - (2 << 20));
        _engine.Member.Budget.Report();
        _host.Collect(liveBytes: HeapBytes - (2 << 20));
    }
}
