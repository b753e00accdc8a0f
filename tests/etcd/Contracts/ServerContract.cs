using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Etcd.Contracts;

/// <summary>Sends raw requests that reveal each <see cref="Weakness"/> that needs no overload or slow disk.</summary>
internal sealed class ServerContract(Members members)
{
    /// <summary>The attempts to win a race, which a single attempt usually does.</summary>
    private const int MaxAttempts = 50;

    private static readonly WatchRequest Progress = new() { ProgressRequest = new() };
    private static readonly ByteString Key = ByteString.CopyFromUtf8("key");
    private static readonly ByteString Marker = ByteString.CopyFromUtf8("marker");

    private CallInvoker _leader = members.Connect(0);

    private KV.KVClient Kv => new(_leader);

    public async Task CheckAsync()
    {
        var version = await members.ReadVersionAsync();
        var leader = await members.FindLeaderAsync();
        _leader = members.Connect(leader);
        await CheckBacklogAsync();
        await CheckProgressAsync(version);
        await CheckCompactedWatchAsync();
        await CheckReadsAsync(version);
        await CheckComparisonsAsync(new KV.KVClient(members.Connect((leader + 1) % Members.Count)));
        await CheckTransfersAsync();
    }

    private static void Expect<T>(Weakness weakness, T expected, T actual) =>
        Assert.True(Equals(expected, actual), $"{weakness}: expected {expected}, but got {actual}.");

    private static WatchRequest Create(long start, long id = 0) =>
        new() { CreateRequest = new() { Key = Key, StartRevision = start, WatchId = id } };

    private static async Task<bool> SometimesAsync(Func<Task<bool>> attempt, int attempts = MaxAttempts)
    {
        while (attempts > 0 && !await attempt())
        {
            attempts--;
        }

        return attempts > 0;
    }

    private static async Task<WatchResponse> ReadAsync(
        AsyncDuplexStreamingCall<WatchRequest, WatchResponse> stream, Func<WatchResponse, bool> isWanted)
    {
        do
        {
            Assert.True(await stream.ResponseStream.MoveNext());
        }
        while (!isWanted(stream.ResponseStream.Current));
        return stream.ResponseStream.Current;
    }

    private async Task<long> PutAsync(ByteString key, ByteString? value = null, long lease = 0) =>
        (await Kv.PutAsync(new() { Key = key, Value = value ?? ByteString.Empty, Lease = lease })).Header.Revision;

    /// <summary>Sends requests, and returns all their responses: the event of a later watch marks the end.</summary>
    private async Task<List<WatchResponse>> SendAsync(
        AsyncDuplexStreamingCall<WatchRequest, WatchResponse> stream, params WatchRequest[] requests)
    {
        const long MarkerId = 99;
        WatchRequest marker = new() { CreateRequest = new() { Key = Marker, WatchId = MarkerId } };
        foreach (var request in requests.Append(marker))
        {
            await stream.RequestStream.WriteAsync(request);
        }

        List<WatchResponse> responses = [];
        await ReadAsync(stream, IsOfMarker);
        await PutAsync(Marker);
        await ReadAsync(stream, IsOfMarker);
        await stream.RequestStream.WriteAsync(new() { CancelRequest = new() { WatchId = MarkerId } });
        await ReadAsync(stream, IsOfMarker);
        return responses;

        bool IsOfMarker(WatchResponse response)
        {
            responses.AddRange(response.WatchId == MarkerId ? [] : [response]);
            return response.WatchId == MarkerId;
        }
    }

    private async Task<bool> GetsProgressAsync(long start)
    {
        using var stream = new Watch.WatchClient(_leader).Watch();
        return (await SendAsync(stream, Create(start), Progress)).Exists(static one => one.IsProgressNotify);
    }

    /// <summary>The backlog is one response, whatever its size.</summary>
    private async Task CheckBacklogAsync()
    {
        const int Revisions = 4;
        for (var i = 0; i < Revisions; i++)
        {
            await PutAsync(Key, ByteString.CopyFrom(new byte[900_000]));
        }

        using var stream = new Watch.WatchClient(_leader).Watch();
        await stream.RequestStream.WriteAsync(Create(start: 1));
        Expect(Weakness.LargeBatches, Revisions, (await ReadAsync(stream, static one => !one.Created)).Events.Count);
    }

