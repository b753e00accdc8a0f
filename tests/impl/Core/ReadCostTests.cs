using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>
/// A read looks at the keys that it returns, however many there are, since all writes wait for it.
/// </summary>
public sealed class ReadCostTests
{
    private const int Keys = 5000;
    private const int Page = 10;

    private readonly WatchableStore _store = new();
    private readonly long _filled;

    public ReadCostTests()
    {
        for (var i = 0; i < Keys; i++)
        {
            _store.Put(new PutOp(Key(i), "value"));
        }

        _filled = _store.CurrentRevision;
    }

    [Fact]
    public void A_page_or_a_count_of_the_current_revision_does_not_visit_the_other_keys()
    {
        Check(new RangeOp(KeyRange.All) { Limit = 1 }, Keys, maxVisited: 2);
        Check(new RangeOp(KeyRange.From(Key(1000))) { Limit = Page }, Keys - 1000, maxVisited: Page + 1);
        Check(new RangeOp(KeyRange.Prefix("key/2")) { Limit = Page, Revision = _filled }, 1000, maxVisited: Page + 1);
        Check(new RangeOp(KeyRange.All) { CountOnly = true }, Keys, maxVisited: 1);
        Check(new RangeOp(new KeyRange(Key(7), Key(70))) { CountOnly = true }, 63, maxVisited: 1);
        Check(new RangeOp(new KeyRange(Key(70), Key(7))) { CountOnly = true }, 0, maxVisited: 1);
    }

    [Fact]
    public void A_descending_or_filtered_page_stops_at_its_limit()
    {
        var page = new RangeOp(KeyRange.Prefix("key/2")) { Limit = Page };

        Check(page with { SortOrder = SortOrder.Descend }, 1000, maxVisited: Page + 1);
        Check(page with { SortOrder = SortOrder.Descend, Range = KeyRange.All }, Keys, maxVisited: Page + 1);
        Check(page with { MaxCreateRevision = _filled }, 1000, maxVisited: Page + 1);
    }

    [Fact]
    public void A_page_of_an_earlier_revision_costs_the_changes_since()
    {
        _store.DeleteRange(new DeleteRangeOp(KeyRange.Prefix("key/00")));
        _store.Put(new PutOp("key/0000", "again"));
        _store.Put(new PutOp("key/x", "new"));
        Check(new RangeOp(KeyRange.All) { Limit = Page, Revision = _filled }, Keys, maxVisited: Page + 1 + (2 * 102));
        Check(
            new RangeOp(KeyRange.Prefix("key/4")) { CountOnly = true, Revision = _filled },
            1000,
            maxVisited: 1 + (2 * 102));
        Check(new RangeOp(KeyRange.All) { CountOnly = true }, Keys - 98, maxVisited: 1);
    }

