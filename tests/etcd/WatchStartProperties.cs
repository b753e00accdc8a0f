using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Etcd;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>A watch starts before the later calls of its client, regardless of when it is enumerated.</summary>
public sealed class WatchStartProperties
{
    private const int Writes = 3;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 60)]
    public async Task A_watch_delivers_the_later_writes_of_its_client(SimEtcd etcd)
    {
        var run = await WatchAndWriteAsync(etcd);

        Assert.Equal(Writes, run.Acknowledged.Count);
        Assert.Equal(run.Acknowledged, run.Delivered);
    }

    [EtcdProperty(Members = 3, Executions = 300)]
    [Trait("Category", "Long")]
    public async Task Under_faults_a_watch_delivers_those_writes_or_fails(SimEtcd etcd) =>
        (await WatchAndWriteAsync(etcd)).AssertDelivered();

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 20)]
    public async Task A_watch_delivers_the_writes_of_others_after_a_read_or_a_pause(SimEtcd etcd)
    {
        var run = new Run(etcd);
        await etcd.PutAsync("c/old", "");
        etcd.StartClient("app", run.WatchAnotherClientAsync);
        await etcd.RunAsync();
        await etcd.SettleAsync();

        Assert.Equal(Assert.Single(run.Acknowledged), Assert.Single(run.Delivered));
    }

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 40)]
    public async Task A_watch_delivers_each_kind_of_later_write(SimEtcd etcd)
    {
        var (written, delivered) = (0L, 0L);
        etcd.StartClient("app", async app =>
        {
            var (client, key) = (app.Client, KeySelector.Exactly("key"));
            var lease = await client.GrantLeaseAsync(TimeSpan.FromHours(1), default);
            await client.PutAsync(new PutRequest { Key = key.Key, Lease = lease.ID }, default);
            var watch = client.WatchAsync(ClientWatchOptions.For(key), default);
            var put = new TxnRequest { Success = { new RequestOp { RequestPut = new() { Key = key.Key } } } };
            var header = etcd.World.Choose("write", 3) switch
            {
                0 => (await client.DeleteAsync(key, default)).Header,
                1 => (await client.TxnAsync(put, default)).Header,
                _ => (await client.RevokeLeaseAsync(lease.ID, default)).Header,
            };
            written = header.Revision;
            delivered = (await watch.FirstAsync()).Events[0].Kv.ModRevision;
        });
        await etcd.RunAsync();

        Assert.Equal(etcd.Revision, written);
        Assert.Equal(written, delivered);
    }

    private static async Task<Run> WatchAndWriteAsync(SimEtcd etcd)
    {
        var run = new Run(etcd);
        etcd.StartClient("app", app => (run = new Run(etcd)).WatchAndWriteAsync(app));
        await etcd.RunAsync();
        await etcd.SettleAsync();
        return run;
    }

    /// <summary>One life of the application.</summary>
    private sealed class Run(SimEtcd etcd)
    {
        private readonly long _revisionAtStart = etcd.Revision;
        private Task _reading = Task.CompletedTask;
        private bool _isFromLast;

        /// <summary>The first revision that the watch must deliver if the write is acknowledged.</summary>
        private long _firstRequired;

        public List<long> Acknowledged { get; } = [];

        public List<long> Delivered { get; } = [];

        public async Task WatchAndWriteAsync(EtcdApp app)
        {
            var client = app.Connect(new() { MergeWatches = Chance("merges"), RoundRobin = Chance("round robin") });
            var (watcher, prefix) = Chance("namespace") ? (client.WithNamespace("c/"), "") : (client, "c/");
            var writesBeforeReading = etcd.World.Choose("writes before reading", Writes + 1);
            var options = ClientWatchOptions.For(KeySelector.Prefix(prefix)) with
            {
                FromLastRevision = Chance("from last"),
                CursorStore = Chance("saves") ? new MemoryCursorStore() : null,
                CursorName = "app",

                // A caller that is waiting for the confirmation orders its own calls.
                CreatedNotify = Chance("confirms") && writesBeforeReading > 0,
            };

            _isFromLast = options.FromLastRevision;
            _ = watcher.WatchAsync(options, default);
            var watch = watcher.WatchAsync(options, default);
            await WriteAsync(client, writesBeforeReading);
            _reading = ReadAsync(watch);
            await WriteAsync(client, Writes - writesBeforeReading);
        }

        public async Task WatchAnotherClientAsync(EtcdApp app)
        {
            var client = app.Connect(new() { MergeWatches = Chance("merges"), WatchStartDelay = Second / 2 });
            var range = KeySelector.Prefix("c/");
            var watch = client.WatchAsync(ClientWatchOptions.For(range), default);
            await (etcd.World.Choose("call", 3) switch
            {
                0 => client.GetAsync(range, default),
                1 => client.GetStreamAsync(new() { Key = range.Key }, default).CountAsync().AsTask(),
                _ => Task.Delay(Second, app.Clock),
            });
            await WriteAsync(app.Client, count: 1);
            _reading = ReadAsync(watch);
        }

        public void AssertDelivered()
        {
            var required = Acknowledged.Where(revision => revision >= _firstRequired);
            var expected = _reading.IsFaulted ? required.Where(Precedes) : required;
            Assert.Equal(expected, Delivered.Where(Acknowledged.Contains));
            Assert.True(_reading.Exception?.InnerException is null or WatchCompactedException or RpcException);

            bool Precedes(long revision) => revision <= Delivered.LastOrDefault();
        }

        private bool Chance(string site) => etcd.World.Choose(site, 2) == 1;

        private async Task WriteAsync(VigilClient client, int count)
        {
            for (var i = 0; i < count; i++)
            {
                try
                {
                    Acknowledged.Add((await client.PutAsync("c/key", "", default)).Header.Revision);
                }
                catch (RpcException e) when (e.StatusCode
                    is StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.ResourceExhausted)
                {
                    // The outcome is unknown, so the watch may or may not deliver the write.
                }
            }
        }

        private async Task ReadAsync(IAsyncEnumerable<WatchResponse> watch)
        {
            var mayStartLate = _isFromLast;
            await foreach (var response in watch)
            {
                if (mayStartLate && etcd.CompactRevision > _revisionAtStart && response.Events is [var newest])
                {
                    // The pair that was the newest at the start is gone, so the watch begins with a later pair.
                    _firstRequired = newest.Kv.ModRevision;
                }

                mayStartLate = false;
                Delivered.AddRange(response.Events.Select(change => change.Kv.ModRevision));
            }
        }
    }
}
