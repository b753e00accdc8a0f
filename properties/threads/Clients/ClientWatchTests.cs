using Vigil.Client;
using Vigil.Client.Merging;
using Vigil.Seams.Hosting;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Clients;

/// <summary>The client's watches deliver every revision once, and answer every progress request.</summary>
[SharesWorker]
public sealed class ClientWatchTests
{
    private static readonly ClientWatchOptions AllKeys = ClientWatchOptions.For(KeySelector.All);

    [Simulated(Executions = 250)]
    public Task Consumers_of_a_shared_watch_miss_nothing() => Consuming(() => new HubConsumers())
        .Operation(Gen.Choose(1, 3), (consumers, revisions) => consumers.Log.Append(revisions))
        .Operation(consumers => consumers.Log.FailSharedWatches())
        .Operation(consumers => consumers.Hub.Count)
        .Operation(consumers => consumers.Hub.DisposeAsync())
        .CheckInvariantAsync(consumers => consumers.AssertCaughtUp(PutHistory.Of(consumers.Log.Revision)));

    [Simulated(Executions = 150)]
    public Task A_watch_misses_nothing_when_its_stream_breaks() => CheckReconnectsAsync(mergesWatches: false);

    [Simulated(Executions = 100)]
    public Task Shared_watches_miss_nothing_when_their_stream_breaks() => CheckReconnectsAsync(mergesWatches: true);

    /// <summary>The timers repeat a progress request, end a request or a creation, and check a stream.</summary>
    [Simulated(Executions = 120)]
    public Task A_watch_misses_nothing_when_its_timers_fire() => Concurrently.Test(() => new MemberConsumers(false))
        .Operation(consumers => consumers.PutAndRequestProgressAsync()).OnThread(1)
        .Operation(Gen.Elements(125, 5_000, 10_000), (consumers, milliseconds) => consumers.Fire(milliseconds))
        .Operation(consumers => consumers.Fire(10_000, 5_000), "CheckAndTimeOut").OnThread(2)
        .WithMaxCalls(before: 2, perThread: 3, after: 1)
        .CheckInvariantAsync(
            consumers => consumers.AssertCaughtUp(PutHistory.Of(consumers.Member.Store.CurrentRevision)));

    [Simulated(Executions = 3000, Seed = 100_000)]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    [Trait("Size", "Large")]
    public Task Watches_miss_nothing_in_a_long_search(bool mergesWatches) => CheckReconnectsAsync(mergesWatches);

    [Simulated(Executions = 20)]
    public Task A_watch_has_only_one_reader() => Concurrently.Test(CreateUnreadWatch)
        .Operation(state => { state.Watch.GetAsyncEnumerator(); }, "Read")
        .Operation(state => { state.Client.WatchAsync(AllKeys, default).GetAsyncEnumerator(); }, "ReadAnother")
        .WithoutValues()
        .CheckAsync();

    [Simulated(Executions = 20)]
    public Task Watch_positions_are_linearizable() => Concurrently.Test(() => new MemoryCursorStore())
        .Operation(Keys, Revisions, (cursors, name, next) => cursors.SaveAsync(name, new(next), default))
        .Operation(Keys, (cursors, name) => cursors.LoadAsync(name, default))
        .CheckAsync();

    [Simulated(Executions = 40)]
    public Task An_outage_is_linearizable() => Concurrently.Test(CreateOutage)
        .Operation(Values, (state, cause) => state.Outage.Interrupted(new IOException(cause)), "Interrupted")
        .Operation(state => state.Outage.Connected())
        .Operation(state => state.Outage.IsActive)
        .Operation(state => state.Outage.Failure is { } failure ? $"{failure.InnerException}" : null, "Failure")
        .Operation(state => state.Clock.Advance(seconds: 10))
        .CheckAsync();

    private static ConcurrentTest<T> Consuming<T>(Func<T> create)
        where T : Consumers => Concurrently.Test(create)
        .Operation(Ids, (consumers, index) => consumers.All[index].Start(), "Start")
        .Operation(Gen.Elements(0, 0, 1), (consumers, index) => consumers.All[index].RequestProgressAsync())
        .Operation(consumers => consumers.All[0].Dispose(), "StopFirst").OnThread(3)
        .WithMaxCalls(before: 2, after: 1);

    private static Task CheckReconnectsAsync(bool mergesWatches) => Consuming(() => new MemberConsumers(mergesWatches))
        .Operation(consumers => consumers.Put())
        .Operation(consumers => consumers.PutAndCompact()).OnThread(3)
        .Operation(consumers => consumers.Member.Channel.Break())
        .CheckInvariantAsync(consumers => consumers.AssertCaughtUp(
            PutHistory.Of(consumers.Member.Store.CurrentRevision, consumers.Member.Store.CompactRevision)));

    private static (VigilClient Client, WatchHandle Watch) CreateUnreadWatch()
    {
        var client = new VigilClient(
            [new InProcessChannel()], new(), TimeProvider.System, new OsEntropy(), new PoolSpawner());
        return (client, client.Watch(AllKeys, default));
    }

    private static (WatchOutage Outage, SteppedClock Clock) CreateOutage()
    {
        var clock = new SteppedClock();
        return (new WatchOutage(clock), clock);
    }

    /// <summary>Three consumers. The first is started, and the last watches from the current revision.</summary>
    private abstract class Consumers : IDisposable
    {
        public WatchConsumer[] All { get; private set; } = [];

        public void AssertCaughtUp(Model.ModelStore store) => Array.ForEach(All, one => one.AssertCaughtUp(store));

        public virtual void Dispose() => Array.ForEach(All, static consumer => consumer.Dispose());

        protected void Open(Func<ClientWatchOptions, CancellationToken, WatchHandle> watch)
        {
            var fromHistory = AllKeys with { StartRevision = 2, Resync = true, RequireLeader = false };
            var fromNow = AllKeys with { CreatedNotify = true, Resync = true, RequireLeader = false };
            var withProbes = fromHistory with { RequireLeader = true };
            All = [new(watch, withProbes), new(watch, fromHistory), new(watch, fromNow)];
            All[0].Start();
        }
    }

    private sealed class HubConsumers : Consumers
    {
        public HubConsumers()
        {
            Hub = new WatchHub(Log.Open, new VigilClientOptions { SharedEventsMax = 1 }, new PoolSpawner());
            Open((options, stop) => new WatchHandle(
                new ConsumerFeed(options, Merge, Log.ReadAsync, (range, _, token) => Log.ReadAsync(range, token)),
                stop));
        }

        public RevisionLog Log { get; } = new();

        public WatchHub Hub { get; }

        private MergedWatcher Merge(ClientWatchOptions options, long start) =>
            new(options, start, Hub, Log.Open, Log.ReadAsync, Log.ReadAsync);
    }

    private sealed class MemberConsumers : Consumers
    {
        public MemberConsumers(bool mergesWatches)
        {
            Member = new ConnectedMember(mergesWatches, skipsBackoff: true);
            Put();
            Open(Member.Client.Watch);
        }

        public ConnectedMember Member { get; }

        public void Put() => Member.Store.Put(new("a", "x"));

        public Task PutAndRequestProgressAsync()
        {
            Put();
            return All[0].RequestProgressAsync();
        }

        public void Fire(params int[] milliseconds) =>
            Array.ForEach(milliseconds, dueTime => Member.Clock.Fire(TimeSpan.FromMilliseconds(dueTime)));

        public void PutAndCompact()
        {
            Put();
            Put();
            Member.Store.Compact(Member.Store.CurrentRevision);
        }

        public override void Dispose()
        {
            base.Dispose();
            Member.Dispose();
        }
    }
}