    private async Task CheckProgressAsync(Version version)
    {
        Expect(Weakness.None, true, await GetsProgressAsync(start: 0));
        var isDropped = await SometimesAsync(async () => !await GetsProgressAsync(start: await PutAsync(Key)));
        Expect(Weakness.DroppedProgress, true, isDropped);

        var answersNextRevision = version < new Version(3, 5, 22) || version is { Minor: 6, Build: < 2 };
        Expect(Weakness.DroppedProgress, answersNextRevision, await GetsProgressAsync(await PutAsync(Key) + 1));
    }

    private async Task CheckCompactedWatchAsync()
    {
        const long Id = 7;
        const Weakness Stays = Weakness.CompactedWatchesStay;
        await Kv.CompactAsync(new() { Revision = await PutAsync(Key) });
        using var stream = new Watch.WatchClient(_leader).Watch();
        await stream.RequestStream.WriteAsync(Create(start: 1, Id));
        await ReadAsync(stream, static one => one.CompactRevision > 0);

        var reason = (await SendAsync(stream, Create(start: 0, Id)))[0].CancelReason;
        Expect(Stays, "mvcc: duplicate watch ID provided on the WatchStream", reason);
        Expect(Stays, 1, (await SendAsync(stream, Create(start: 0), Progress)).Count);
        var responses = await SendAsync(stream, new WatchRequest { CancelRequest = new() { WatchId = Id } });
        Expect(Stays, true, responses is [{ Canceled: true, WatchId: Id }]);
    }

    private async Task CheckReadsAsync(Version version)
    {
        var lease = (await new Lease.LeaseClient(_leader).LeaseGrantAsync(new() { TTL = 600 })).ID;
        await PutAsync(Key, lease: lease);
        var keys = await Kv.RangeAsync(new() { Key = Key, KeysOnly = true });
        Expect(Weakness.KeysOnlyWithoutLease, version < new Version(3, 7) ? lease : 0, keys.Kvs[0].Lease);

        var negative = new RequestOp { RequestRange = new() { Key = Key, Revision = -1 } };
        var failure = await Record.ExceptionAsync(() => Kv.TxnAsync(new() { Success = { negative } }).ResponseAsync);
        Expect(Weakness.NegativeRevisions, EtcdErrors.Compacted.Message, (failure as RpcException)?.Status.Detail);

        foreach (var key in "s/4 s/3 s/2 s/1".Split(' '))
        {
            await PutAsync(ByteString.CopyFromUtf8(key));
        }

        var oldest = await Kv.RangeAsync(new()
        {
            Key = ByteString.CopyFromUtf8("s/"),
            RangeEnd = ByteString.CopyFromUtf8("s0"),
            SortTarget = RangeRequest.Types.SortTarget.Mod,
            Limit = 1,
        });
        var found = (oldest.Kvs[0].Key.ToStringUtf8(), oldest.Count, oldest.More);
        Expect(Weakness.LimitBeforeSort, ("s/2", 4L, true), found);
    }

    private async Task CheckComparisonsAsync(KV.KVClient follower) => Expect(
        Weakness.StaleComparisons,
        true,
        await SometimesAsync(
            async () =>
            {
                var isCurrent = new Compare { Key = Key, Target = Compare.Types.CompareTarget.Mod };
                isCurrent.ModRevision = await PutAsync(Key);
                return !(await follower.TxnAsync(new() { Compare = { isCurrent } })).Succeeded;
            },
            attempts: 10 * MaxAttempts));

    /// <summary>Writes to the leader while it hands over its leadership.</summary>
    private async Task CheckTransfersAsync()
    {
        members.ExpectErrors(true);
        var isDropped = await SometimesAsync(async () =>
        {
            _leader = members.Connect(await members.FindLeaderAsync());
            var transfer = members.MoveLeaderAsync();
            var errors = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => WriteUntilAsync(transfer)));
            await transfer;
            return errors.SelectMany(static one => one).Contains((StatusCode.Unknown, "raft proposal dropped"));
        });
        Expect(Weakness.DroppedProposals, true, isDropped);
    }

    private async Task<List<(StatusCode, string)>> WriteUntilAsync(Task end)
    {
        List<(StatusCode, string)> errors = [];
        while (!end.IsCompleted)
        {
            if (await Record.ExceptionAsync(() => PutAsync(Key)) is RpcException failure)
            {
                errors.Add((failure.StatusCode, failure.Status.Detail));
            }
        }

        return errors;
    }
}
