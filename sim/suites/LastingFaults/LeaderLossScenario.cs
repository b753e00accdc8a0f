using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A member loses its leader. Open calls that need a leader must end neither too early nor too late.</summary>
/// <remarks>
/// etcd ends such streams after two to three election timeouts, so they survive an election with a split vote.
/// Source: etcd <c>server/etcdserver/api/v3rpc/interceptor.go</c>, <c>monitorLeader</c>.
/// </remarks>
internal sealed class LeaderLossScenario(ModeledCluster cluster, ModeledMember member)
{
    private const long OwnerLease = 1;
    private const long WaiterLease = 2;

    private static readonly ByteString Name = ByteString.CopyFromUtf8("lock");

    private TimeSpan _hadLeaderAt;

    private TimeSpan ElectionTimeout => cluster.Options.ElectionTimeout;

    private bool HasLeader => member.Machine.Node?.Status.Leader > 0;

    /// <summary>Runs one execution.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var cluster = await ClusterSteps.StartAsync(world, new WorldOptions { Members = 3 });
        await new LeaderLossScenario(cluster, cluster.DrawAsked()).LoseLeaderAsync();
    }

    private async Task LoseLeaderAsync()
    {
        cluster.World.Scheduler.OnStep += _ => _hadLeaderAt = HasLeader ? cluster.Now : _hadLeaderAt;
        await AcquireLockAsync();
        var calls = StartCallsThatRequireLeader();
        await cluster.SettleAsync();

        var fault = InjectFaultAsync();
        var tolerance = 2 * cluster.Options.TickInterval;
        await cluster.RequireWithinAsync(
            (2 * ElectionTimeout) + tolerance, () => !HasLeader, Law.Timely, $"{member.Name} still reports a leader");

        var all = Task.WhenAll([.. calls, .. StartCallsThatWaitForLeader()]);
        await cluster.RequireWithinAsync(
            (3 * ElectionTimeout) + tolerance, () => all.IsCompleted, Law.Timely, "a call still waits for a leader");
        await Task.WhenAll(all, fault);
    }

    private async Task AcquireLockAsync()
    {
        var leases = new Lease.LeaseClient(cluster.To(member));
        await leases.LeaseGrantAsync(new() { ID = OwnerLease, TTL = 600 });
        await leases.LeaseGrantAsync(new() { ID = WaiterLease, TTL = 600 });
        await new Api.Lock.LockClient(cluster.To(member)).LockAsync(new() { Name = Name, Lease = OwnerLease });
    }

    private async Task InjectFaultAsync()
    {
        if (cluster.World.Choose("fault", 2) == 0)
        {
            cluster.Log($"{member.Name} is partitioned");
            cluster.World.Faults.Block(Route.Between(member.Name, cluster.Host.Names.Except([member.Name])));
            return;
        }

        // The member stalls at its next write.
        cluster.Log($"{member.Name} has a frozen disk");
        SimFaults.FreezeDisk(member.Machine.Disk);
        await cluster.TryPutAsync(cluster.Elected, "k");
    }

    private Task[] StartCallsThatRequireLeader()
    {
        var server = cluster.To(member);
        Metadata headers = [new("hasleader", "true")];
        var watch = ExpectedCalls.EndOfAsync(
            new Watch.WatchClient(server).Watch(headers), new() { CreateRequest = new() { Key = Name } });
        var renewals = ExpectedCalls.EndOfAsync(
            new Lease.LeaseClient(server).LeaseKeepAlive(headers), new() { ID = OwnerLease });
        var waiter = cluster.CallsTo(member).EndOfAsync(call => new Api.Lock.LockClient(server)
            .LockAsync(new() { Name = Name, Lease = WaiterLease }, call.WithHeaders(headers)));
        return [CheckAsync("a watch", watch), CheckAsync("a lease stream", renewals), CheckAsync("a lock", waiter)];
    }

    private Task[] StartCallsThatWaitForLeader()
    {
        var leases = new Lease.LeaseClient(cluster.To(member));
        var renewal = ExpectedCalls.EndOfAsync(leases.LeaseKeepAlive(), new() { ID = OwnerLease });
        var query = cluster.CallsTo(member)
            .EndOfAsync(call => leases.LeaseTimeToLiveAsync(new() { ID = OwnerLease }, call));
        return [CheckAsync("a renewal", renewal), CheckAsync("a lease query", query)];
    }

    private async Task CheckAsync(string name, Task<object> call)
    {
        cluster.CallsTo(member).Check(name, await call, EtcdErrors.NoLeader);
        var waited = cluster.Now - _hadLeaderAt;
        cluster.Require(
            waited >= 2 * ElectionTimeout,
            Law.Available,
            $"{member.Name} ended {name} after only {(long)waited.TotalMilliseconds} ms without a leader");
    }
}
