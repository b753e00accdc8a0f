using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>The members are far apart, and then the leader fails permanently while calls are in progress.</summary>
internal sealed class FailoverScenario(ModeledCluster cluster)
{
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(25);
    private static readonly ByteString Key = ByteString.CopyFromUtf8("k");

    /// <summary>Several rounds of an election, because votes may be split.</summary>
    private TimeSpan ElectionBound => 15 * cluster.Options.ElectionTimeout;

    private IEnumerable<string> Names => cluster.Members.Select(static member => member.Name);

    /// <summary>Runs one execution.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var options = new WorldOptions { Members = 3, HasPeerSecret = world.Choose("secret", 4) == 1 };
        var scenario = new FailoverScenario(await ClusterSteps.StartAsync(world, options));
        if (world.Runs("renewals"))
        {
            await scenario.RenewOverSlowLinksAsync();
        }

        if (world.Runs("leader failure"))
        {
            await (world.Choose("session", 3) == 1 ? scenario.KeepSessionAsync() : scenario.FailLeaderAsync());
        }
    }

    /// <summary>A renewal waits for its confirmation, and then for a frozen disk. Both share one timeout.</summary>
    public static async Task RenewWithFrozenDiskAsync(SimWorld world)
    {
        var cluster = await ClusterSteps.StartAsync(world, new WorldOptions { Members = 3 });
        var (leader, options) = (cluster.Elected, cluster.Options);
        var leases = new Lease.LeaseClient(cluster.To(leader));
        await leases.LeaseGrantAsync(new() { ID = 1, TTL = 60 });
        await cluster.SettleAsync();

        cluster.Log($"{leader.Name} has a frozen disk");
        SimFaults.FreezeDisk(leader.Machine.Disk);
        var partition = world.Faults.Block(Route.Inbound(leader.Name, cluster.Host.Names.Except([leader.Name])));
        var renewal = ExpectedCalls.EndOfAsync(leases.LeaseKeepAlive(), new() { ID = 1 });
        var bound = options.RequestTimeout + (2 * options.TickInterval);
        await Task.WhenAll(
            partition.HealAfterAsync(world.Delay(world.Choose("partition ticks", 4) * options.TickInterval)),
            cluster.RequireWithinAsync(bound, () => renewal.IsCompleted, Law.Answered, "a renewal has not ended"));
    }

    /// <summary>The time to renew the leases of one stream must not grow with their number.</summary>
    private async Task RenewOverSlowLinksAsync()
    {
        var member = cluster.DrawAsked();
        var client = new Lease.LeaseClient(cluster.To(member));
        var leases = new List<(long Id, long Ttl)> { (Id: 100, Ttl: 0) };
        foreach (var number in cluster.World.Repeat("lease", cluster.Draw.OneOf("leases", [3, 40])))
        {
            // Only the renewals of long leases are written to the WAL.
            var ttl = cluster.Draw.OneOf("ttl", [10, 30, 40]);
            await client.LeaseGrantAsync(new() { ID = number + 1, TTL = ttl });
            leases.Add((number + 1, ttl));
        }

        cluster.World.Faults.SetLatency([.. Names.SelectMany(name => Route.Outbound(name, Others(name)))], Latency);
        var begin = cluster.Now;
        using var stream = client.LeaseKeepAlive();
        await RenewAllAsync();
        var roundTrips = (int)((cluster.Now - begin) / (2 * Latency));
        cluster.Require(roundTrips <= 15, Law.Timely, $"{leases.Count} renewals took {roundTrips} round trips");

        var logEnd = cluster.Elected.Machine.Node?.Status.LogEnd;
        await RenewAllAsync();
        var hasWritten = cluster.Elected.Machine.Node?.Status.LogEnd != logEnd;
        cluster.World.Check(!hasWritten, "Only the first renewal after a checkpoint may write to the WAL.");

        async Task RenewAllAsync()
        {
            foreach (var (id, _) in leases)
            {
                await stream.RequestStream.WriteAsync(new() { ID = id });
            }

            foreach (var lease in leases)
            {
                await stream.ResponseStream.MoveNext();
                var renewed = (stream.ResponseStream.Current.ID, stream.ResponseStream.Current.TTL);
                cluster.Require(renewed == lease, Law.LeaseKept, $"the renewal of {lease} returned {renewed}");
            }
        }
    }

    /// <summary>A client that knows all members must move its renewals to a healthy member within the TTL.</summary>
    private async Task KeepSessionAsync()
    {
        var (world, options) = (cluster.World, new SessionOptions());

        // A client with credentials tries to log in at each member, even though authentication is off.
        VigilClientOptions settings = world.Choose("login", 2) == 1 ? new() { User = "u", Password = "p" } : new();
        await using var client = new VigilClient(
            [.. cluster.Members.Select(cluster.To)], settings, world.Clock, world.Test, world.Test);
        await using var session = await Session.OpenAsync(client, options, CancellationToken.None);
        await FailLeaderAsync();
        await world.Delay(options.TimeToLive);
        cluster.Require(
            !session.Lost.IsCancellationRequested, Law.Timely, "a session was lost though a majority was available");
    }

    private async Task FailLeaderAsync()
    {
        var (leader, follower) = (cluster.Elected, cluster.DrawFollower());
        var watch = WatchWithLeaderAsync(leader);
        await cluster.World.Delay(cluster.Options.TickInterval);
        var noticed = InjectFault(leader);
        var calls = StartCalls(follower);
        await Task.WhenAll(CheckFollowerAsync(), noticed is { } time ? CheckLeaderAsync(time) : Task.CompletedTask);

        async Task CheckFollowerAsync()
        {
            await cluster.RequireWithinAsync(
                ElectionBound,
                () => follower.Machine.Node?.Status.Leader is > 0 and var known && known != leader.Id,
                Law.Timely,
                $"{follower.Name} has no new leader");

            // A read that began without a leader is repeated after an election timeout.
            var bound = cluster.Options.ElectionTimeout + cluster.Options.TickInterval;
            await Task.WhenAll(calls.Select(call => cluster.RequireWithinAsync(
                bound, () => call.End.IsCompleted, Law.Timely, $"{call.Name} still waits for the former leader")));
        }

        Task CheckLeaderAsync(TimeSpan bound) => cluster.RequireWithinAsync(
            bound, () => watch.IsCompleted, Law.Timely, $"{leader.Name} still serves a watch that requires a leader");
    }

    /// <returns>The time in which the member must notice that it has no leader; null if it need not.</returns>
    private TimeSpan? InjectFault(ModeledMember leader)
    {
        // A leader steps down within two election timeouts, and ends its streams after three more. A member that can
        // only receive follows its successor, and so has a leader.
        var stalled = (3 * cluster.Options.ElectionTimeout) + (2 * cluster.Options.TickInterval);
        var usual = (2 * cluster.Options.ElectionTimeout) + stalled;
        var faults = cluster.World.Faults;
        (string Text, TimeSpan? Bound, Action Inject)[] all =
        [
            ("is partitioned", usual, () => faults.Block(Route.Between(leader.Name, Others(leader.Name)))),
            ("can't send", null, () => faults.Block(Route.Outbound(leader.Name, Others(leader.Name)))),
            ("can't receive", usual, () => faults.Block(Route.Inbound(leader.Name, Others(leader.Name)))),
            ("has a frozen disk", stalled, () => SimFaults.FreezeDisk(leader.Machine.Disk)),
            ("is paused", null, () => faults.Pause(leader.Machine.Process)),
            ("loses power", null, () => leader.Machine.Kill(isSilent: true)),
            ("is killed", null, () => leader.Machine.Kill(isSilent: false)),
        ];
        var fault = cluster.Draw.OneOf("fault", all);
        cluster.Log($"{leader.Name} {fault.Text}");
        fault.Inject();
        return fault.Bound;
    }

    /// <summary>Starts a call of each kind that a follower can't serve without the leader.</summary>
    private (string Name, Task End)[] StartCalls(ModeledMember follower)
    {
        var calls = cluster.CallsTo(follower);
        var (kv, leases) = (new KV.KVClient(cluster.To(follower)), new Lease.LeaseClient(cluster.To(follower)));
        var renewed = new TaskCompletionSource();
        var renewal = ExpectedCalls.EndOfAsync(leases.LeaseKeepAlive(), new() { ID = 1 }, renewed.SetResult);
        return
        [
            ("a put", cluster.TryPutAsync(follower, "k")),
            ("a read", calls.EndOfAsync(call => kv.RangeAsync(new() { Key = Key }, call))),
            ("a lease query", calls.EndOfAsync(call => leases.LeaseTimeToLiveAsync(new() { ID = 1 }, call))),
            ("a renewal", Task.WhenAny(renewal, renewed.Task)),
        ];
    }

    private Task<object> WatchWithLeaderAsync(ModeledMember member) => ExpectedCalls.EndOfAsync(
        new Watch.WatchClient(cluster.To(member)).Watch([new("hasleader", "true")]),
        new WatchRequest { CreateRequest = new() { Key = Key } });

    private IEnumerable<string> Others(string member) => Names.Where(name => name != member);
}