    [Theory]
    [InlineData(SortOrder.Ascend, 1)]
    [InlineData(SortOrder.Descend, 1)]
    [InlineData(SortOrder.Ascend, 3)]
    public void Paging_at_one_revision_does_not_count_the_later_changes_for_each_page(SortOrder order, int readers)
    {
        var first = new RangeOp(KeyRange.Prefix("key/")) { Limit = Page, Revision = _filled, SortOrder = order };
        var pages = Enumerable.Repeat(first, readers).ToArray();
        for (var done = 0; done < Keys; done += Page)
        {
            for (var reader = 0; reader < readers; reader++)
            {
                var (range, found) = (pages[reader].Range, _store.Range(pages[reader]).Value);
                Assert.Equal(Keys - done, found.Count);
                var last = found.Kvs[^1].Key;
                range = order == SortOrder.Descend ? range with { End = last } : range with { Key = last.Successor() };
                pages[reader] = first with { Range = range };
            }

            // Keys are updated, deleted and created, both before and after the page.
            for (var scattered = done * 37; scattered < (done + Page) * 37; scattered += 3 * 37)
            {
                _store.Put(new PutOp(Key(scattered % Keys), "updated"));
                _store.DeleteRange(new DeleteRangeOp(Key((scattered + 1000) % Keys)));
                _store.Put(new PutOp($"{Key(scattered % Keys)}/new", ""));
            }
        }

        Assert.InRange(_store.ReadStats().VisitedTotal, 0, 4 * Keys * readers);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public void The_rounds_of_value_comparisons_do_not_grow_with_their_number(int keysEach)
    {
        var store = new WatchableStore(_store.ReadSnapshot().Value, new StoreOptions { TxnOpsMax = int.MaxValue });
        var compares = Enumerable.Range(0, 20_000).Select(static i => i % (Keys - Page)).Select(i =>
            new Compare(new(Key(i), Key(i + keysEach)), CompareTarget.Value, CompareResult.Equal) { Value = "value" });
        var rounds = 0;
        store.Lock.OnReleased = () => rounds++;

        Assert.True(store.Txn(new TxnOp([.. compares], [], [])).Value.Succeeded);
        Assert.InRange(rounds, 1, keysEach + 2);
    }

    [Fact]
    public void A_compaction_visits_only_the_watchers_that_it_cancels()
    {
        using var stream = _store.OpenStream();
        for (var i = 0; i < 1000; i++)
        {
            stream.Create(new WatchOptions { Range = Key(i) });
            stream.Create(new WatchOptions { Range = Key(i), StartRevision = _filled - i });
        }

        for (var revision = 100; revision <= _filled - 900; revision++)
        {
            _store.Compact(revision);
        }

        Assert.Equal((99, 99), (_store.ReadStats().PassedTotal, _store.ReadStats().VisitedTotal));
    }

    [Fact]
    public void The_deletion_of_a_file_does_not_visit_idle_watchers()
    {
        var streams = Enumerable.Range(0, 1000).Select(_ => _store.OpenStream()).ToList();
        streams.ForEach(static stream => stream.Create(new WatchOptions { Range = "idle" }));

        // Enumerating the watchers of a stream allocates.
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Empty(_store.Segments.FindDeferredPairs(new HashSet<long> { 1 }));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10 * streams.Count);
    }

    [Fact]
    public void A_count_in_a_transaction_includes_its_writes()
    {
        var all = new RangeOp(KeyRange.All) { CountOnly = true };
        var txn = _store.Txn(new TxnOp(
            [],
            [
                new DeleteRangeOp(KeyRange.Prefix("key/3")), new PutOp("new", ""), all, all with { Revision = _filled },
                new RangeOp(KeyRange.All) { Revision = _filled, Limit = 1 },
            ],
            [])).Value;
        Assert.Equal(
            [Keys - 999, Keys, Keys], txn.Responses.OfType<RangeResult>().Select(found => (int)found.Count));
    }

    [Fact]
    public void A_range_skips_deleted_keys()
    {
        var deletion = _store.DeleteRange(new DeleteRangeOp(new KeyRange(Key(0), Key(Keys - 1)))).Value;
        _store.Put(new PutOp("later", ""));
        var twoLeaves = 2 * StoreScale.Default.IndexOrder;
        Check(new RangeOp(KeyRange.All), 2, twoLeaves);
        Check(new RangeOp(KeyRange.All) { Revision = deletion.Revision }, 1, twoLeaves);
        Check(new RangeOp(KeyRange.All) { Revision = _filled }, Keys, Keys + 1);
    }

    [Theory]
    [InlineData("key/499", 1, 10, 10)]
    [InlineData("key/2", 1, 1000, 1000)]
    [InlineData("key/0", 2000, 0, 128)]
    public void A_lagging_watcher_does_not_visit_the_changes_of_other_keys(
        string prefix, long start, int events, int maxVisited)
    {
        using var stream = _store.OpenStream();
        stream.Create(new WatchOptions { Range = KeyRange.Prefix(prefix), StartRevision = start });
        var delivered = 0;
        while (stream.TryRead(out var response))
        {
            delivered += response.Events.Length;
        }

        Assert.Equal(events, delivered);
        Assert.InRange(_store.ReadStats().VisitedTotal, events, maxVisited);
    }

    private void Check(RangeOp op, long count, int maxVisited)
    {
        var before = _store.ReadStats().VisitedTotal;
        var found = _store.Range(op).Value;
        Assert.Equal(count, found.Count);
        Assert.Equal(op is { Limit: > 0 } && count > op.Limit, found.More);
        Assert.InRange(_store.ReadStats().VisitedTotal - before, 0, maxVisited);
    }

    private static Bytes Key(int number) => $"key/{number:d4}";
}
