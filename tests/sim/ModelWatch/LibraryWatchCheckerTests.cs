using Vigil.Model;
using Xunit;
using static Vigil.Model.WatchResponse;
using static Vigil.Model.WatchRule;

namespace Vigil.Tests.Sim.ModelWatch;

/// <summary>Each rule of a library's watch rejects a wrong response, and accepts the right response.</summary>
public sealed class LibraryWatchCheckerTests : SampleStore
{
    [Fact]
    public void The_creation_comes_first_and_only_on_request()
    {
        Violates(Filtered, "did not request", () => Watch(FromStart).Check(new Created(5)));
        var watch = Watch(FromStart with { CreatedNotify = true });
        Violates(AnsweredInOrder, "before its creation", () => watch.Check(EventsOf(2)));
        Violates(AnsweredInOrder, "before its creation", () => watch.Check(new Progress(1)));
        Violates(Convergence, "first response", () => watch.Idle(mayReconnect: true));
        watch.Check(new Created(5));
        watch.Check(EventsOf(2));
    }

    [Fact]
    public void A_first_snapshot_is_current_and_overrides_the_start()
    {
        Compact(4);
        var watch = Watch(FromStart with { SnapshotFirst = true });
        Violates(StateRebuilt, "read its range first", () => watch.Check(new Compacted(4)));
        Violates(StateRebuilt, "had reached 5", () => watch.Check(new Snapshot(4, [EventAt(3, 1).Kv])));
        Violates(StateRebuilt, "Kvs[0] is missing", () => watch.Check(new Snapshot(5, [])));
        Violates(Convergence, "first response", () => watch.Idle(mayReconnect: true));
        watch.Check(LastSnapshot());
        watch.Idle(mayReconnect: true);
        Violates(StateRebuilt, "without a reason", () => watch.Check(LastSnapshot()));
    }

    [Fact]
    public void A_watch_from_the_last_revision_starts_with_the_newest_pair()
    {
        var request = FromNow with { FromLastRevision = true };
        Violates(StateRebuilt, "Kvs[0].Key is 'b'", () => Watch(request).Check(new Events(5, [EventAt(3, 1)])));
        Violates(StateRebuilt, "Kvs[0] is missing", () => Watch(request).Check(new Progress(5)));
        Violates(StateRebuilt, "read its range first", () => Watch(request).Check(LastSnapshot()));
        Violates(StateRebuilt, "instead of missing", () => Watch(request with { NoPut = true }).Check(EventsOf(5)));
        Watch(request).Check(EventsOf(5));
        Watch(request with { NoPut = true }).Check(new Progress(5));
    }

    [Fact]
    public void A_watch_with_Resync_never_gets_the_compaction_error()
    {
        Compact(4);
        Watch(FromStart).Check(new Compacted(4));
        var watch = Watch(FromStart with { Resync = true });
        Violates(StateRebuilt, "instead of delivering a snapshot", () => watch.Check(new Compacted(4)));
        watch.Check(LastSnapshot());
    }

    [Fact]
    public void Progress_arrives_as_often_as_requested_and_reaches_the_request()
    {
        var watch = Watch(FromNow with { NoPut = true });
        watch.RequestProgress();
        Store.Apply(Put("d", "4"));
        watch.RequestProgress();
        watch.Check(new Progress(5));
        Violates(ProgressNotified, "progress at revision 6", () => watch.Idle(mayReconnect: true));
        watch.Check(new Progress(6));
        watch.Idle(mayReconnect: true);
        Violates(Filtered, "more progress responses", () => watch.Check(new Progress(6)));
        Watch(FromNow with { ProgressNotify = true }).Check(new Progress(6));
    }

    [Fact]
    public void A_watch_that_starts_now_misses_no_later_write()
    {
        var watch = Watch(FromNow);
        Store.Apply(Put("d", "4"));
        Store.Apply(Put("d", "5"));
        Violates(Reliable, "gap at revision 6", () => watch.Check(EventsOf(7)));
    }

    private LibraryWatchChecker Watch(WatchRequest request) => new(request, Store, startsNow: true);
}
