using Vigil.Model;
using Vigil.Sim.Harness;
using Xunit;
using static Vigil.Model.WatchResponse;
using static Vigil.Model.WatchRule;

namespace Vigil.Tests.Sim.ModelWatch;

/// <summary>Each rule of a single watch rejects a wrong response, and accepts the right response beside it.</summary>
public sealed class WatchCheckerTests : SampleStore
{
    [Fact]
    public void Every_rule_is_a_property() => Assert.All(
        Enum.GetValues<WatchRule>(), rule => Assert.Contains(Law.Of(new(rule, "A watch", "fails")), Law.All));

    [Fact]
    public void A_correct_watch_violates_no_rule() =>
        Assert.Equal(6, Check(FromStart, new Created(5), EventsOf(2, 3), new Progress(3), EventsOf(4, 5)).Next);

    [Fact]
    public void Events_are_ordered()
    {
        Violates(Ordered, "before PUT a=1", () => Check(FromStart, EventsOf(3, 2)));
        Violates(Ordered, "before PUT a=2", () => Check(From(3), new Events(5, [EventAt(3, 1), EventAt(3, 0)])));
        Violates(Ordered, "header says 2", () => Check(FromStart, EventsOf(2, 3) with { Revision = 2 }));
    }

    [Fact]
    public void Events_and_the_creation_are_unique()
    {
        Violates(Unique, "second time", () => Check(FromStart, EventsOf(2), EventsOf(2)));
        Violates(Unique, "second time", () => Check(From(3), new Events(5, [EventAt(3), EventAt(3)])));
        Violates(Unique, "created twice", () => Check(FromStart, new Created(5), new Created(5)));
    }

    [Fact]
    public void No_event_is_skipped()
    {
        Violates(Reliable, "gap at revisions 3, 4:", () => Check(FromStart, EventsOf(2, 5)));
        Violates(Convergence, "gap at revision 5:", () => Check(FromStart, EventsOf(2, 3, 4)).Idle(Store));
    }

    [Fact]
    public void Only_an_invalid_watch_ends_without_a_request()
    {
        Violates(Reliable, "without reason: full", () => Check(FromStart, new Canceled(5, "full")));
        Violates(Reliable, "without reason: no", () => Check(FromStart, new Rejected(5, "no")));
        Check(From(-1), new Rejected(5, "compacted"));
        Check(new WatchRequest(new(Blob.Utf8("b"), Blob.Utf8("a"))), new Canceled(5, "empty"));
    }

    [Fact]
    public void A_revision_is_atomic()
    {
        Violates(Atomic, "without PUT b=2", () => Check(From(3), new Events(5, [EventAt(3, 0)])));
        Violates(Atomic, "but not PUT a=2", () => Check(From(3), new Events(5, [EventAt(3, 1)])));
    }

    [Fact]
    public void Single_events_continue_within_a_revision()
    {
        var half = new WatchChecker(From(3)).Check(EventAt(3, 0), Store);
        Assert.Equal((3, 4), (half.Next, half.Check(EventAt(3, 1), Store).Next));
        Violates(Reliable, "gap at revision 3:", () => half.Check(EventAt(4), Store));
    }

    [Fact]
    public void Progress_is_a_bookmark()
    {
        Violates(Bookmarkable, "had not delivered PUT a=2", () => Check(FromStart, EventsOf(2), new Progress(3)));
        Violates(Bookmarkable, "already reached 3", () => Check(FromStart, EventsOf(2, 3), new Progress(2)));
        Violates(Bookmarkable, "only at 5", () => Check(From(5), EventsOf(5), new Progress(6)));
        Violates(Bookmarkable, "already reached 5", () => Check(OnlyB, EventsOfB, new Progress(5), new Progress(4)));
    }

    [Fact]
    public void Only_requested_events_arrive()
    {
        Violates(Filtered, "did not request", () => Check(OnlyB, EventsOf(2)));
        Violates(Filtered, "did not request", () => Check(FromStart with { NoPut = true }, EventsOf(2)));
        Violates(Filtered, "did not request", () => Check(From(4) with { NoDelete = true }, EventsOf(4)));
        Check(FromStart with { NoPut = true }, EventsOf(4)).Idle(Store);
        Check(FromStart with { NoDelete = true }, EventsOf(2, 3, 5)).Idle(Store);
        Check(FromStart with { Range = KeyRange.From(Blob.Empty) }, EventsOf(2, 3, 4, 5));
    }

    [Fact]
    public void A_wrong_pair_is_reported_with_its_field()
    {
        var (change, pair) = (EventAt(5), EventAt(5).Kv);
        Violates(Faithful, "Kv.Value is '34' instead of '3', from byte 1", With(pair with { Value = Blob.Utf8("34") }));
        Violates(Faithful, "Kv.Version is 2 instead of 1", With(pair with { Version = 2 }));
        Violates(Faithful, "Kv.Lease is 7 instead of 0", With(pair with { Lease = 7 }));
        Violates(IsCreateRight, "Kv.CreateRevision is 2 instead of 5", With(pair with { CreateRevision = 2 }));
        Violates(Faithful, "no such change", With(pair with { Key = Blob.Utf8("d") }));

        Action With(KeyValue wrong) => () => Check(From(5), new Events(5, [change with { Kv = wrong }]));
    }

