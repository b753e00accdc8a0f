using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Machines;

/// <summary>Each fault pattern occurs exactly when it is on, and the result says what was injected.</summary>
[Trait("Category", "Slow")]
public sealed class FaultPatternTests
{
    private static readonly string[] Names = ["a", "b", "c", "d"];
    private static readonly SimulationOptions Options = new() { Executions = 200, ShrinkExecutionsMax = 0 };

    [Fact]
    public void A_machine_is_isolated() => AssertNeeds(
        FaultPatterns.Groups,
        Disturbances.Partition,
        static world => Names[1..].All(other => IsBlocked(world, "a", other)));

    [Fact]
    public void Two_groups_are_separated() => AssertNeeds(
        FaultPatterns.Groups,
        Disturbances.Partition,
        static world => Names.All(name => Names.Count(other => IsBlocked(world, name, other)) == 2));

    [Fact]
    public void Faults_overlap() => AssertNeeds(
        FaultPatterns.Overlap,
        Disturbances.Pause,
        static world => world.Machines.Count(static machine => machine.IsPaused) == 2);

    [Fact]
    public void A_killed_machine_stays_down() => AssertNeeds(
        FaultPatterns.Downtime, Disturbances.Restart, static world => !world.Machines[0].IsAlive);

    [Fact]
    public void A_machine_without_power_is_unreachable() => AssertNeeds(
        FaultPatterns.Downtime, Disturbances.PowerCut, static world => IsBlocked(world, "b", "a"));

    [Fact]
    public void The_links_of_the_test_fail() => AssertNeeds(
        FaultPatterns.TestLinks, Disturbances.HalfOpen, static world => IsBlocked(world, "test", "a"));

    [Fact]
    public void All_faults_end_with_the_disturbance()
    {
        var allKinds = Enum.GetValues<Disturbances>().Aggregate(static (all, kind) => all | kind);
        var result = Search(async world =>
        {
            await world.Disturb(new() { Kinds = allKinds, Patterns = FaultPatterns.All, FaultsMax = 5 });
            Assert.All(world.Machines, static machine => Assert.True(machine.IsAlive && !machine.IsPaused));
            Assert.All(Names, name => Assert.DoesNotContain([.. Names, "test"], to => IsBlocked(world, name, to)));
        });

        result.ThrowIfFailed();
        Assert.Null(result.Incomplete);
        Assert.All(Enum.GetValues<Disturbances>()[1..], kind => Assert.InRange(result.Injected(kind), 1, 200));
    }

    [Fact]
    public void A_disturbance_without_a_link_is_incomplete()
    {
        var result = Search(static world =>
            world.Disturb(new() { Kinds = Disturbances.Reset, Patterns = FaultPatterns.None, Machines = ["a"] }));

        Assert.Equal(0, result.Injected(Disturbances.Reset));
        Assert.StartsWith("Disturb never injected a fault", result.Incomplete, StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(result.ThrowIfFailed);
    }

    [Fact]
    public void Unknown_machine_names_are_reported()
    {
        var result = Search(static world =>
        {
            world.Block("test", "later");
            world.Block("aa", "b");
            world.Start("later", static _ => { });
            return world.Disturb(new() { Machines = ["a", "B"] });
        });

        Assert.Equal("no machine is named \"B\" or \"aa\"; correct the name", result.Incomplete);
    }

    [Fact]
    public void Restarts_by_policy_are_counted()
    {
        var result = Search(static async world =>
        {
            var starts = 0;
            var options = new MachineOptions { Restart = RestartPolicy.OnFailure };
            await world.Start("flaky", _ => ArgumentOutOfRangeException.ThrowIfLessThan(++starts, 3), options)
                .Completion;
        });

        result.ThrowIfFailed();
        Assert.Equal(["restarts by policy: flaky (400)"], result.Faults.Describe());
    }

    private static bool IsBlocked(SimWorld world, string from, string to) =>
        world.Network.LinkBetween(from, to).IsBlocked;

    private static void AssertNeeds(FaultPatterns pattern, Disturbances kinds, Func<SimWorld, bool> occurs)
    {
        Assert.Equal("It occurs.", SearchWith(pattern).Failure?.Message);
        Assert.Equal("It occurs.", SearchWith(new DisturbanceOptions().Patterns).Failure?.Message);
        SearchWith(FaultPatterns.None).ThrowIfFailed();

        SimulationResult SearchWith(FaultPatterns patterns) => Search(world =>
        {
            world.Always("It occurs.", () => !occurs(world));
            return world.Disturb(new() { Kinds = kinds, Patterns = patterns });
        });
    }

    private static SimulationResult Search(Func<SimWorld, Task> test) =>
        Vigil.Sim.Testing.Simulation.Search(Options, world =>
        {
            Array.ForEach(Names, name => world.Start(name, static _ => { }));
            return test(world);
        });
}
