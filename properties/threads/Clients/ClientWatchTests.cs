using Vigil.Client;
using Vigil.Client.Merging;
using Vigil.Seams.Hosting;
using Vigil.Server;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Clients;

/// <summary>The client's watches deliver every revision once, and answer every progress request.</summary>
[Trait("Category", "Slow")]
public sealed class ClientWatchTests
{
    [Simulated(Executions = 1000)]
    [Covers(typeof(WatchHub), typeof(SharedWatch), typeof(MergedWatcher), typeof(ProgressRequests))]
    public Task Consumers_of_a_shared_watch_miss_nothing() => Consuming(() => new HubConsumers())
        .Operation(Gen.Choose(1, 3), (consumers, revisions) => consumers.Log.Append(revisions))
        .Operation(consumers => consumers.Log.FailSharedWatches())
        .Operation(consumers => consumers.Hub.Count)
        .Operation(consumers => consumers.Hub.DisposeAsync())
        .CheckInvariantAsync(consumers => consumers.AssertCaughtUp(consumers.Log.Revision));

    [Simulated(Executions = 500)]
    [Covers(typeof(ClientWatcher), typeof(ClientWatchStream), typeof(ProgressRequests), typeof(WatchService))]
    public Task A_watch_misses_nothing_when_its_stream_breaks() => CheckReconnectsAsync(mergesWatches: false);

    [Simulated(Executions = 3000)]
    [Trait("Category", "Long")]
    public Task Shared_watches_miss_nothing_when_their_stream_breaks() => CheckReconnectsAsync(mergesWatches: true);

    [Simulated(Executions = 300)]
    [Covers(typeof(WatchOutage))]
    public Task An_outage_is_linearizable() => Concurrently.Test(CreateOutage)
        .Operation(Values, (state, cause) => state.Outage.Interrupted(new IOException(cause)), "Interrupted")
        .Operation(state => state.Outage.Connected())
        .Operation(state => state.Outage.IsActive)
        .Operation(state => state.Outage.Failure is { } failure ? $"{failure.InnerException}" : null, "Failure")
        .Operation(state => state.Clock.Advance(seconds: 10))
        .CheckAsync();

    private static ConcurrentTest<T> Consuming<T>(Func<T> create)
        where T : Consumers => Concurrently.Test(create)
        .Operation(consumers => consumers.All[1].Start(), "StartSecond")
        .Operation(Indexes, (consumers, index) => consumers.All[index].RequestProgressAsync(), "RequestProgress")
        .Operation(consumers => consumers.All[0].Dispose(), "StopFirst").OnThread(3)
        .WithMaxCalls(before: 2, after: 1);

    private static Task CheckReconnectsAsync(bool mergesWatches) => Consuming(() => new MemberConsumers(mergesWatches))
        .Operation(consumers => consumers.Put())
        .Operation(consumers => consumers.Member.Channel.Break())
        .CheckInvariantAsync(consumers => consumers.AssertCaughtUp(consumers.Member.Store.CurrentRevision));

    private static (WatchOutage Outage, SteppedClock Clock) CreateOutage()
    {
        var clock = new SteppedClock();
        return (new WatchOutage(clock), clock);
    }

    /// <summary>Two consumers, of which the first is started.</summary>
    private abstract class Consumers : IDisposable
    {
        public WatchConsumer[] All { get; private set; } = [];

        public void AssertCaughtUp(long revision) => Array.ForEach(All, consumer => consumer.AssertCaughtUp(revision));

        public virtual void Dispose() => Array.ForEach(All, static consumer => consumer.Dispose());

        protected void Open(Func<ClientWatchOptions, CancellationToken, WatchHandle> watch)
        {
            All = [new WatchConsumer(watch), new WatchConsumer(watch)];
            All[0].Start();
        }
    }

    private sealed class HubConsumers : Consumers
    {
        public HubConsumers()
        {
            Hub = new WatchHub(Log.Open, new VigilClientOptions { SharedEventsMax = 1 }, new PoolSpawner());
            Open((options, stop) => new WatchHandle(new WatchFeed(options, Merge, Log.ReadAsync, Log.ReadAsync), stop));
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

        public override void Dispose()
        {
            base.Dispose();
            Member.Dispose();
        }
    }
}
