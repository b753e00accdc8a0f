using Vigil.Model;
using Xunit;
using static Vigil.Model.WatchResponse;
using static Vigil.Model.WatchRule;

namespace Vigil.Tests.Sim.ModelWatch;

/// <summary>Each rule of a stream rejects a wrong response, and accepts the right response beside it.</summary>
public sealed class StreamCheckerTests : SampleStore
{
    private static readonly Progress OfStream = new(5) { WatchId = NoWatchId };
    private static readonly WatchRequest Future = FromNow with { StartRevision = 7 };

    private readonly StreamChecker _stream;

    public StreamCheckerTests() => _stream = new StreamChecker(Store);

    [Fact]
    public void A_watch_gets_its_own_ID_or_the_next_free_ID()
    {
        long?[] ids = [.. new long[] { 1, 0, 0, 1 }.Select(id => _stream.Create(FromNow with { WatchId = id }))];
        Assert.Equal([1, 0, 2, null], ids);
        Assert.Equal((true, false), (_stream.Cancel(1), _stream.Cancel(1)));
        Assert.Equal(1, _stream.Create(FromNow with { WatchId = 1 }));
        Assert.Equal(3, _stream.Create(FromNow));
    }

    [Fact]
    public void A_creation_has_its_ID_and_the_revision_of_its_request()
    {
        _stream.Create(FromStart, revisionBefore: 4);
        Store.Apply(Put("d", "4"));
        Rejects(new Created(5) { WatchId = 1 }, new Created(3), new Created(6), EventsOf(2));
        Violates(AnsweredInOrder, "never delivered the creation of watch 0", _stream.Idle);
        _stream.Check(new Created(4));
        Rejects(new Created(4));
    }

    [Fact]
    public void An_invalid_request_is_rejected_with_its_reason()
    {
        _stream.Create(new WatchRequest(new(Blob.Utf8("b"), Blob.Utf8("a"))));
        var right = new Rejected(5, "mvcc: watcher range is empty") { WatchId = NoWatchId };
        Rejects(new Created(5), right with { Reason = "other" }, right with { WatchId = 0 });
        _stream.Check(right);
        _stream.Idle();
    }

    [Fact]
    public void Responses_follow_the_order_of_their_requests()
    {
        Open(FromNow);
        _stream.Create(FromNow);
        _stream.Cancel(0);
        _stream.RequestProgress();
        Rejects(new Canceled(5, ""), OfStream);
        _stream.Check(new Created(5) { WatchId = 1 });
        Rejects(OfStream, new Canceled(5, "a reason"), new Canceled(4, ""));
        _stream.Check(new Canceled(5, ""));
        _stream.Check(OfStream);
        Rejects(OfStream, new Canceled(5, ""));
    }

    [Fact]
    public void A_watch_ends_only_on_request_or_by_a_compaction()
    {
        Open(FromStart);
        Open(FromStart);
        Compact(4);
        Violates(Reliable, "without reason", () => _stream.Check(new Canceled(5, "")));
        _stream.Cancel(0);
        _stream.Check(new Compacted(4) { WatchId = 1 });
        Rejects(EventsOf(2), new Compacted(4), EventsOf(2) with { WatchId = 1 });
        Assert.False(_stream.Cancel(1));
    }

    [Fact]
    public void Progress_of_the_stream_may_precede_a_compacted_start_but_not_pass_it()
    {
        _stream.RequestProgress();
        Store.Apply(Put("d", "4"));
        Store.Apply(Put("d", "5"));
        Compact(7);
        _stream.Create(FromNow with { StartRevision = 6 });
        _stream.RequestProgress();
        _stream.Check(new Created(7));
        _stream.Check(OfStream);
        Violates(CompactionError, "instead of", () => _stream.Check(OfStream with { Revision = 7 }));
    }

    [Fact]
    public void Progress_of_the_stream_holds_for_every_watch()
    {
        Open(FromNow);
        Open(FromStart);
        _stream.RequestProgress();
        Violates(Bookmarkable, "gap at revisions 2, 3, 4, 5", () => _stream.Check(OfStream));
        Violates(Convergence, "gap at revisions 2, 3, 4, 5", _stream.Idle);
    }

    [Fact]
    public void Progress_lies_between_its_request_and_the_store()
    {
        _stream.RequestProgress();
        Violates(AnsweredInOrder, "never delivered progress at revision 5", _stream.Idle);
        Rejects(OfStream with { Revision = 4 }, OfStream with { Revision = 6 });
    }

    [Fact]
    public void A_watch_of_a_future_revision_prevents_progress()
    {
        Open(Future);
        _stream.RequestProgress();
        Rejects(OfStream);
        _stream.Idle();
    }

    [Fact]
    public void Overtaken_progress_stays_owed_if_no_later_response_waits()
    {
        _stream.RequestProgress();
        Open(Future);
        Violates(AnsweredInOrder, "never delivered progress", _stream.Idle);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Overtaken_progress_is_dropped_unless_a_write_ran_during_the_read(bool writes)
    {
        _stream.RequestProgress();
        _stream.Create(Future);
        _stream.Create(Future);
        Store.Apply(writes ? Put("d", "4") : new RangeRequest(KeyRange.All));
        _stream.Check(new Created(5), revisionBefore: 5);
        _stream.Check(new Created(5) { WatchId = 1 });
        if (writes)
        {
            _stream.Check(OfStream with { Revision = 6 });
        }

        Rejects(OfStream with { Revision = Store.Revision });
        _stream.Idle();
    }

    [Fact]
    public void Only_a_quiet_watch_that_asks_gets_a_notification()
    {
        Open(FromNow with { ProgressNotify = true });
        Open(Future);
        Violates(Filtered, "did not request", () => _stream.Check(new Progress(5) { WatchId = 1 }));
        _stream.Tick(isAtRest: true);
        Store.Apply(Put("d", "4"));
        _stream.Check(EventsOf(6));
        _stream.Tick(isAtRest: true);
        Violates(ProgressNotified, "was not idle", () => _stream.Check(new Progress(6)));
        _stream.Tick(isAtRest: false);
        _stream.Idle();

        _stream.Tick(isAtRest: true);
        Violates(ProgressNotified, "never got its progress notification", _stream.Idle);
        _stream.Check(new Progress(6));
        _stream.Idle();
    }

    private void Open(WatchRequest request) =>
        _stream.Check(new Created(Store.Revision) { WatchId = _stream.Create(request)!.Value });

    private void Rejects(params WatchResponse[] responses) =>
        Assert.All(responses, response => Violates(AnsweredInOrder, "The stream", () => _stream.Check(response)));
}
