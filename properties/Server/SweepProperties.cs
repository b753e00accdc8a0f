using Vigil.Properties.Support;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Server;

/// <summary>Long sweeps over generated workloads: every law holds, and every situation of interest occurs.</summary>
public sealed class SweepProperties(ITestOutputHelper output)
{
    [Fact]
    public void Every_property_holds_in_a_short_search() => CheckSweep(1_500, Strategy.Random);

    [Fact]
    public void Every_property_holds_if_steps_switch_at_the_stores_lock() =>
        LawAsserts.Check(new Setup(SuiteCatalog.Server) { Scope = "Preempted" }, executions: 500, Strategy.Random);

    /// <summary>The README's first command, which the gate runs, includes the first third of this sweep.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public void Every_property_holds() => CheckSweep(10_000, Strategy.Random);

    [Fact]
    [Trait("Category", "Slow")]
    public void Every_property_holds_under_Coyote() => CheckSweep(300, Strategy.CoyoteRandom);

    [Theory]
    [InlineData(Strategy.CoyoteRandom)]
    [InlineData(Strategy.CoyotePct)]
    [InlineData(Strategy.CoyoteFairPct)]
    [InlineData(Strategy.CoyoteDelayBounding)]
    [InlineData(Strategy.CoyoteQLearning)]
    [Trait("Category", "Long")]
    public void Every_property_holds_under_each_strategy_of_Coyote(Strategy strategy) => CheckSweep(1_500, strategy);

    private void CheckSweep(int executions, Strategy strategy) => LawAsserts.CheckSweep(
        SuiteCatalog.Server,
        executions,
        strategy,
        Enum.GetValues<CoveragePoint>().Except(CoverageCounts.OfClusters),
        reachesAllFrom: 5_000, output);
}
