using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>The bytes that the frequent operations allocate. The server copies no value that is in memory.</summary>
public sealed class AllocationTests
{
    private const int Keys = 1000;
    private const int ValueBytes = 256;

    private static readonly KeyRange All = KeyRange.Prefix("key/");

    private static readonly PutOp[] Puts =
        [.. Enumerable.Range(0, Keys).Select(static i => new PutOp($"key/{i:d4}", Bytes.Wrap(new byte[ValueBytes])))];

    private readonly WatchableStore _store = new();

    [Fact]
    public void A_put_allocates_its_value_once() => AssertEach(ValueBytes + 600, Keys, Fill);

    [Fact]
    public void A_range_allocates_a_position_and_a_pair_for_each_key()
    {
        Fill();
        AssertEach(180, Keys, () => Assert.Equal(Keys, _store.Range(new(All), new AnyMemory()).Value.Kvs.Count));
    }

    /// <summary>Only the pair that is compared is allocated, and no list of all versions.</summary>
    [Theory]
    [InlineData(null)]
    [InlineData("key/00000")]
    [InlineData("key/01024")]
    [InlineData("key/19999")]
    public void A_comparison_of_many_values_needs_no_memory_for_each_key(string? different)
    {
        const int Compared = 20_000;
        for (var i = 0; i < Compared; i++)
        {
            _store.Put(new PutOp($"key/{i:d5}", $"key/{i:d5}" == different ? "other" : "done"));
        }

        var compare = new Compare(All, CompareTarget.Value, CompareResult.Equal) { Value = "done" };
        var request = new TxnOp([compare], [new PutOp("all", "done")], []);
        AssertEach(110, Compared, () => Assert.Equal(different is null, _store.Txn(request).Value.Succeeded));
    }

    [Theory]
    [InlineData(false, false, SortTarget.Key)]
    [InlineData(true, false, SortTarget.Key)]
    [InlineData(false, true, SortTarget.Key)]
    [InlineData(false, false, SortTarget.Mod)]
    public void A_search_allocates_no_long_list_while_the_memory_is_in_use(
        bool isDeleted, bool isFiltered, SortTarget order)
    {
        const int Found = 50_000;
        var store = new WatchableStore(new StoreOptions { AnswerBytesMax = 250 * Found });
        for (var i = 0; i < Found; i++)
        {
            store.Put(new PutOp($"key/{i:d5}", ""));
        }

        var revision = store.CurrentRevision;
        store.DeleteRange(new DeleteRangeOp(isDeleted ? All : "absent"));
        var read = new RangeOp(All) { Revision = revision, MinModRevision = isFiltered ? 1 : 0, SortTarget = order };

        AssertEach(20, Found, () => Assert.Throws<MemoryBusyException>(() => store.Range(read, new BusyMemory())));
        Assert.Equal(Found, store.Range(read, new AnyMemory()).Value.Kvs.Count);
    }

    [Fact]
    public void Compacting_the_history_of_one_key_in_steps_does_not_copy_it_at_each_step()
    {
        const int Versions = 20_000;
        for (var i = 0; i < Versions; i++)
        {
            _store.Put(new PutOp("key", ""));
        }

        AssertEach(200, Versions, () =>
        {
            for (var revision = 20; revision <= Versions; revision += 20)
            {
                _store.Compact(revision);
                Assert.False(_store.Scrub(Versions));
                Assert.Equal(revision - 1, _store.Range(new("key") { Revision = revision }).Value.Kvs[0].Version);
            }
        });
    }

    [Fact]
    public void A_delivery_to_one_of_many_watchers_allocates_nothing()
    {
        using var stream = _store.OpenStream();
        for (var i = 0; i < Keys; i++)
        {
            stream.Create(new WatchOptions { Range = All });
        }

        Deliver();
        AssertEach(2, Keys, Deliver);

        void Deliver()
        {
            _store.Put(Puts[0]);
            Assert.Equal(Keys, CountEvents(stream));
        }
    }

    [Fact]
    public void A_catch_up_allocates_an_event_and_a_pair_for_each_change()
    {
        Fill();
        using var stream = _store.OpenStream();
        stream.Create(new WatchOptions { Range = All, StartRevision = 1 });
        AssertEach(180, Keys, () => Assert.Equal(Keys, CountEvents(stream)));
    }

    [Fact]
    public void A_catch_up_creates_the_events_of_a_large_revision_only_after_a_reservation()
    {
        var store = new WatchableStore(new StoreOptions { BufferBytesMax = 5_000, NotifiedBytesMax = 10_000 });
        Array.ForEach(Puts, put => store.Put(put));
        store.DeleteRange(new DeleteRangeOp(All));
        var watch = new WatchOptions { Range = All, StartRevision = store.CurrentRevision, PrevKv = true };
        using var busy = store.OpenStream(Keys, new BusyMemory());
        using var free = store.OpenStream(Keys, new AnyMemory());
        busy.Create(watch);
        free.Create(watch);

        AssertEach(30, Keys, () => Assert.Equal(0, CountEvents(busy)));
        Assert.Equal(Keys, CountEvents(free));
    }

    [Fact]
    public void A_large_delete_buffers_no_events()
    {
        var store = new WatchableStore(new StoreOptions { BufferBytesMax = 5_000, NotifiedBytesMax = 100_000 });
        Array.ForEach(Puts, put => store.Put(put));
        using var stream = store.OpenStream();
        stream.Create(new WatchOptions { Range = All });

        store.DeleteRange(new DeleteRangeOp(All));

        Assert.Equal(0, store.ReadStats().BufferedBytesPeak);
        Assert.Equal(Keys, CountEvents(stream));
    }

    [Fact]
    public void A_delete_copies_no_more_previous_values_than_a_watcher_may_buffer()
    {
        var store = new WatchableStore(new StoreOptions { BufferBytesMax = 100_000 });
        Array.ForEach(Puts, put => store.Put(new PutOp(put.Key, Bytes.Wrap(new byte[10_000]))));
        using var stream = store.OpenStream();
        stream.Create(new WatchOptions { Range = All, PrevKv = true });
        Assert.Equal(0, CountEvents(stream));

        AssertEach(1500, Keys, () => store.DeleteRange(new DeleteRangeOp(All)));
        Assert.True(stream.TryRead(out var deletes));
        Assert.Equal(Keys, deletes.Events.ToArray().Count(static change => change.PrevKv?.Value.Length == 10_000));
    }

    private static void AssertEach(int maxBytes, int count, Action work)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        work();
        Assert.InRange((GC.GetAllocatedBytesForCurrentThread() - before) / count, 0, maxBytes);
    }

    /// <summary>Reads as the server does. The public read also allocates an array for each response.</summary>
    private static int CountEvents(WatchStream stream)
    {
        var events = 0;
        while (stream.TryBorrow(out var response))
        {
            events += response.Events.Length;
        }

        return events;
    }

    private void Fill() => Array.ForEach(Puts, put => _store.Put(put));

    /// <summary>The server passes its memory for responses with each read.</summary>
    private sealed class AnyMemory : IResponseMemory
    {
        public bool TryReserve(long bytes) => true;
    }

    private sealed class BusyMemory : IResponseMemory
    {
        public bool TryReserve(long bytes) => false;

        public bool TryReserveSearch(long bytes) => false;
    }
}