    [Fact]
    public void A_response_has_events_and_a_revision_that_exists()
    {
        Violates(Faithful, "without events", () => Check(FromStart, EventsOf()));
        Violates(Faithful, "only at 5", () => Check(FromStart, EventsOf(2) with { Revision = 6 }));
        Violates(Faithful, "only at 5", () => Check(FromNow, new Created(6)));
    }

    [Fact]
    public void The_previous_pair_is_right()
    {
        var request = From(4) with { PrevKv = true };
        var withPrevious = new Events(5, [EventAt(4) with { PrevKv = EventAt(3).Kv }]);
        var withOlder = new Events(5, [EventAt(4) with { PrevKv = EventAt(2).Kv }]);
        Compact(3);
        Check(request, withPrevious);
        Violates(PrevKvRight, "PrevKv is missing", () => Check(request, EventsOf(4)));
        Violates(PrevKvRight, "PrevKv.ModRevision is 2 instead of 3", () => Check(request, withOlder));
        Violates(PrevKvRight, "instead of missing", () => Check(From(4), withPrevious));

        Compact(4);
        Check(request, withPrevious);
        Check(request, EventsOf(4));
        Violates(PrevKvRight, "PrevKv is missing", () => Check(request, EventsOf(4).From(EventSource.Writes)));
        Violates(PrevKvRight, "instead of missing", () => Check(request, withPrevious.From(EventSource.History)));
    }

    [Fact]
    public void Nothing_is_below_the_start()
    {
        Violates(NothingBelowStart, "start revision, 4", () => Check(From(4), EventsOf(2)));
        Violates(NothingBelowStart, "start revision, 7", () => Check(From(7), new Progress(5)));
        Violates(NothingBelowStart, "start revision, 5", () => Check(FromNow, new Created(4), EventsOf(4)));
        Check(From(6), new Progress(5));
    }

    [Fact]
    public void A_watch_from_now_starts_after_what_was_known()
    {
        var watch = new WatchChecker(FromNow, revision: 4);
        Violates(Reliable, "starts after revision 3", () => watch.Check(new Created(3), Store));
        Violates(NothingBelowStart, "start revision, 5", () => watch.Check(EventsOf(4), Store));
        Violates(Bookmarkable, "already reached 4", () => watch.Check(new Progress(3), Store));
        Assert.Equal(5, watch.Check(new Created(4), Store).Start);
        Assert.Equal(5, watch.Check(EventsOf(5), Store).Start);
        Assert.Equal(6, watch.Check(new Progress(5), Store).Start);
    }

    [Fact]
    public void The_compaction_error_names_a_compaction_that_the_watch_needs()
    {
        Compact(3, 5);
        Check(FromStart, new Compacted(3));
        Violates(CompactionError, "nobody had requested", () => Check(FromStart, new Compacted(4)));
        Violates(CompactionError, "needs no events before", () => Check(FromStart, EventsOf(2), new Compacted(3)));
        Violates(CompactionError, "needs no events before", () => Check(OnlyB, EventsOfB)
            .Idle(Store).Check(new Compacted(5), Store));
    }

    [Fact]
    public void A_watch_of_compacted_history_gets_only_the_error()
    {
        Compact(3, 4);
        var watch = new WatchChecker(FromStart, compactRevision: 4);
        watch.Check(new Compacted(4), Store);
        Violates(CompactionError, "compaction at 4 had preceded", () => watch.Check(new Compacted(3), Store));
        Violates(CompactionError, "delivered events", () => watch.Check(EventsOf(2), Store));
        Violates(CompactionError, "reported progress", () => watch.Check(new Progress(1), Store));
        Violates(CompactionError, "never got", () => watch.Idle(Store));
        new WatchChecker(From(4), compactRevision: 4).Check(EventsOf(4), Store);
        new WatchChecker(FromStart with { MayShare = true }, compactRevision: 4).Check(EventsOf(2), Store);
    }

    [Fact]
    public void A_snapshot_replaces_only_compacted_history()
    {
        var (request, right) = (FromStart with { Resync = true }, LastSnapshot());
        Violates(StateRebuilt, "without a reason", () => Check(request, right));
        Compact(4);
        Assert.Equal(6, Check(request, right).Next);
        Violates(StateRebuilt, "without a reason", () => Check(FromStart, right));
        Violates(StateRebuilt, "without a reason", () => Check(request, new Snapshot(1, [])));
        Violates(StateRebuilt, "only at 5", () => Check(request, right with { Revision = 6 }));
        Violates(StateRebuilt, "Kvs[1] is missing", () => Check(request, right with { Pairs = [right.Pairs[0]] }));
        Violates(StateRebuilt, "Kvs[0].Key is 'c'", () => Check(request, new Snapshot(5, [.. right.Pairs.Reverse()])));
    }

    private static WatchRequest OnlyB => FromStart with { Range = KeyRange.Of(Blob.Utf8("b")) };

    private Events EventsOfB => new(5, [EventAt(3, 1)]);

    private static WatchRequest From(long start) => FromNow with { StartRevision = start };

    private WatchChecker Check(WatchRequest request, params WatchResponse[] responses) =>
        responses.Aggregate(new WatchChecker(request), (watch, response) => watch.Check(response, Store));
}
