using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Etcd;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Tests etcd's <c>Lock</c> and <c>Election</c> services, which share one queue: workers compete for one name while
/// machines, disks and the network fail, and no two may own it at once.
/// </summary>
internal sealed class LockTest(SimWorld world, VigilCluster cluster)
{
    private const string OtherKey = "lock/1";

    private static readonly ByteString Name = ByteString.CopyFromUtf8("lock");

    private readonly Ownership _ownership = new(world, cluster);

    /// <summary>Runs one execution.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var consumers = await ConsumerCluster.StartAsync(world);
        var (etcd, cluster) = consumers;
        var test = new LockTest(world, cluster);
        if (world.Choose("has other key", 2) == 1)
        {
            await etcd.PutAsync(OtherKey, "not a claim");
        }

        await consumers.RunClientsAsync(2 + world.Choose("workers", 2), (process, _) => test.WorkAsync(process));
        if (cluster.IsCalm)
        {
            await world.Start("waiter", test.LoseLeaseAsync).Completion;
            await world.Start("observer", test.ObserveAsync).Completion;
        }

        await cluster.CheckAtRestAsync();
        world.Check(
            etcd.Contents("").Keys.All(static key => key == $"{EtcdScript.OtherKey}" || key == OtherKey),
            "All workers have ended, but a claim remains.");
    }

    private Task ObserveAsync(MachineProcess process) =>
        new ObserverScenario(world, process, process.Connect(cluster.Names[0])).RunAsync();

    private async Task WorkAsync(MachineProcess process)
    {
        var grant = new LeaseGrantRequest { TTL = (long)Ownership.Ttl.TotalSeconds };
        foreach (var _ in world.Repeat("claim", 1 + world.Choose("times", 3)))
        {
            var caller = new RetryingCaller(world, cluster, process) { Until = cluster.Now + Ownership.Ttl };
            var lease = await caller.CallAsync(
                (member, to) => new Lease.LeaseClient(member).LeaseGrantAsync(grant, to).ResponseAsync);
            if (lease is not null)
            {
                await (world.Choose("elects", 3) < 2
                    ? LockAsync(process, caller, lease.ID)
                    : LeadAsync(process, caller, lease.ID));
            }
        }
    }

    /// <summary>
    /// A caller whose lease ends while it waits gets an error, though the owner stays. An observer sees the next owner,
    /// though its value is the same. The older lock with a nested name has no effect.
    /// </summary>
    private async Task LoseLeaseAsync(MachineProcess process)
    {
        var member = cluster.Connect(process)[world.Choose("member", cluster.Names.Count)];
        var leases = new Lease.LeaseClient(member);
        var nested = new LockRequest
        {
            Name = ByteString.CopyFromUtf8("lock/nested"),
            Lease = (await leases.LeaseGrantAsync(new() { TTL = 600 })).ID,
        };
        await new Api.Lock.LockClient(member).LockAsync(nested);
        var owner = (await leases.LeaseGrantAsync(new() { TTL = 60 })).ID;
        var waiter = (await leases.LeaseGrantAsync(new() { TTL = 60 })).ID;
        await new Api.Lock.LockClient(member).LockAsync(new() { Name = Name, Lease = owner });
        Task waiting = world.Choose("elects", 2) == 1
            ? new Election.ElectionClient(member).CampaignAsync(new() { Name = Name, Lease = waiter }).ResponseAsync
            : new Api.Lock.LockClient(member).LockAsync(new() { Name = Name, Lease = waiter }).ResponseAsync;
        await process.Delay(TimeSpan.FromSeconds(world.Choose("waits", 3)));
        await leases.LeaseRevokeAsync(new() { ID = waiter });
        await Task.WhenAny(waiting, process.Delay(TimeSpan.FromSeconds(3)));
        if (waiting.Exception?.InnerException is not RpcException)
        {
            world.Fail(VigilCluster.Progress, $"a caller has lost its lease, and its call is {waiting.Status}");
        }

        using var observer = new Election.ElectionClient(member).Observe(new() { Name = Name });
        await observer.ResponseStream.MoveNext();
        var first = observer.ResponseStream.Current.Kv;
        await leases.LeaseRevokeAsync(new() { ID = owner });
        var next = (await leases.LeaseGrantAsync(new() { TTL = 10 })).ID;
        await new Election.ElectionClient(member).CampaignAsync(new() { Name = Name, Lease = next });
        var read = observer.ResponseStream.MoveNext();
        var hasNews = await Task.WhenAny(read, process.Delay(TimeSpan.FromSeconds(3))) == read && await read;
        var seen = hasNews ? observer.ResponseStream.Current.Kv : first;
        if (seen.Lease != next)
        {
            world.Fail("Observed", $"there is a new leader, but an observer sees {seen.ToText()}");
        }

        await leases.LeaseRevokeAsync(new() { ID = next });
        await leases.LeaseRevokeAsync(new() { ID = nested.Lease });
    }

    private async Task LockAsync(MachineProcess process, RetryingCaller caller, long lease)
    {
        var claim = await caller.CallAsync(async (member, to) =>
        {
            var locked = await new Api.Lock.LockClient(member).LockAsync(new() { Name = Name, Lease = lease }, to);
            var found = await new KV.KVClient(member).RangeAsync(new RangeRequest { Key = locked.Key }, to);
            return found.Kvs.FirstOrDefault(new KeyValue { Key = locked.Key });
        });
        if (claim is not null && await HoldAsync(process, claim.CreateRevision, caller.Until))
        {
            await caller.CallAsync((member, to) =>
                new Api.Lock.LockClient(member).UnlockAsync(new() { Key = claim.Key }, to).ResponseAsync);
        }
    }

    /// <summary>Leads twice with one lease, and so with one key. The first leadership must stay over.</summary>
    private async Task LeadAsync(MachineProcess process, RetryingCaller caller, long lease)
    {
        LeaderKey? former = null;
        for (var term = 0; term < 2; term++)
        {
            var won = await CallAsync((service, to) => service.CampaignAsync(new() { Name = Name, Lease = lease }, to));
            if (former is not null)
            {
                await CallAsync((service, to) => service.ResignAsync(new() { Leader = former }, to));
            }

            if (won is null || !await HoldAsync(process, won.Leader.Rev, caller.Until))
            {
                return;
            }

            former = won.Leader;
            if (cluster.IsCalm && world.Choose("campaigns again", 3) == 2
                && await CallAsync((service, to) => service.CampaignAsync(new() { Name = Name, Lease = lease }, to))
                    is { } again && !again.Leader.Equals(won.Leader))
            {
                world.Fail("Fenced", $"{won.Leader.ToText()} campaigned again, and is now {again.Leader.ToText()}");
            }

            await caller.CallAsync((member, to) => ProclaimAsync(new(member), won.Leader, caller.Until, to));
            await CallAsync((service, to) => service.ResignAsync(new() { Leader = former }, to));
        }

        Task<T?> CallAsync<T>(Func<Election.ElectionClient, CallOptions, AsyncUnaryCall<T>> call)
            where T : class => caller.CallAsync((member, to) => call(new(member), to).ResponseAsync);
    }

    /// <summary>Publishes a value, which an observer and a reader must both see while the lease lasts.</summary>
    private async Task<LeaderResponse> ProclaimAsync(
        Election.ElectionClient service, LeaderKey leader, TimeSpan until, CallOptions to)
    {
        using var observer = service.Observe(new() { Name = Name }, to);
        await observer.ResponseStream.MoveNext();

        // Some clients keep only what identifies the leadership.
        var known = world.Choose("knows lease", 3) < 2 ? leader : new LeaderKey(leader) { Lease = 0 };
        var said = await service.ProclaimAsync(new() { Leader = known, Value = leader.Key }, to);
        while (observer.ResponseStream.Current.Kv.ModRevision < said.Header.Revision)
        {
            await observer.ResponseStream.MoveNext();
        }

        var seen = observer.ResponseStream.Current.Kv;
        var read = await service.LeaderAsync(new() { Name = Name }, to);
        var expected = (leader.Key, leader.Rev, leader.Lease);
        if (cluster.Now < until
            && (seen.Value != leader.Key || (read.Kv.Key, read.Kv.CreateRevision, read.Kv.Lease) != expected))
        {
            world.Fail(
                "Observed",
                $"{leader.ToText()} "
                + $"has published its key, but an observer sees {seen.ToText()}, a reader {read.Kv.ToText()}");
        }

        return read;
    }

    private async Task<bool> HoldAsync(MachineProcess process, long fence, TimeSpan until)
    {
        if (!_ownership.Take(process.Name, fence, until))
        {
            return false;
        }

        await process.Delay(TimeSpan.FromMilliseconds(500 * world.Choose("work", 8)));
        _ownership.Leave(process.Name);
        return true;
    }
}
