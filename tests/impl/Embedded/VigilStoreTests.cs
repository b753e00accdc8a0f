using System.Globalization;
using Microsoft.Extensions.Time.Testing;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>The embedded store with real threads, in memory and on a real disk.</summary>
public sealed class VigilStoreTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly FakeTimeProvider _time = new();

    public static TheoryData<bool> Durability => [false, true];

    [Fact]
    public async Task Both_forms_of_compare_and_swap_keep_the_lease()
    {
        await using var store = await OpenAsync(isDurable: false);
        var lease = await store.GrantLeaseAsync(TimeSpan.FromHours(1));
        var put = await store.PutAsync(new PutOp("key", "first") { Lease = lease.Id });

        Assert.True(await store.CompareAndSwapAsync("key", put.Revision, "second"));
        Assert.True(await store.CompareAndSwapAsync("key", "second", "third"));

        Assert.Single((await store.GetLeaseAsync(lease.Id))!.Keys);
    }

    [Theory]
    [MemberData(nameof(Durability))]
    public async Task Concurrent_increments_are_applied_and_delivered_once(bool isDurable)
    {
        const int Increments = 100;
        await using var store = await OpenAsync(isDurable);
        await store.PutAsync("count", "0");
        var delivered = store.WatchAsync("count", _timeout.Token).Take(Increments).ToListAsync();

        await Parallel.ForAsync(0, Increments, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (_, token) =>
        {
            string? count;
            do
            {
                count = await store.GetStringAsync("count", token);
            }
            while (!await store.CompareAndSwapAsync("count", count, $"{Parse(count) + 1}", token));
        });

        Assert.Equal(Enumerable.Range(1, Increments), (await delivered).Select(change => Parse($"{change.Kv.Value}")));

        static int Parse(string? text) => int.Parse(text!, CultureInfo.InvariantCulture);
    }

    [Theory]
    [MemberData(nameof(Durability))]
    public async Task A_lease_expires_on_the_given_clock(bool isDurable)
    {
        await using var store = await OpenAsync(isDurable);
        var lease = await store.GrantLeaseAsync(TimeSpan.FromHours(1));
        await store.PutAsync(new PutOp("a", "1") { Lease = lease.Id });
        var changes = store.WatchAsync("a", _timeout.Token);

        _time.Advance(TimeSpan.FromMinutes(59));
        Assert.Equal(60, (await store.GetLeaseAsync(lease.Id))?.RemainingSeconds);
        _time.Advance(TimeSpan.FromMinutes(2));

        Assert.Equal(EventType.Delete, (await changes.FirstAsync()).Type);
        var late = new PutOp("a", "2") { Lease = lease.Id };
        var rejected = await Assert.ThrowsAsync<StoreException>(() => store.PutAsync(late));
        Assert.Equal(StoreError.LeaseNotFound, rejected.Error);
    }

    [Fact]
    public async Task A_store_in_memory_has_compacted_when_the_clock_has_advanced()
    {
        await using var store = VigilStore.CreateInMemory(new() { TimeProvider = _time, RetainRevisions = 1 });
        var changes = store.WatchAsync("a", _timeout.Token);
        await Task.WhenAll(store.PutAsync("a", "1"), store.PutAsync("a", "2"), store.PutAsync("a", "3"));

        _time.Advance(TimeSpan.FromMinutes(5));

        var compacted = await Assert.ThrowsAsync<WatchCompactedException>(() => changes.FirstAsync().AsTask());
        Assert.Equal(3, compacted.CompactRevision);
    }

    [Theory]
    [MemberData(nameof(Durability))]
    public async Task A_burst_above_the_limit_of_a_server_is_accepted(bool isDurable)
    {
        await using var store = await OpenAsync(isDurable);
        await Task.WhenAll(Enumerable.Range(0, 20_000).Select(key => store.PutAsync($"{key}", "")));
        Assert.Equal(20_001, store.CurrentRevision);
    }

    [Theory]
    [MemberData(nameof(Durability))]
    public async Task A_thread_with_a_synchronization_context_may_block_on_any_call(bool isDurable)
    {
        var exclusive = new TaskFactory(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
        Assert.Equal("1", await exclusive.StartNew(UseBlocking).WaitAsync(_timeout.Token));

        string UseBlocking()
        {
            using var store = Block(OpenAsync(isDurable));
            var changes = store.WatchAsync("a").GetAsyncEnumerator();
            var next = changes.MoveNextAsync().AsTask();
            Block(store.CompareAndSwapAsync("a", null, "1"));
            Block(store.CompactAsync(Block(store.PutAsync("b", "")).Revision));
            Block(store.GrantLeaseAsync(TimeSpan.FromHours(1)));
            return Block(next) ? $"{changes.Current.Kv.Value}" : "";
        }
    }

    [Fact]
    public void Invalid_arguments_are_rejected_by_name_before_a_task_is_returned()
    {
        using var store = VigilStore.CreateInMemory();
        (string Name, Func<object> Call)[] calls =
        [
            ("key", () => store.PutAsync("", "1")),
            ("value", () => store.PutAsync("a", (string)null!)),
            ("value", () => store.PutAsync("a", Bytes.Wrap(new byte[RequestCheck.MaxBytes]))),
            ("range", () => store.DeleteAsync("")),
            ("range", () => store.WatchAsync(new KeyRange("b", "a"))),
            ("request", () => store.TxnAsync(new TxnOp([], null!, []))),
            ("revision", () => store.CompactAsync(-1)),
            ("timeToLive", () => store.GrantLeaseAsync(TimeSpan.Zero)),
            ("directory", () => VigilStore.OpenAsync(" ")),
            ("RetainRevisions", () => VigilStore.CreateInMemory(new() { RetainRevisions = 0 })),
            ("options", () => VigilStore.CreateInMemory(new() { RetainRevisions = 1, RetainFor = TimeSpan.MaxValue })),
        ];
        Assert.All(calls, call => Assert.Equal(
            call.Name, Assert.ThrowsAny<ArgumentException>(() => { call.Call(); }).ParamName));
    }

    public void Dispose()
    {
        _timeout.Dispose();
        _folder.Dispose();
    }

    private static T Block<T>(Task<T> task) => task.GetAwaiter().GetResult();

    private Task<VigilStore> OpenAsync(bool isDurable) => isDurable
        ? VigilStore.OpenAsync(_folder.Path, new() { TimeProvider = _time })
        : Task.FromResult(VigilStore.CreateInMemory(new() { TimeProvider = _time }));
}
