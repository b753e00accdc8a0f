using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>Executing a command costs no memory for its answer, and a large one fails only for its reader.</summary>
public sealed class LargeAnswerTests
{
    private const int Keys = 100;
    private const int ValueBytes = 100_000;

    private static readonly KeyRange Large = KeyRange.Prefix("large/");
    private static readonly RangeOp[] Reads = [.. Enumerable.Repeat(new RangeOp(Large), 100)];

    private static readonly Dictionary<string, Op> Writes = new(StringComparer.Ordinal)
    {
        ["reads"] = new TxnOp([], [new PutOp("small", "v"), .. Reads], []),
        ["nested reads"] = new TxnOp([], [new PutOp("small", "v"), new TxnOp([], Reads, [])], []),
        ["sorted by value"] = new TxnOp(
            [], [new PutOp("small", "v"), new RangeOp(Large) { SortTarget = SortTarget.Value, KeysOnly = true }], []),
        ["deleted pairs"] = new DeleteRangeOp(Large) { PrevKv = true },
        ["replaced pairs"] = new TxnOp(
            [], [.. Enumerable.Range(0, Keys).Select(static i => new PutOp($"large/{i}", "v") { PrevKv = true })], []),
    };

    private readonly WatchableStore _store = new(
        new StoreOptions { AnswerBytesMax = Keys * ValueBytes / 2 });

    public LargeAnswerTests()
    {
        for (var i = 0; i < Keys; i++)
        {
            _store.Put(new PutOp($"large/{i}", Bytes.Wrap(new byte[ValueBytes])));
        }
    }

    public static TheoryData<string> Kinds => [.. Writes.Keys];

    [Fact]
    public void A_limited_read_can_sort_more_values_than_fit_into_a_response()
    {
        var first = _store.Range(new RangeOp(Large) { SortTarget = SortTarget.Value, Limit = 1 }).Value;

        Assert.Equal("large/0", Assert.Single(first.Kvs).Key);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_write_that_nobody_waits_for_allocates_nothing_for_its_answer(string kind)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        _store.Execute(new WriteCommand(Writes[kind])).Discard();
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 2 * ValueBytes);
        Assert.Equal(Keys + 2, _store.CurrentRevision);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_write_whose_answer_is_too_large_says_that_it_was_applied(string kind)
    {
        var refusal = Assert.Throws<InsufficientMemoryException>(() => _store.Apply(new WriteCommand(Writes[kind])));
        Assert.StartsWith($"revision {Keys + 2} was written, but", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(Keys + 3, _store.Put(new PutOp("next", "v")).Value.Revision);
    }

    [Fact]
    public void A_read_that_is_too_large_is_refused_and_the_store_goes_on()
    {
        Assert.Throws<InsufficientMemoryException>(() => _store.Range(new RangeOp(Large)));
        Assert.Throws<InsufficientMemoryException>(() => _store.Txn(new TxnOp([], Reads, [])));
        Assert.Equal(Keys, _store.Range(new RangeOp(Large) { KeysOnly = true }).Value.Kvs.Count);
        Assert.Equal(Keys + 2, _store.Put(new PutOp("next", "v")).Value.Revision);
    }

    [Fact]
    public void Values_that_are_sorted_by_count_once_towards_the_limit()
    {
        var third = new RangeOp(new KeyRange("large/1", "large/4")) { SortTarget = SortTarget.Value };
        Assert.Equal(Keys / 3, _store.Range(third).Value.Kvs.Count);
    }

    [Fact]
    public void An_answer_is_right_although_its_history_is_compacted_before_it_is_read()
    {
        var one = new RangeOp(KeyRange.Exact("large/1"));
        var count = new RangeOp(Large) { CountOnly = true };
        var unread = _store.Execute(new WriteCommand(
            new TxnOp([], [one, count, new DeleteRangeOp(KeyRange.Prefix("large/1")), one, count], [])));
        _store.DeleteRange(new DeleteRangeOp(Large));
        _store.Compact(_store.CurrentRevision);
        Assert.True(_store.Scrub(int.MaxValue / 2));

        var ranges = unread.Read().As<TxnResult>().Value.Responses.OfType<RangeResult>().ToList();
        Assert.Equal([1, Keys, 0, Keys - 11], ranges.Select(static range => range.Count));
        Assert.Equal(ValueBytes, ranges[0].Kvs[0].Value.Length);
        while (_store.Scrub(int.MaxValue / 2))
        {
            Assert.False(_store.IsHistoryHeld);
        }

        Assert.InRange(_store.SizeBytes, 0, ValueBytes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_watcher_whose_revision_is_too_large_is_canceled_and_the_others_go_on(bool isFromHistory)
    {
        using var stream = _store.OpenStream(maxWatchers: 2);
        var watch = new WatchOptions { Range = Large, StartRevision = Keys + 2 };
        var delete = new DeleteRangeOp(Large);
        _ = isFromHistory ? _store.DeleteRange(delete) : default;
        var (large, small) = (stream.Create(watch with { PrevKv = true }), stream.Create(watch));
        _store.DeleteRange(delete);

        var responses = new List<(long Id, WatchResponseKind Kind, int Events, string? Reason)>();
        while (stream.TryRead(out var read))
        {
            responses.Add((read.WatchId, read.Kind, read.Events.Length, read.CancelReason));
        }

        responses.RemoveAll(static one => one.Kind == WatchResponseKind.Created);
        var canceled = Assert.Single(responses, one => one.Id == large);
        Assert.Equal(WatchResponseKind.Canceled, canceled.Kind);
        Assert.Contains($"the events of revision {Keys + 2} need", canceled.Reason, StringComparison.Ordinal);
        Assert.Equal(Keys, Assert.Single(responses, one => one.Id == small).Events);
        Assert.Equal((1, 0), (_store.ReadStats().Watchers, _store.ReadStats().BufferedBytes));
    }
}
