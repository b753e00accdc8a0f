using Grpc.Core;
using Vigil.Client;
using Vigil.Sim.Etcd;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Etcd.Contracts;

/// <summary>Runs the contracts on Vigil behind the weak layer. <see cref="OnRealEtcd"/> runs the same ones.</summary>
[Trait("Category", "Slow")]
public sealed class OnSimulatedEtcd
{
    /// <summary>The behaviors that a test can provoke in a real etcd, without overload or a slow disk.</summary>
    private const Weakness Provokable = (Weakness.Newest & ~Weakness.Errors) | Weakness.DroppedProposals;

    private static readonly SimulationOptions Options =
        new() { Executions = 5, StepsMax = 2_000_000, ShrinkExecutionsMax = 0 };

    [Fact]
    public void The_layer_is_as_weak_as_etcd() =>
        Check(members => new ServerContract(members).CheckAsync(), Provokable);

    [Theory]
    [InlineData(nameof(Weakness.DroppedProposals))]
    [InlineData(nameof(Weakness.LargeBatches))]
    [InlineData(nameof(Weakness.StaleComparisons))]
    [InlineData(nameof(Weakness.DroppedProgress))]
    [InlineData(nameof(Weakness.CompactedWatchesStay))]
    [InlineData(nameof(Weakness.NegativeRevisions))]
    [InlineData(nameof(Weakness.LimitBeforeSort))]
    public void The_contract_notices_a_missing_behavior(string name)
    {
        var others = Provokable & ~Enum.Parse<Weakness>(name);
        var failure = Search(members => new ServerContract(members).CheckAsync(), others).Failure;
        Assert.Contains(name, failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void No_lock_stays_held_after_leader_transfers() =>
        Check(members => new ClientContract(members).LockDuringAsync(times: 3, members.MoveLeaderAsync));

    [Fact]
    public void No_lock_stays_held_after_kills() =>
        Check(members => new ClientContract(members).LockDuringKillsAsync());

    [Fact]
    public void The_client_hides_the_differences() => Check(members => new ClientContract(members).CheckAsync());

    private static void Check(Func<Members, Task> contract, Weakness weaknesses = Weakness.Newest)
    {
        var failure = Search(contract, weaknesses).Failure;
        Assert.True(failure is null, failure?.Message);
    }

    private static SimulationResult Search(Func<Members, Task> contract, Weakness weaknesses) =>
        Simulation.Search(Options, async world =>
        {
            var servers = EtcdServers.Start(world, Members.Count, EtcdFaults.None);
            await servers.WaitUntilReadyAsync();
            await contract(new SimulatedMembers(world, servers, new WeakEtcd(world, world.Network, weaknesses)));
        });

    private sealed class SimulatedMembers(SimWorld world, EtcdServers servers, WeakEtcd layer) : Members
    {
        public override TimeProvider Clock => world.Clock;

        public override CallInvoker Connect(int member) => world.Network.Connect(world.Test, servers.Names[member]);

        public override VigilClient CreateClient(int first, VigilClientOptions? options = null) => new(
            [.. Enumerable.Range(first, Count).Select(member => Connect(member % Count))],
            options ?? new(),
            world.Test.Clock,
            world.Test,
            world.Test);

        public override Task RestartAsync(int member) =>
            servers.Kill(servers.Names[member]).HealAfterAsync(world.Delay(TimeSpan.FromSeconds(1)));

        public override void ExpectErrors(bool areExpected) => layer.FailsCallsOf = _ => areExpected;
    }
}
