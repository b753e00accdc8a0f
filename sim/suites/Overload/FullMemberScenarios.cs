using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using static Vigil.Sim.Suites.SmallCluster;

namespace Vigil.Sim.Suites;

/// <summary>Fills the memory of a member with state that stays. The member must reject more, and recover.</summary>
internal static class FullMemberScenarios
{
    /// <summary>Below the limit of 1,000 bytes for a key, with room for the suffix of a claim.</summary>
    private const int NameBytes = 950;

    /// <summary>Longer than a member needs to notice that its room has changed.</summary>
    private static readonly TimeSpan AlarmTime = TimeSpan.FromSeconds(30);

    /// <summary>Keys fill the index. The alarm ends by itself after they are deleted and compacted.</summary>
    public static async Task FillIndexAsync(SimWorld world)
    {
        var small = await StartAsync(world, members: world.Choose("members", 2) == 0 ? 1 : 3);
        var (cluster, member) = (small.Cluster, small.Cluster.Elected);
        var (kv, calls) = (new KV.KVClient(cluster.To(member)), cluster.CallsTo(member));
        var keys = 0;
        object end;
        while ((end = await calls.EndOfAsync(to => kv.PutAsync(PutOf(keys), to))) is PutResponse)
        {
            keys++;
            cluster.Require(keys * NameBytes <= HeapBytes, Law.MemoryBounded, $"{keys} keys don't fit in the heap");
        }

        calls.Check($"put {keys}", end, EtcdErrors.NoSpace);
        cluster.Require(keys * NameBytes > HeapBytes / 8, Law.Served, $"a member is full with only {keys} keys");
        await cluster.RequireWithinAsync(AlarmTime, IsAlarmRaised, Law.Timely, "a full member has raised no alarm");

        var range = RangeOf("k");
        await calls.AnswerAsync(to => kv.RangeAsync(new(range) { CountOnly = true }, to), read => read.Count == keys);
        small.DeletedBytes = keys * NameBytes;
        var deleted = await kv.DeleteRangeAsync(new() { Key = range.Key, RangeEnd = range.RangeEnd });
        await kv.CompactAsync(new() { Revision = deleted.Header.Revision, Physical = true });
        await cluster.RequireWithinAsync(AlarmTime, () => !IsAlarmRaised(), Law.Timely, "an empty store has an alarm");
        await small.RequireServedAsync("a put after the alarm", () => kv.PutAsync(PutOf(0)).ResponseAsync);
        await small.RequireIdleAsync();

        static PutRequest PutOf(int number) => new() { Key = Bytes($"k/{number}".PadRight(NameBytes)) };

        bool IsAlarmRaised() => cluster.Host.Assemblies.Any(one =>
            cluster.Members.Exists(full => one.Member.Alarms.IsRaised(full.Id, AlarmType.Nospace)));
    }

    /// <summary>Writes wait for a flush in a store with little free memory. The surplus is rejected.</summary>
    public static async Task FloodNearlyFullAsync(SimWorld world)
    {
        var small = await StartAsync(world, members: 1);
        var (cluster, member) = (small.Cluster, small.Cluster.Elected);
        var tenths = 7 + world.Choose("tenths", 3);
        for (var key = 0; member.Machine.Assembly?.Member.Budget.UsesAtMost(tenths) == true; key++)
        {
            await cluster.TryPutAsync(member, $"k/{key}".PadRight(NameBytes));
        }

        var value = Value.ToStringUtf8();
        var ends = await Task.WhenAll([.. world.Repeat("client", 24).Select(_ => WriteAsync())]);
        cluster.Require(ends.Any(static end => end is PutResponse), Law.Served, "no put of a flood was served");
        await small.RequireIdleAsync();

        async Task<object> WriteAsync()
        {
            await world.Delay(TimeSpan.FromMilliseconds(world.Choose("begins after", 40)));
            var end = await cluster.TryPutAsync(member, "flood", value);
            var isDocumented = end is not RpcException rejection
                || EtcdErrors.RequestTooManyRequests.Is(rejection) || EtcdErrors.NoSpace.Is(rejection);
            cluster.Require(isDocumented, Law.Served, $"a put of a flood ended with {end}");
            return end;
        }
    }

    /// <summary>Observers of an election fill the share of streams. Other calls are still served.</summary>
    public static async Task FillStreamsAsync(SimWorld world)
    {
        var small = await StartAsync(world, members: 1, isHeapFull: true);
        var (cluster, member) = (small.Cluster, small.Cluster.Elected);
        var name = Bytes(new string('e', NameBytes));
        var lease = await new Lease.LeaseClient(cluster.To(member)).LeaseGrantAsync(new() { TTL = 100_000 });
        await new Election.ElectionClient(cluster.To(member)).CampaignAsync(new() { Name = name, Lease = lease.ID });

        var election = new Election.ElectionClient(small.Connect(member));
        var observers = 0;
        while (await TryObserveAsync(election))
        {
            observers++;
            var fits = observers * NameBytes <= small.Plan.StreamBytes;
            cluster.Require(fits, Law.MemoryBounded, $"{observers} observers don't fit in the share of streams");
        }

        await WatchBurstsAsync(cluster, member);
        small.Disconnect();
        await small.RequireIdleAsync();
        var isServed = await TryObserveAsync(new Election.ElectionClient(small.Connect(member)));
        cluster.Require(isServed, Law.Served, $"an observer is rejected after {observers} observers have left");

        async Task<bool> TryObserveAsync(Election.ElectionClient client)
        {
            try
            {
                // The call stays open until its connection breaks.
                return await client.Observe(new() { Name = name }).ResponseStream.MoveNext();
            }
            catch (RpcException rejection) when (rejection.StatusCode == StatusCode.ResourceExhausted)
            {
                return false;
            }
        }
    }

    /// <summary>Beside so many streams, a watch frees its buffers after each burst. That must lose no event.</summary>
    private static async Task WatchBurstsAsync(ModeledCluster cluster, ModeledMember member)
    {
        using var watch = new Watch.WatchClient(cluster.To(member)).Watch();
        await watch.RequestStream.WriteAsync(WatchOf("k"));
        await watch.ResponseStream.MoveNext();
        foreach (var burst in cluster.World.Repeat("burst", 3))
        {
            var keys = Enumerable.Range(0, 1 + cluster.Draw.Below("events", 9)).Select(key => $"k/{burst}/{key}");
            var puts = keys.Select(static key => new RequestOp { RequestPut = new() { Key = Bytes(key) } });
            await new KV.KVClient(cluster.To(member)).TxnAsync(new() { Success = { puts } });
            await watch.ResponseStream.MoveNext();
            var delivered = watch.ResponseStream.Current.Events.Select(static change => change.Kv.Key.ToStringUtf8());
            cluster.Require(
                delivered.SequenceEqual(keys),
                Law.Reliable,
                $"a watch delivered [{string.Join(", ", delivered)}] instead of [{string.Join(", ", keys)}]");
        }
    }
}
