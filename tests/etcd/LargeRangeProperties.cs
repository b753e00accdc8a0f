using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Embedded;
using Vigil.Sim.Etcd;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>Ranges and backlogs arrive in parts, whatever their size and the speed of the link.</summary>
public sealed class LargeRangeProperties
{
    private const int Keys = 60;
    private const int KeysPerRevision = 3;
    private const int ValueBytes = 1000;

    private static readonly KeySelector Range = KeySelector.Prefix("p/");
    private static readonly ClientWatchOptions Resync =
        ClientWatchOptions.For(Range) with { StartRevision = 1, Resync = true };

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 40)]
    public Task A_range_arrives_on_a_slow_link(SimEtcd etcd) => ObservedLink.RunAsync(etcd, async link =>
    {
        await using var client = link.Connect();
        await client.CompactAsync(await FillAsync(client));
        await using var store = await VigilStore.ConnectAsync(client);
        var descending = new Core.RangeOp(Core.KeyRange.Prefix("p/")) { SortOrder = Core.SortOrder.Descend };

        // At the lower speed, even one pair takes longer than the time limit of a request.
        link.BytesPerSecond = link.Choose("speed", 4 * ValueBytes, ValueBytes / 6);
        var read = link.Choose<Func<Task<int>>>(
            "reader",
            () => CountSnapshotAsync(client, Resync),
            () => CountSnapshotAsync(client, Resync with { SnapshotFirst = true }),
            async () =>
            {
                await using var cache = await RangeCache.OpenAsync(client, Range, default);
                return cache.Current.All.Count;
            },
            async () => await store.ScanAsync(Core.KeyRange.Prefix("p/")).CountAsync(),
            async () => await store.ScanAsync(descending).CountAsync());

        Assert.Equal(Keys, await read());
    });

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 10)]
    public Task A_snapshot_shows_one_revision_although_the_store_changes_after_each_page(SimEtcd etcd) =>
        ObservedLink.RunAsync(etcd, async link =>
        {
            await using var client = link.Connect();
            await FillAsync(client);
            var compacts = link.Choose("compacts", true, false);
            link.OnResponse = async response =>
            {
                if (response is RangeResponse)
                {
                    var put = await client.PutAsync("p/last", $"{link.Reads}");
                    await (compacts ? client.CompactAsync(put.Header.Revision) : Task.CompletedTask);
                }
            };

            var first = await client.WatchAsync(Resync with { SnapshotFirst = true }).FirstAsync();

            var pairs = first.Snapshot!.Kvs.Select(static kv => KeyValuePair.Create(
                kv.Key.ToStringUtf8(), kv.Value.ToStringUtf8()));
            Assert.Equal(etcd.Contents("p/", first.Header.Revision), pairs);
        });

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 2)]
    public Task A_snapshot_that_can_never_arrive_is_an_error(SimEtcd etcd) => ObservedLink.RunAsync(etcd, async link =>
    {
        await using var client = link.Connect();
        await client.CompactAsync(await FillAsync(client));
        link.OnResponse = static response => response is RangeResponse { Kvs.Count: > 0 }
            ? throw new RpcException(new Status(StatusCode.Unavailable, "The proxy has reset the call."))
            : Task.CompletedTask;

        var failure = await Assert.ThrowsAsync<RpcException>(() => CountSnapshotAsync(client, Resync));

        Assert.Contains("The server responds, but", failure.Status.Detail, StringComparison.Ordinal);
    });

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 20)]
    public Task A_backlog_needs_room_for_only_one_revision(SimEtcd etcd) => ObservedLink.RunAsync(etcd, async link =>
    {
        await using var client = link.Connect(new() { FragmentedBytesMax = (KeysPerRevision + 1) * ValueBytes });
        await FillAsync(client);
        await using var store = await VigilStore.ConnectAsync(client);
        var options = StoreWatchOptions.For(Core.KeyRange.Prefix("p/")) with { StartRevision = 1 };

        var events = 0;
        await foreach (var response in store.WatchAsync(options))
        {
            Assert.Equal(0, response.Events.Count % KeysPerRevision);
            if ((events += response.Events.Count) == Keys)
            {
                break;
            }
        }
    });

    private static async Task<int> CountSnapshotAsync(VigilClient client, ClientWatchOptions options) =>
        (await client.WatchAsync(options).FirstAsync()).Snapshot!.Kvs.Count;

    private static async Task<long> FillAsync(VigilClient client)
    {
        var (value, revision) = (ByteString.CopyFromUtf8(new string('v', ValueBytes)), 0L);
        foreach (var numbers in Enumerable.Range(0, Keys).Chunk(KeysPerRevision))
        {
            var puts = numbers.Select(number => new RequestOp
            {
                RequestPut = new() { Key = ByteString.CopyFromUtf8($"p/{number:d3}"), Value = value },
            });
            revision = (await client.TxnAsync(new TxnRequest { Success = { puts } })).Header.Revision;
        }

        return revision;
    }
}
