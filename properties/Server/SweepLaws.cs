using Vigil.Properties.Support;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Strategies;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Server;

/// <summary>Long sweeps over generated workloads: every law holds, and every situation of interest occurs.</summary>
public sealed class SweepLaws(ITestOutputHelper output)
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Every_law_holds() =>
        CheckSweep(new SweepOptions { Executions = 10_000 }, mustReachAll: true);

    /// <summary>The workloads of the sweeps have all that those of the three properties lack, such as leases.</summary>
    [Fact]
    public void Every_law_holds_under_Coyote() =>
        CheckSweep(new SweepOptions { Executions = 300, Strategy = Strategy.CoyoteRandom }, mustReachAll: false);

    [Theory]
    [InlineData(Strategy.CoyoteRandom)]
    [InlineData(Strategy.CoyotePct)]
    [InlineData(Strategy.CoyoteFairPct)]
    [InlineData(Strategy.CoyoteDelayBounding)]
    [InlineData(Strategy.CoyoteQLearning)]
    [Trait("Category", "Long")]
    public void Every_law_holds_under_each_strategy_of_Coyote(Strategy strategy) =>
        CheckSweep(new SweepOptions { Executions = 1_500, Strategy = strategy }, mustReachAll: false);

    private void CheckSweep(SweepOptions options, bool mustReachAll) => LawAsserts.CheckSweep(
        options, Enum.GetValues<CoveragePoint>().Except(CoverageCounts.OfClusters),
        mustReachAll ? 5_000 : null, maxShrinks: 10_000,
        output);
}
