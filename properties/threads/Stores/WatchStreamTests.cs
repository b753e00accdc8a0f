using Vigil.Core;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Stores;

/// <summary>Watch streams are linearizable and wake their readers, also when threads share them.</summary>
[SharesWorker]
public sealed class WatchStreamTests
{
    private static readonly ConcurrentTest<WatchedStore> Shared = Concurrently.Test(() => new WatchedStore())
        .Operation(Keys, Values, (watched, key, value) => watched.Store.Put(new(key, value)).Outcome(), "Put")
        .Operation(Values, (watched, value) => watched.Store.PutBoth(value))
        .Operation(Revisions, (watched, revision) => watched.Store.Compact(revision).Outcome(), "Compact")
        .Operation(Revisions, (watched, start) => watched.Create(start))
        .Operation(Indexes, (watched, id) => watched.Stream.Cancel(id))
        .Operation(watched => watched.Stream.RequestProgress())
        .Operation(watched => watched.Stream.NotifyProgress())
        .Operation(watched => watched.Stream.Refuse("rejected"))
        .Operation(watched => watched.Stream.IsOverrun(1))
        .Operation(watched => watched.Stream.IdleRevision)
        .Operation(watched => watched.TryRead())
        .Finally(watched => watched.WriteAndReadAll());

    private static readonly ConcurrentTest<WatchedStore> WithReaders = Shared
        .Operation((watched, token) => watched.Stream.WaitToReadAsync(token)).OnThread(1)
        .Operation((watched, token) => watched.Other.WaitToReadAsync(token)).OnThread(2)
        .Operation(watched => watched.Stream.Dispose()).OnThread(3);

    [Simulated(Executions = 300)]
    public Task A_shared_stream_is_linearizable() => WithReaders.CheckAsync();

    [Simulated(Executions = 100)]
    public Task A_stream_is_linearizable_while_a_watcher_catches_up() => Concurrently.Test(CreateWithUnsyncedWatcher)
        .Operation(Keys, (watched, key) => watched.Store.DeleteRange(new(KeyRange.Exact(key))).Outcome(), "Delete")
        .Operation(Gen.Choose(3, 4), (watched, revision) => watched.Store.Compact(revision).Outcome(), "Compact")
        .Operation(watched => watched.TryRead())
        .Finally(watched => watched.WriteAndReadAll())
        .WithMaxCalls(before: 1, after: 0)
        .CheckAsync();

    [Simulated(Executions = 240)]
    public Task A_stream_is_linearizable_while_a_log_is_applied() => Concurrently.Test(() => new WatchedStore())
        .Operation(Values, (watched, value) => watched.Store.PutBoth(value)).OnThread(1)
        .Operation(Revisions, (watched, revision) => watched.Store.Compact(revision).Outcome(), "Compact").OnThread(1)
        .Operation(watched => watched.Install()).OnThread(1)
        .Operation(watched => watched.LoadDeferredPairs()).OnThread(3)
        .Operation((watched, token) => watched.Stream.WaitToReadAsync(token)).OnThread(2)
        .Operation(Revisions, (watched, start) => watched.Create(start))
        .Operation(watched => watched.Stream.RequestProgress())
        .Operation(watched => { _ = (watched.Store.IsHistoryHeld, watched.Store.Segments.Backlog); }, "Inspect")
        .Operation(watched => watched.TryRead())
        .Finally(watched => watched.WriteAndReadAll())
        .CheckAsync();

    [Simulated(Executions = 60)]
    public Task Two_readers_of_a_stream_get_different_events() => Concurrently.Test(CreateWithUnreadEvents)
        .Operation(watched => watched.TryRead())
        .Operation(watched => watched.Stream.Cancel(0))
        .Operation(watched => watched.Stream.Dispose())
        .Operation(watched => watched.Store.PutBoth("z"))
        .Finally(watched => watched.WriteAndReadAll())
        .WithMaxCalls(before: 2, perThread: 2, after: 0)
        .CheckAsync();

    [Simulated(Executions = 30)]
    public Task The_listed_ranges_are_those_of_the_current_watchers() => Concurrently.Test(() => new WatchedStore())
        .Operation(watched => watched.Stream.ListRanges().Count, "ListRanges")
        .Operation(Revisions, (watched, start) => watched.Create(start))
        .Operation(Indexes, (watched, id) => watched.Stream.Cancel(id))
        .WithMaxCalls(before: 1, perThread: 2, after: 0)
        .CheckAsync();

    [Simulated(Executions = 20)]
    public Task Progress_does_not_overtake_a_snapshot() => Concurrently.Test(CreateWithSnapshot)
        .Operation(state => state.Watched.Store.Install(state.Snapshot), "Install").OnThread(1)
        .Operation(state => state.Watched.Stream.RequestProgress()).OnThread(2)
        .Operation(state => state.Watched.Stream.NotifyProgress()).OnThread(2)
        .Finally(state => state.Watched.WriteAndReadAll())
        .WithMaxCalls(before: 0, perThread: 1, after: 0)
        .CheckAsync();

    [Simulated(Executions = 30)]
    public Task No_stream_stays_open_after_the_store_closes() => Concurrently.Test(() => new WatchableStore())
        .Operation(store => store.OpenStream().Number, "OpenStream")
        .Operation(store => store.CloseStreams())
        .Finally(store => store.ReadStats())
        .WithMaxCalls(before: 1, after: 0)
        .CheckAsync();

    [Simulated(Executions = 10_000, Seed = 100_000)]
    [Trait("Category", "Long")]
    [Trait("Size", "Large")]
    public Task A_shared_stream_is_linearizable_in_a_long_search() => WithReaders.CheckAsync();

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Size", "Large")]
    public Task A_shared_stream_is_linearizable_on_real_threads() => Shared.CheckOnRealThreadsAsync(scenarios: 300);

    private static (WatchedStore Watched, Keyspace Snapshot) CreateWithSnapshot()
    {
        var watched = new WatchedStore();
        return (watched, watched.BuildSnapshot());
    }

    private static WatchedStore CreateWithUnreadEvents()
    {
        var watched = new WatchedStore();
        watched.Store.Put(new PutOp("a", "y"));
        watched.Store.Put(new PutOp("b", "y"));
        return watched;
    }

    private static WatchedStore CreateWithUnsyncedWatcher()
    {
        var watched = new WatchedStore();
        watched.Create(start: 2);
        watched.TryRead();
        return watched;
    }
}
