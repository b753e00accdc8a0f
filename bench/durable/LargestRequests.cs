using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vigil.Api;
using Vigil.Sim.Audit;

namespace Vigil.Bench.Durable;

/// <summary>Each kind of request at its largest, for a member that gets keys with values of 100 KB.</summary>
/// <param name="member">The member.</param>
/// <param name="keys">The number of keys, a multiple of 40. The last quarter has a lease.</param>
internal sealed class LargestRequests(MemberProcess member, int keys) : IDisposable
{
    private const int ValueBytes = 100_000;
    private const int TxnOpsMax = 128;
    private const long LeaseId = 1;
    private static readonly ByteString End = ByteString.CopyFromUtf8("key0");

    private readonly HttpClient _http = new();
    private readonly GrpcChannel _channel =
        GrpcChannel.ForAddress(member.Url, new GrpcChannelOptions { MaxReceiveMessageSize = null });

    /// <summary>The requests by their names, in the order in which they must run. Each says what it got.</summary>
    public IReadOnlyList<(string Name, Func<Task<string>> Run)> All =>
    [
        ($"fill with {(long)keys * ValueBytes / 1_000_000:n0} MB", FillAsync),
        ("put of 1.5 MB", () => ServedAsync(Kv.PutAsync(new() { Key = End, Value = RandomValue(1_500_000) }))),
        ("all keys without values", () => RangeAsync(request => request.KeysOnly = true)),
        ("range of all", () => RangeAsync(_ => { })),
        ("first of all by value", () => RangeAsync(request => (request.Limit, request.SortTarget, request.SortOrder) =
            (1, RangeRequest.Types.SortTarget.Value, RangeRequest.Types.SortOrder.Ascend))),
        ("put and 127 ranges of all", PutAndRangeAsync),
        ("put if all values differ from one", CompareAsync),
        ("largest range, then 32 from 8 clients", () => FindLargestAsync(n => Kv.RangeAsync(RangeOf(n)).ResponseAsync)),
        ("the same as JSON", () => FindLargestAsync(RangeAsJsonAsync)),
        ("`ignore_value` on 127 keys", () => KeepAsync(TxnOpsMax - 1)),
        ("… on 100 keys, 32 times from 8 clients", () => RepeatAsync(() => KeepAsync(100))),
        ("`RangeStream` of all", StreamRangeAsync),
        ("watch from the first revision", () => WatchAsync(prevKv: false, onlyDeletes: false)),
        ("`HashKV`", () => ServedAsync(Maintenance.HashKVAsync(new HashKVRequest()))),
        ("backup", BackUpAsync),
        ("revoke of a quarter", () => ServedAsync(Leases.LeaseRevokeAsync(new() { ID = LeaseId }))),
        ("delete of all with `prev_kv`", () =>
            ServedAsync(Kv.DeleteRangeAsync(new() { Key = KeyOf(0), RangeEnd = End, PrevKv = true }))),
        ("watch of all deletes", () => WatchAsync(prevKv: false, onlyDeletes: true)),
        ("… with `prev_kv`", () => WatchAsync(prevKv: true, onlyDeletes: true)),
        ("compaction and `defrag`", CompactAsync),
    ];

    private KV.KVClient Kv => new(_channel);

    private Lease.LeaseClient Leases => new(_channel);

    private Maintenance.MaintenanceClient Maintenance => new(_channel);

    /// <summary>Whether a request was refused by a limit, and not because an allocation has failed.</summary>
    public static bool IsRefusal(RpcException e) =>
        e.Status.Detail.StartsWith("vigil: out of memory: ", StringComparison.Ordinal)
        || e.Status.Detail.StartsWith("vigil: the transaction compares ", StringComparison.Ordinal)
        || e.Status.Detail == "etcdserver: too many requests";

    /// <summary>Puts a small key 50 times a second, until a task has ended.</summary>
    public async Task<string> PutUntilAsync(Task task)
    {
        while (await Task.WhenAny(task, Task.Delay(20)) != task)
        {
            await Kv.PutAsync(new PutRequest { Key = End, Value = RandomValue(1000) });
        }

        return "served";
    }

    public void Dispose()
    {
        _channel.Dispose();
        _http.Dispose();
    }

    private static ByteString KeyOf(int number) =>
        ByteString.CopyFromUtf8(FormattableString.Invariant($"key/{number:d9}"));

    private static ByteString RandomValue(int bytes) => ByteString.CopyFrom(RandomNumberGenerator.GetBytes(bytes));

    private static RangeRequest RangeOf(int limit) => new() { Key = KeyOf(0), RangeEnd = End, Limit = limit };

    private static RequestOp SmallPut() => new() { RequestPut = new() { Key = End } };

    private static async Task<string> ServedAsync<T>(AsyncUnaryCall<T> call)
    {
        await call;
        return "served";
    }

    private static async Task<bool> IsServedAsync(Task call)
    {
        try
        {
            await call;
            return true;
        }
        catch (RpcException e) when (IsRefusal(e))
        {
            return false;
        }
    }

