using System.Text.Json;
using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Tests.Impl.Client;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Embedded.Contract;

/// <summary>What a program can expect of a <see cref="VigilStore"/>, wherever the data is.</summary>
public abstract class StoreContract : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    protected VigilStore Store { get; private set; } = null!;

    public async Task InitializeAsync() => Store = await OpenAsync();

    public virtual Task DisposeAsync() => Store.DisposeAsync().AsTask();

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task Each_enumeration_of_a_watch_delivers_the_writes_since_the_call()
    {
        await Store.PutAsync("config/color", "old");
        var changes = Store.WatchAsync(KeyRange.Prefix("config/"));

        await Store.PutAsync("config/color", "grün");
        await Store.CompareAndSwapAsync("config/color", "grün", "blue");

        Assert.Equal("Put grün, Put blue", await DescribeAsync(changes.Take(2)));
        Assert.Equal("Put grün, Put blue", await DescribeAsync(changes.Take(2)));
        Assert.Equal(4, Store.CurrentRevision);
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_watch_of_the_same_range_continues_from_the_position_of_a_response()
    {
        var cursors = new MemoryCursorStore();
        var options = StoreWatchOptions.For(KeyRange.Prefix("eu/")) with { CursorStore = cursors, CursorName = "view" };
        await Store.PutAsync("eu/1", "1");
        await Store.PutAsync("us/1", "1");
        var snapshot = await Store.WatchAsync(options with { SnapshotFirst = true }).FirstAsync();
        await cursors.SaveAsync("view", snapshot.Position, default);
        foreach (var key in (string[])["eu/2", "eu/3"])
        {
            await Store.PutAsync(key, "1");
            var response = await Store.WatchAsync(options).FirstAsync();
            Assert.Equal(key, $"{Assert.Single(response.Events).Kv.Key}");
            await cursors.SaveAsync("view", response.Position, default);
        }

        var wider = options with { Range = KeyRange.All };
        await Assert.ThrowsAsync<InvalidOperationException>(async () => await Store.WatchAsync(wider).FirstAsync());
        Assert.Equal(4, (await Store.WatchAsync(wider with { SnapshotFirst = true }).FirstAsync()).Snapshot?.Count);
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_start_position_has_the_checks_of_a_saved_position()
    {
        var plain = StoreWatchOptions.For(KeyRange.Prefix("eu/"));
        var listing = plain with { SnapshotFirst = true, Resync = true };
        await using var other = VigilStore.CreateInMemory();
        await other.PutAsync("eu/0", "0");
        await Store.PutAsync("eu/1", "1");
        var foreign = (await other.WatchAsync(listing).FirstAsync()).Position;
        var own = WatchPosition.Parse($"{(await Store.WatchAsync(listing).FirstAsync()).Position}");
        await Store.PutAsync("eu/2", "2");

        Assert.Equal("eu/2", $"{Assert.Single((await FirstAsync(plain, own)).Events).Kv.Key}");
        Assert.Equal("eu/2", $"{Assert.Single((await FirstAsync(listing, own)).Events).Kv.Key}");
        foreach (var lost in (WatchPosition[])[foreign, new(nextRevision: 100)])
        {
            await Assert.ThrowsAsync<StoreResetException>(() => FirstAsync(plain, lost));
            Assert.Equal(2, (await FirstAsync(listing, lost)).Snapshot?.Count);
        }

        await Assert.ThrowsAsync<InvalidOperationException>(() => FirstAsync(plain with { Range = "eu/2" }, own));
        Assert.Equal(1, (await FirstAsync(listing with { Range = "eu/2" }, own)).Snapshot?.Count);
        Assert.Equal(2, (await FirstAsync(listing, new(nextRevision: 0))).Snapshot?.Count);

        var cursors = new MemoryCursorStore();
        await cursors.SaveAsync("view", own, default);
        Assert.Single((await FirstAsync(plain with { CursorStore = cursors, CursorName = "view" }, foreign)).Events);

        async Task<StoreWatchResponse> FirstAsync(StoreWatchOptions options, WatchPosition start) =>
            await Store.WatchAsync(options with { StartPosition = start }).FirstAsync();
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_cache_reports_each_change_before_a_wait_returns_and_fails_with_its_store()
    {
        List<string> seen = [];
        await Store.PutAsync("eu/1", "a");
        await using var cache = await RangeCache.OpenAsync(Store, KeyRange.Prefix("eu/"), async (_, changes, _) =>
        {
            await Task.Yield();
            seen.AddRange(changes.Select(static one => $"{one.Type} over {one.PrevKv?.Value.ToStringUtf8()}"));
        });
        Assert.Equal(["Put over "], seen);

        await Store.PutAsync("eu/1", "b");
        await Store.DeleteAsync("eu/1");
        var outside = await Store.PutAsync("us/1", "c");

        Assert.Equal(0, (await cache.WaitForAsync(outside.Revision, default)).Count);
        Assert.Equal(["Put over ", "Put over a", "Delete over b"], seen);
        await Assert.ThrowsAsync<FormatException>(
            () => RangeCache.OpenAsync(Store, "eu/1", static (_, _, _) => throw new FormatException()));

        await Store.DisposeAsync();
        var ended = await Assert.ThrowsAsync<InvalidOperationException>(() => cache.WaitForAsync(100, default));
        Assert.IsType<ObjectDisposedException>(ended.InnerException);
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task Generated_requests_have_the_results_and_events_of_the_core()
    {
        var core = new WatchableStore();
        var requests = new RandomRequests(seed: 1);
        var watch = Store.WatchAsync(StoreWatchOptions.For(KeyRange.All) with { PrevKv = true });
        for (var i = 0; i < 150; i++)
        {
            var request = requests.Next(core.CurrentRevision);
            var result = core.Txn(request as TxnOp ?? new TxnOp([], [request], []));
            if (result.IsOk)
            {
                AssertSame(request is TxnOp ? result.Value : result.Value.Responses[0], await SendAsync(request));
            }
            else
            {
                await AssertRejectedAsync(result.Error, () => SendAsync(request));
            }
        }

        using var stream = core.OpenStream();
        stream.Create(new WatchOptions { Range = KeyRange.All, StartRevision = 1, PrevKv = true });
        stream.RequestProgress();
        var events = await stream.ReadAllAsync(default).TakeWhile(one => one.Kind != WatchResponseKind.Progress)
            .SelectMany(response => response.Events.ToArray()).ToListAsync();
        Assert.InRange(events.Count, 40, int.MaxValue);
        AssertSame(events, await watch.SelectMany(response => response.Events).Take(events.Count).ToListAsync());
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_swap_compares_a_value_a_revision_or_absence()
    {
        byte[] binary = [0xff, 0];
        Assert.True(await Store.CompareAndSwapAsync("k", null, binary));
        Assert.False(await Store.CompareAndSwapAsync("k", null, "x"));
        var pair = (await Store.GetAsync("k")).Kvs[0];
        Assert.True(await Store.CompareAndSwapAsync(pair.Key, pair.Value, "new"));
        Assert.False(await Store.CompareAndSwapAsync(pair.Key, binary, "x"));
        Assert.False(await Store.CompareAndSwapAsync(pair.Key, pair.ModRevision, "x"));
        Assert.Equal("new", await Store.GetStringAsync("k"));
        Assert.Null(await Store.GetStringAsync("missing"));
    }

    [Theory(Timeout = Hang.Milliseconds)]
    [InlineData(SortOrder.None)]
    [InlineData(SortOrder.Descend)]
    public async Task A_scan_returns_the_pairs_of_one_read(SortOrder order)
    {
        byte[] alphabet = [0, 1, 0x80, 0xff];
        byte[][] suffixes = [[], .. alphabet.SelectMany(next => new byte[][] { [next], [next, 0], [next, 0, 0] })];
        foreach (var first in alphabet)
        {
            await Store.TxnAsync(new([], [.. suffixes.Select(end => new PutOp(Bytes.Wrap([first, .. end]), end))], []));
        }

        var all = new RangeOp(KeyRange.All) { SortOrder = order };
        RangeOp[] requests =
        [
            all with { Limit = 21, KeysOnly = true }, all with { Revision = 3 }, all with { Range = "missing" },
            all with { MinModRevision = 3, MaxCreateRevision = 4, Limit = 20 }, all with { Range = "\0" },
            all with { MaxModRevision = 4, MinCreateRevision = 3 }, all with { Range = KeyRange.Prefix("\u0001") },
        ];
        foreach (var request in requests)
        {
            AssertSame((await Store.GetAsync(request)).Kvs, await Store.ScanAsync(request).ToListAsync());
        }

        var expected = new Queue<KeyValue>((await Store.GetAsync(all)).Kvs);
        await using var scan = Store.ScanAsync(all).GetAsyncEnumerator();
        await scan.MoveNextAsync();
        await Store.DeleteAsync(KeyRange.All);
        do
        {
            AssertSame(expected.Dequeue(), scan.Current);
        }
        while (await scan.MoveNextAsync());

        Assert.Empty(expected);
        await AssertRejectedAsync(StoreError.Compacted, async () =>
        {
            await foreach (var _ in Store.ScanAsync(all with { Revision = 5 }).Where((_, index) => index == 0))
            {
                await Store.CompactAsync(6);
            }
        });
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_history_has_the_retained_changes_of_a_key_and_ends()
    {
        Assert.Equal("", await HistoryAsync());
        await Store.PutAsync("k", "1");
        await Store.DeleteAsync("k");
        await Store.PutAsync("k", "2");
        var between = await Store.PutAsync("other", "");
        Assert.Equal("Put 1, Delete, Put 2", await HistoryAsync());

        var deleted = await Store.DeleteAsync("k");
        await Task.WhenAll(Enumerable.Range(0, 128).Select(_ => Store.PutAsync("other", "")));
        Assert.Equal("Put 1, Delete, Put 2, Delete", await HistoryAsync());

        await Store.CompactAsync(between.Revision);
        Assert.Equal("Put 2, Delete", await HistoryAsync());
        await Store.CompactAsync(deleted.Revision);
        Assert.Equal("", await HistoryAsync());
        await Store.CompactAsync((await Store.PutAsync("k", "3")).Revision);
        Assert.Equal("Put 3", await HistoryAsync());

        Task<string> HistoryAsync() => DescribeAsync(Store.GetHistoryAsync("k"));
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_lease_keeps_its_keys_until_it_is_revoked()
    {
        var lease = await Store.GrantLeaseAsync(Hour);
        var deletes = Store.WatchAsync(StoreWatchOptions.For(KeyRange.All) with { NoPut = true });
        await Store.PutAsync(new PutOp("b", "1") { Lease = lease.Id });
        await Store.PutAsync(new PutOp("a", "1") { Lease = lease.Id });
        await Store.CompareAndSwapAsync("a", "1", "2");

        Assert.Equal((3600, 3600), (lease.Seconds, lease.RemainingSeconds));
        Assert.Equal<Bytes>(["a", "b"], (await Store.GetLeaseAsync(lease.Id))!.Keys);
        Assert.Equal([lease.Id], await Store.ListLeasesAsync());
        Assert.Equal(Hour, await Store.KeepLeaseAliveOnceAsync(lease.Id));
        Assert.Equal(Hour, await Store.KeepLeaseAliveAsync(lease.Id).FirstAsync());

        Assert.Equal(new LeaseRevokeResult(Revision: 5, Deleted: 2), await Store.RevokeLeaseAsync(lease.Id));
        Assert.Equal([new(5, 0), new(5, 1)], (await deletes.FirstAsync()).Events.Select(change => change.Revision));
        Assert.Null(await Store.GetLeaseAsync(lease.Id));
        Assert.Equal(TimeSpan.Zero, await Store.KeepLeaseAliveAsync(lease.Id).SingleAsync());
        await AssertRejectedAsync(StoreError.LeaseNotFound, () => Store.RevokeLeaseAsync(lease.Id));
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_watch_that_needs_compacted_history_fails_or_resynchronizes()
    {
        var options = StoreWatchOptions.For("k");
        var (strict, recovering) = (Store.WatchAsync("k"), Store.WatchAsync(options with { Resync = true }));
        await Store.PutAsync("k", "1");
        await Store.CompactAsync((await Store.PutAsync("k", "2")).Revision);

        var failure = await Assert.ThrowsAsync<WatchCompactedException>(() => strict.FirstAsync().AsTask());
        Assert.Equal((3, 3), (failure.CompactRevision, Store.CompactRevision));
        var contents = await Store.GetAsync("k");
        AssertSame(contents, (await recovering.FirstAsync()).Snapshot);
        AssertSame(contents, (await Store.WatchAsync(options with { SnapshotFirst = true }).FirstAsync()).Snapshot);
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_mistake_is_rejected_and_changes_nothing()
    {
        var (put, read) = (new PutOp("k", "v"), new RangeOp("k"));
        await AssertRejectedAsync(StoreError.LeaseNotFound, () => Store.PutAsync(put with { Lease = 1 }));
        await AssertRejectedAsync(StoreError.ValueProvided, () => Store.PutAsync(put with { IgnoreValue = true }));
        await AssertRejectedAsync(StoreError.DuplicateKey, () => Store.TxnAsync(new([], [put, put], [])));
        await AssertRejectedAsync(StoreError.FutureRevision, () => Store.CompactAsync(9));
        await AssertRejectedAsync(StoreError.LeaseTtlTooLarge, () => Store.GrantLeaseAsync(TimeSpan.MaxValue));
        await AssertRejectedAsync(
            StoreError.TooManyOps, () => Store.TxnAsync(new([], [.. Enumerable.Repeat(read, 129)], [])));
        await AssertRejectedAsync(
            StoreError.InvalidSortOption, () => Store.GetAsync(read with { SortTarget = (SortTarget)9 }));
        Assert.Throws<ArgumentException>(() => Store.WatchAsync(new KeyRange("b", "a")));
        Assert.Throws<ArgumentException>(() => Store.ScanAsync(read with { SortTarget = SortTarget.Mod }));
        foreach (var target in Enum.GetValues<CompareTarget>().Append((CompareTarget)9))
        {
            var nested = new TxnOp([new("k", target, CompareResult.Less) { Number = 1, Value = "1" }], [], []);
            await Assert.ThrowsAsync<ArgumentException>(() => Store.TxnAsync(new([], [put], [nested])));
        }

        Assert.Equal(1, (await Store.GetAsync("k")).Revision);
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task Cancellation_and_disposal_end_what_is_waiting()
    {
        using var stop = new CancellationTokenSource();
        var lease = await Store.GrantLeaseAsync(Hour);
        var canceled = Store.WatchAsync("k", stop.Token).CountAsync().AsTask();
        var watching = Store.WatchAsync("k").CountAsync().AsTask();
        var renewing = Store.KeepLeaseAliveAsync(lease.Id).CountAsync().AsTask();
        await Store.PutAsync("k", "v");

        await stop.CancelAsync();
        foreach (var call in new Task[] { canceled, Store.GetAsync("k", stop.Token) })
        {
            var failure = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
            Assert.Equal(stop.Token, failure.CancellationToken);
        }

        await Store.DisposeAsync();
        foreach (var call in new Task[] { watching, renewing, Store.PutAsync("k", "v") })
        {
            await Assert.ThrowsAsync<ObjectDisposedException>(() => call);
        }
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task Calls_do_not_resume_on_the_callers_context() =>
        Assert.Equal(0, await Task.Run(() => Blocked.Run(() =>
        {
            var changes = Store.WatchAsync("k");
            Assert.True(Blocked.Get(Store.CompareAndSwapAsync("k", null, "v")));
            Assert.Equal("v", Blocked.Get(Store.GetStringAsync("k")));
            IAsyncEnumerable<object>[] streams = [changes, Store.ScanAsync("k"), Store.GetHistoryAsync("k")];
            foreach (var items in streams.Select(stream => stream.GetAsyncEnumerator()))
            {
                Assert.True(Blocked.Get(items.MoveNextAsync().AsTask()));
                Blocked.Wait(items.DisposeAsync().AsTask());
            }
        })));

    /// <summary>Opens an empty store.</summary>
    protected abstract Task<VigilStore> OpenAsync();

    protected static async Task<string> DescribeAsync(IAsyncEnumerable<Event> changes) =>
        string.Join(", ", await changes.Select(change => $"{change.Type} {change.Kv.Value}".Trim()).ToListAsync());

    private static void AssertSame<T>(T expected, T actual) =>
        Assert.Equal(JsonSerializer.Serialize(expected), JsonSerializer.Serialize(actual));

    private static async Task AssertRejectedAsync(StoreError expected, Func<Task> call) =>
        Assert.Equal(expected, (await Assert.ThrowsAsync<StoreException>(call)).Error);

    private async Task<OpResult> SendAsync(Op request) => request switch
    {
        PutOp put => await Store.PutAsync(put),
        DeleteRangeOp delete => await Store.DeleteAsync(delete),
        RangeOp read => await Store.GetAsync(read),
        _ => await Store.TxnAsync((TxnOp)request),
    };
}
