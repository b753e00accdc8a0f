using Vigil.Client;
using Vigil.Embedded;
using Vigil.Embedded.Remote;
using Vigil.Seams.Hosting;

namespace Vigil.Properties.Threads.Clients;

/// <summary>The watches of a store on a client start before its later calls.</summary>
[SharesWorker]
public sealed class RemoteStoreTests
{
    [Simulated(Executions = 30)]
    public Task A_watch_delivers_a_later_write() => Concurrently.Test(() => new Connected())
        .Operation(connected => connected.WatchAndPutAsync())
        .Operation(connected => VigilStore.ConnectAsync(connected.Client)).OnThread(2)
        .Operation(_ => Assert.ThrowsAsync<UriFormatException>(() => VigilStore.ConnectAsync(":")), "Malformed")
        .WithMaxCalls(before: 0, perThread: 1, after: 0)
        .CheckInvariantAsync(connected => Assert.Equal(connected.Member.Store.CurrentRevision, connected.Revision));

    [Simulated(Executions = 20)]
    public Task Reads_without_values_are_linearizable() => Concurrently.Test(() => new Connected())
        .Operation(connected => connected.CountKeysAsync())
        .Operation(connected => { connected.Member.Store.Put(new("a", "x")); }, "Put")
        .WithMaxCalls(before: 0, perThread: 1, after: 0)
        .CheckAsync();

    [Simulated(Executions = 20)]
    public Task Known_revisions_are_linearizable() => Concurrently.Test(() => new KnownRevisions())
        .Operation(Inputs.Revisions, (known, revision) => known.Observe(new() { Revision = revision }), "Observe")
        .Operation(Inputs.Revisions, (known, revision) => known.Reset(new() { Revision = revision }), "Reset")
        .Operation(known => known.Latest)
        .CheckAsync();

    private sealed class Connected : IDisposable
    {
        private readonly VigilStore _store;

        public Connected()
        {
            var options = new VigilClientOptions { WatchStartDelay = ClientClock.Skipped };
            Client = new VigilClient([Member.Channel], options, new ClientClock(), new OsEntropy());
            _store = VigilStore.ConnectAsync(Client).Result;
        }

        public ConnectedMember Member { get; } = new();

        public VigilClient Client { get; }

        public long Revision => _store.CurrentRevision;

        public async Task<long> CountKeysAsync() =>
            (await _store.GetAsync(new Core.RangeOp(Core.KeyRange.All) { KeysOnly = true })).Count;

        public async Task WatchAndPutAsync()
        {
            _ = _store.WatchAsync("unread");
            var before = Revision;
            var first = _store.WatchAsync("a").FirstAsync();
            var put = await _store.PutAsync("a", "x");
            var response = new StoreWatchResponse([await first], snapshot: null);
            Assert.InRange(response.Revision, before + 1, put.Revision);
        }

        public void Dispose()
        {
            _store.Dispose();
            Client.Dispose();
            Member.Dispose();
        }
    }
}
