using Vigil.Api;
using Vigil.Sim.Etcd;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>An idle cluster saves its heartbeats, but reacts to faults and to time as if it sent them.</summary>
public sealed class QuiescenceTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    /// <summary>Enough for several elections.</summary>
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(30);

    [Fact]
    public void An_idle_cluster_only_counts_its_ticks() => CheckIdleCluster(async (world, _, _) =>
    {
        // A tick takes two steps, and about ten with its heartbeats. The members also have a few other timers.
        const int Ticks = 3 * 120;
        var before = world.Scheduler.Steps;
        await world.Delay(Minute);
        Assert.InRange(world.Scheduler.Steps - before, Ticks, 3 * Ticks);
    });

    [Theory]
    [InlineData("killed")]
    [InlineData("frozen")]
    [InlineData("partitioned")]
    [InlineData("mute")]
    [InlineData("deaf")]
    public void An_idle_cluster_replaces_a_leader_that_is(string fault) => CheckIdleCluster(
        async (world, servers, leader) =>
        {
            var followers = servers.Names.Except([leader]).ToList();
            Action inject = fault switch
            {
                "killed" => () => servers.Kill(leader),
                "frozen" => () => servers.Freeze(leader),
                "partitioned" => () => servers.Isolate(leader),
                "mute" => () => followers.ForEach(follower => world.Network.SetBlocked(leader, follower, true)),
                _ => () => followers.ForEach(follower => world.Network.SetBlocked(follower, leader, true)),
            };
            inject();
            await world.Delay(Recovery);
            Assert.Contains(servers.Leader, followers);
        });

    [Fact]
    public void A_follower_on_a_slow_link_keeps_its_leader() => CheckIdleCluster(async (world, servers, leader) =>
    {
        var follower = servers.Names.First(name => name != leader);
        world.Network.SetExtraLatency(leader, follower, TimeSpan.FromMilliseconds(100));
        await world.Delay(Minute);
        var status = await new Maintenance.MaintenanceClient(world.Network.Connect(world.Test, follower))
            .StatusAsync(new StatusRequest());
        Assert.NotEqual(0UL, status.Leader);
    });

    [Fact]
    public void A_transfer_to_a_partitioned_member_is_given_up() => CheckIdleCluster(async (world, servers, leader) =>
    {
        var follower = servers.Names.First(name => name != leader);
        var target = await new Maintenance.MaintenanceClient(world.Network.Connect(world.Test, follower))
            .StatusAsync(new StatusRequest());
        servers.Isolate(follower);
        var connection = world.Network.Connect(world.Test, leader);
        await Assert.ThrowsAsync<Grpc.Core.RpcException>(() => new Maintenance.MaintenanceClient(connection)
            .MoveLeaderAsync(new MoveLeaderRequest { TargetID = target.Header.MemberId }).ResponseAsync);
        var lease = await new Lease.LeaseClient(connection).LeaseGrantAsync(new LeaseGrantRequest { TTL = 10 });
        Assert.Equal(10, lease.TTL);
    });

    [Fact]
    public void A_lease_expires_on_time() => CheckIdleCluster(async (world, _, leader) =>
    {
        var leases = new Lease.LeaseClient(world.Network.Connect(world.Test, leader));
        await leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 60 });
        await world.Delay(Minute - TimeSpan.FromSeconds(1));
        Assert.Single((await leases.LeaseLeasesAsync(new LeaseLeasesRequest())).Leases);
        await world.Delay(TimeSpan.FromSeconds(2));
        Assert.Empty((await leases.LeaseLeasesAsync(new LeaseLeasesRequest())).Leases);
    });

    private static void CheckIdleCluster(Func<SimWorld, EtcdServers, string, Task> check)
    {
        var options = new SimulationOptions { Executions = 10, ShrinkExecutionsMax = 0 };
        var result = Simulation.Search(options, async world =>
        {
            var servers = EtcdServers.Start(world, members: 3, EtcdFaults.None);
            await servers.WaitUntilReadyAsync();
            await world.Delay(Recovery);
            await check(world, servers, servers.Leader!);
        });
        Assert.True(result.Failure is null, result.Failure?.Message);
    }
}