    private static async Task<string> RepeatAsync(Func<Task> call)
    {
        var served = 0;
        await Parallel.ForAsync(
            0, 32, new ParallelOptions { MaxDegreeOfParallelism = 8 },
            async (_, _) => Interlocked.Add(ref served, await IsServedAsync(call()) ? 1 : 0));
        return $"{served} served, {32 - served} refused";
    }

    /// <summary>Bisects the number of keys that are served.</summary>
    private async Task<string> FindLargestAsync(Func<int, Task> range)
    {
        var (served, refused) = (1, keys + 1);
        while (refused - served > 10)
        {
            var middle = (served + refused) / 2;
            (served, refused) = await IsServedAsync(range(middle)) ? (middle, refused) : (served, middle);
        }

        return $"{served * ValueBytes / 1_000_000} MB; {await RepeatAsync(() => range(served))}";
    }

    private async Task<string> FillAsync()
    {
        var value = RandomValue(ValueBytes);
        await Leases.LeaseGrantAsync(new LeaseGrantRequest { ID = LeaseId, TTL = 36_000 });
        await Parallel.ForAsync(0, keys / 10, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (batch, stop) =>
        {
            var puts = Enumerable.Range(10 * batch, 10).Select(i => new RequestOp
            {
                RequestPut = new() { Key = KeyOf(i), Value = value, Lease = i < keys / 4 * 3 ? 0 : LeaseId },
            });
            await Kv.TxnAsync(new TxnRequest { Success = { puts } }, cancellationToken: stop);
        });
        return "served";
    }

    private Task<string> RangeAsync(Action<RangeRequest> change)
    {
        var request = RangeOf(limit: 0);
        change(request);
        return ServedAsync(Kv.RangeAsync(request));
    }

    private async Task RangeAsJsonAsync(int limit)
    {
        using var response = await _http.PostAsJsonAsync(
            $"{member.Url}/v3/kv/range", new { key = KeyOf(0).ToBase64(), range_end = End.ToBase64(), limit });
        if (!response.IsSuccessStatusCode)
        {
            var error = await response.Content.ReadFromJsonAsync<JsonElement>();
            throw new RpcException(
                new Status((StatusCode)error.GetProperty("code").GetInt32(), $"{error.GetProperty("message")}"));
        }
    }

    private Task<string> PutAndRangeAsync()
    {
        var ranges = Enumerable.Repeat(new RequestOp { RequestRange = RangeOf(limit: 0) }, TxnOpsMax - 1);
        return ServedAsync(Kv.TxnAsync(new TxnRequest { Success = { SmallPut(), ranges } }));
    }

    private Task<string> CompareAsync()
    {
        var compare = new Compare
        {
            Key = KeyOf(0),
            RangeEnd = End,
            Target = Compare.Types.CompareTarget.Value,
            Result = Compare.Types.CompareResult.NotEqual,
            Value = End,
        };
        return ServedAsync(Kv.TxnAsync(new TxnRequest { Compare = { compare }, Success = { SmallPut() } }));
    }

    private Task<string> KeepAsync(int count)
    {
        var puts = Enumerable.Range(0, count)
            .Select(i => new RequestOp { RequestPut = new() { Key = KeyOf(i), IgnoreValue = true } });
        return ServedAsync(Kv.TxnAsync(new TxnRequest { Success = { puts } }));
    }

    private async Task<string> StreamRangeAsync()
    {
        using var call = Kv.RangeStream(RangeOf(limit: 0));
        var counts = call.ResponseStream.ReadAllAsync().Select(part => part.RangeResponse.Kvs.Count);
        return $"{await counts.SumAsync():n0} keys";
    }

    private async Task<string> BackUpAsync()
    {
        using var call = Maintenance.Snapshot(new SnapshotRequest());
        var sizes = call.ResponseStream.ReadAllAsync().Select(part => (long)part.Blob.Length);
        return $"{await sizes.SumAsync() / 1_000_000:n0} MB";
    }

    /// <summary>Watches from the first revision, until there were as many events as keys.</summary>
    private async Task<string> WatchAsync(bool prevKv, bool onlyDeletes)
    {
        var request = new WatchCreateRequest { Key = KeyOf(0), RangeEnd = End, StartRevision = 1, PrevKv = prevKv };
        request.Filters.Add(onlyDeletes ? [WatchCreateRequest.Types.FilterType.Noput] : []);
        using var call = new Watch.WatchClient(_channel).Watch();
        await call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = request });
        var seen = 0;
        while (seen < keys && await call.ResponseStream.MoveNext())
        {
            if (call.ResponseStream.Current.Canceled)
            {
                return $"canceled: {call.ResponseStream.Current.CancelReason}";
            }

            seen += call.ResponseStream.Current.Events.Count;
        }

        return seen >= keys ? $"{seen:n0} events" : throw new InvalidOperationException("The watch ended early.");
    }

    private async Task<string> CompactAsync()
    {
        var revision = (await Kv.PutAsync(SmallPut().RequestPut)).Header.Revision;
        await Kv.CompactAsync(new CompactionRequest { Revision = revision, Physical = true });
        await Maintenance.DefragmentAsync(new DefragmentRequest());
        return $"{(await Maintenance.StatusAsync(new StatusRequest())).DbSize / 1_000_000} MB left";
    }
}
