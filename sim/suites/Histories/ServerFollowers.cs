using System.Globalization;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Embedded;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>The programs with which consumers follow a cluster.</summary>
internal sealed class ServerFollowers(SimProcess process, CallInvoker[] members, bool merges)
{
    private static readonly KeySelector Range = KeySelector.Prefix(HistoryPoint.Watched);

    private readonly VigilClient _client =
        new(members, new VigilClientOptions { MergeWatches = merges }, process.Clock, process, process);

    private int _attempts;

    /// <summary>Follows until an error or the cancellation. Returns to be called again after an outage.</summary>
    public async Task FollowAsync(HistoryConsumer consumer, CancellationToken stop)
    {
        try
        {
            await (consumer.Kind switch
            {
                FollowerKind.ClientWatch => FollowClientAsync(consumer, stop),
                FollowerKind.StoreWatch => FollowStoreAsync(consumer, stop),
                _ => FollowRawAsync(consumer, members[_attempts++ % members.Length], stop),
            });
        }
        catch (Exception e) when (e is RpcException or IOException && consumer.MayFailInOutage)
        {
            // The first snapshot of a watch fails if no server can be reached.
            await Task.Delay(TimeSpan.FromSeconds(1), process.Clock, stop);
        }
    }

    private static void Deliver(HistoryConsumer consumer, RangeResponse snapshot) => consumer.OnSnapshot(
        snapshot.Header.Revision,
        snapshot.Kvs.Select(static kv => KeyValuePair.Create(kv.Key.ToStringUtf8(), kv.Value.ToStringUtf8())));

    private static void Deliver(HistoryConsumer consumer, WatchResponse response)
    {
        foreach (var change in response.Events)
        {
            var value = change.Type == Event.Types.EventType.Put ? change.Kv.Value.ToStringUtf8() : null;
            consumer.OnEvent(new KeyChange(change.Kv.ModRevision, change.Kv.Key.ToStringUtf8(), value));
        }
    }

    private async Task FollowStoreAsync(HistoryConsumer consumer, CancellationToken stop)
    {
        consumer.IsConnecting = true;
        await using var store = await VigilStore.ConnectAsync(_client, stop);
        consumer.IsConnecting = false;
        await consumer.FollowStoreAsync(store, process.Clock, stop);
    }

    private async Task FollowClientAsync(HistoryConsumer consumer, CancellationToken stop)
    {
        var options = ClientWatchOptions.For(KeySelector.Prefix(consumer.Prefix)) with
        {
            SnapshotFirst = true,
            Resync = consumer.Resyncs,
            CursorStore = consumer,
            CursorName = "position",
        };
        await foreach (var response in _client.WatchAsync(options, stop))
        {
            if (response.Snapshot is { } snapshot)
            {
                Deliver(consumer, snapshot);
            }

            Deliver(consumer, response);
            await consumer.ProcessAsync(response.Position, process.Clock, stop);
        }
    }

    /// <summary>Does what etcd's clients do: resumes after its last event, and lists again after the error.</summary>
    private async Task FollowRawAsync(HistoryConsumer consumer, CallInvoker member, CancellationToken stop)
    {
        // A call ends before long, since nothing else tells this client of a silent failure.
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(8), process.Clock);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        var call = new CallOptions(cancellationToken: ending.Token);
        try
        {
            while (true)
            {
                if (consumer.Revision is { } revision)
                {
                    await WatchRawAsync(consumer, member, revision + 1, call);
                }

                var list = new RangeRequest { Key = Range.Key, RangeEnd = Range.RangeEnd };
                Deliver(consumer, await new KV.KVClient(member).RangeAsync(list, call));
            }
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            // The next call goes to another member.
        }
    }

    /// <summary>Returns when the server reports a compaction.</summary>
    private static async Task WatchRawAsync(HistoryConsumer consumer, CallInvoker member, long start, CallOptions call)
    {
        using var watch = new Watch.WatchClient(member).Watch(call);

        // Lua writes numbers with 14 significant digits.
        var invariant = CultureInfo.InvariantCulture;
        var sent = (long)double.Parse(start.ToString("g14", invariant), invariant);
        var create = new WatchCreateRequest { Key = Range.Key, RangeEnd = Range.RangeEnd, StartRevision = sent };
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = create }, call.CancellationToken);
        while (await watch.ResponseStream.MoveNext(call.CancellationToken))
        {
            var response = watch.ResponseStream.Current;
            if (response.CompactRevision > 0)
            {
                return;
            }

            Deliver(consumer, response);
        }

        throw new RpcException(new Status(StatusCode.Unavailable, "The server has ended the stream."));
    }
}
