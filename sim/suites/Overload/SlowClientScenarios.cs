using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using static Vigil.Sim.Suites.SmallCluster;

namespace Vigil.Sim.Suites;

/// <summary>Slow clients that never pause must all be served, and must not delay a fast client.</summary>
internal static class SlowClientScenarios
{
    private const int FastCalls = 3;

    /// <summary>The time in which a slow client must be served. Its own rate decides that time.</summary>
    private static readonly TimeSpan SlowBound = TimeSpan.FromHours(1);

    /// <summary>Clients list keys slowly, with each kind of request that returns a range.</summary>
    public static async Task ListAsync(SimWorld world)
    {
        var small = await StartAsync(world, members: 1);
        var cluster = small.Cluster;
        var pairs = await small.FillAsync("k", cluster.Draw.OneOf("keys", [3, 8, 24]));
        var slowLists = world.Repeat("slow list", cluster.Draw.OneOf("slow lists", [1, 2, 12]))
            .Select(_ => RequireListAsync("a slow list", DrawRate(cluster), SlowBound))
            .ToList();
        await world.Delay(TimeSpan.FromSeconds(1));
        await RequireListAsync("a fast list", rate: null, bound: null);
        await Task.WhenAll(slowLists);
        await small.RequireIdleAsync();

        Task RequireListAsync(string what, int? rate, TimeSpan? bound)
        {
            var kv = new KV.KVClient(small.Connect(cluster.Elected, rate));
            var kind = cluster.Draw.Below("list kind", 4);
            return small.RequireServedAsync(what, async () => RequirePairs(await ReadAsync(kv, kind)), bound);
        }

        void RequirePairs(IEnumerable<KeyValue> kvs) => RequireSame(cluster, pairs, kvs);
    }

    /// <summary>Many watchers read large events slowly.</summary>
    public static async Task WatchAsync(SimWorld world)
    {
        var small = await StartAsync(world, members: 1);
        var cluster = small.Cluster;
        await small.FillAsync("config", keys: 1, ValueBytes / 2);
        var pairs = await small.FillAsync("k", keys: 6, ValueBytes / 2);
        var slowWatches = world.Repeat("slow watch", 50)
            .Select(_ => small.RequireServedAsync("a slow watch", () => WatchAllAsync(DrawRate(cluster)), SlowBound))
            .ToList();
        var kv = new KV.KVClient(small.Connect(cluster.Elected));
        foreach (var _ in world.Repeat("fast call", FastCalls))
        {
            await world.Delay(TimeSpan.FromSeconds(1));
            await small.RequireServedAsync("a fast read", () => kv.RangeAsync(RangeOf("config")).ResponseAsync);
            await small.RequireServedAsync("a fast watch", () => WatchAllAsync(rate: null));
        }

        await Task.WhenAll(slowWatches);
        await small.RequireIdleAsync();

        async Task WatchAllAsync(int? rate)
        {
            using var call = new Watch.WatchClient(small.Connect(cluster.Elected, rate)).Watch();
            await call.RequestStream.WriteAsync(WatchOf("k"));
            var delivered = new List<KeyValue>();
            while (delivered.Count < pairs.Count && await call.ResponseStream.MoveNext())
            {
                delivered.AddRange(call.ResponseStream.Current.Events.Select(static change => change.Kv));
            }

            RequireSame(cluster, pairs, delivered);
        }
    }

    /// <summary>One client sends many large puts over a slow link.</summary>
    public static async Task UploadAsync(SimWorld world)
    {
        var small = await StartAsync(world, members: 1);
        var member = small.Cluster.Elected;
        var slow = new KV.KVClient(small.Connect(member, bytesPerSecond: ValueBytes));
        var slowPuts = world.Repeat("slow put", 30)
            .Select(number => small.RequireServedAsync("a slow put", () => PutAsync(slow, number), SlowBound))
            .ToList();
        var fast = new KV.KVClient(small.Connect(member));
        foreach (var number in world.Repeat("fast call", FastCalls))
        {
            await world.Delay(TimeSpan.FromSeconds(1));
            await small.RequireServedAsync("a fast put", () => PutAsync(fast, number));
        }

        await Task.WhenAll(slowPuts);
        await small.RequireIdleAsync();
    }

    /// <summary>One connection carries as many large puts as may wait for memory.</summary>
    public static async Task ShareConnectionAsync(SimWorld world)
    {
        var small = await StartAsync(world, members: 1, isHeapFull: world.Choose("full heap", 2) == 0);
        var kv = new KV.KVClient(small.Connect(small.Cluster.Elected));
        var bound = small.Cluster.Options.RequestTimeout;
        var puts = world.Repeat("put", small.Plan.MaxWaitingRequests)
            .Select(number => small.RequireServedAsync("a put in a burst", () => PutAsync(kv, number), bound));
        await Task.WhenAll([.. puts]);
        await small.RequireIdleAsync();
    }

    /// <summary>Requires that a client has received exactly the expected pairs.</summary>
    public static void RequireSame(
        ModeledCluster cluster, List<(string Key, string Value)> expected, IEnumerable<KeyValue> actual)
    {
        var received = actual.Select(static kv => (kv.Key.ToStringUtf8(), kv.Value.ToStringUtf8()));
        cluster.Require(received.SequenceEqual(expected), Law.Served, "a client received other pairs than were put");
    }

    /// <summary>Draws a rate of 60, 300 or 1,000 KB per second.</summary>
    private static int DrawRate(ModeledCluster cluster) => cluster.Draw.OneOf("rate", [60, 300, 1_000]) * 1_000 / Scale;

    private static Task<PutResponse> PutAsync(KV.KVClient kv, int number) =>
        kv.PutAsync(new() { Key = Bytes($"k/{number}"), Value = Value }).ResponseAsync;

    private static async Task<IEnumerable<KeyValue>> ReadAsync(KV.KVClient kv, int kind)
    {
        var range = RangeOf("k");
        switch (kind)
        {
            case 0:
                return (await kv.RangeAsync(range)).Kvs;
            case 1:
                range.SortTarget = RangeRequest.Types.SortTarget.Mod;
                return (await kv.RangeAsync(range)).Kvs;
            case 2:
                var nested = new TxnRequest { Success = { new RequestOp { RequestRange = range } } };
                var txn = await kv.TxnAsync(new() { Success = { new RequestOp { RequestTxn = nested } } });
                return txn.Responses[0].ResponseTxn.Responses[0].ResponseRange.Kvs;
            default:
                using (var call = kv.RangeStream(range))
                {
                    var kvs = new List<KeyValue>();
                    while (await call.ResponseStream.MoveNext())
                    {
                        kvs.AddRange(call.ResponseStream.Current.RangeResponse.Kvs);
                    }

                    return kvs;
                }
        }
    }
}
