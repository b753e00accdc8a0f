using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Tests <c>RangeStream</c> while others write: its parts together are the answer of <c>Range</c> at one revision.
/// </summary>
internal static class RangeStreamTest
{
    /// <summary>The mark that a stream of several parts was compared.</summary>
    public const string SeveralParts = nameof(SeveralParts);

    /// <summary>Enough for three parts.</summary>
    private const int Keys = 45;

    private static readonly long[] Limits = [0, 1, 10, 11, 30, 31, 1L << 31, (1L << 32) + 1, long.MaxValue];

    /// <summary>Runs one execution.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var cluster = await VigilCluster.StartAsync(world);
        await cluster.RunClientsAsync(3, async (process, _) =>
        {
            var caller = new RetryingCaller(world, cluster, process);
            foreach (var round in world.Repeat("round", 2 + world.Choose("times", 4)))
            {
                var (write, read) = (DrawWrite(world), DrawRead(world));
                await caller.CallAsync((member, to) => new KV.KVClient(member).TxnAsync(write, to).ResponseAsync);
                await caller.CallAsync((member, to) => CompareAsync(world, new KV.KVClient(member), read, to));
            }
        });
        await cluster.CheckAtRestAsync();
    }

    private static TxnRequest DrawWrite(SimWorld world)
    {
        var deleted = world.Choose("deleted", Keys);
        return new TxnRequest
        {
            Success =
            {
                Enumerable.Range(0, Keys).Select(key => key == deleted
                    ? new RequestOp { RequestDeleteRange = new() { Key = KeyOf(key) } }
                    : new RequestOp { RequestPut = new() { Key = KeyOf(key), Value = KeyOf(deleted) } }),
            },
        };
    }

    private static RangeRequest DrawRead(SimWorld world) => new()
    {
        Key = KeyOf(world.Choose("first", 5)),
        RangeEnd = world.Choose("has end", 2) == 1 ? KeyOf(Keys - 3) : ByteString.CopyFrom(0),
        Limit = Limits[world.Choose("limit", Limits.Length)],
        Revision = world.Choose("earlier", 4) == 3 ? 2 : 0,
        KeysOnly = world.Choose("keys only", 4) == 3,
        CountOnly = world.Choose("count only", 8) == 7,
    };

    private static async Task<RangeResponse> CompareAsync(
        SimWorld world, KV.KVClient kv, RangeRequest request, CallOptions options)
    {
        var (joined, parts) = (new RangeResponse(), 0);
        using var stream = kv.RangeStream(request, options);
        for (; await stream.ResponseStream.MoveNext(); parts++)
        {
            joined.MergeFrom(stream.ResponseStream.Current.RangeResponse);
        }

        var revision = request.Revision > 0 ? request.Revision : joined.Header.Revision;
        var whole = await kv.RangeAsync(new RangeRequest(request) { Revision = revision }, options);
        if ((joined.Count, joined.More) != (whole.Count, whole.More) || !joined.Kvs.Equals(whole.Kvs))
        {
            world.Fail(
                "SameRange",
                $"{request.ToText()} was streamed as {joined.ToText()}, but the range at {revision} "
                + $"is {whole.ToText()}");
        }

        if (parts > 1)
        {
            world.Reach(SeveralParts);
        }

        return whole;
    }

    private static ByteString KeyOf(int number) => ByteString.CopyFromUtf8($"k{number:00}");
}
