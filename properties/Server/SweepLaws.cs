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

    [Fact]
    public void Every_law_holds_with_random_choices_of_Coyote() =>
        CheckSweep(new SweepOptions { Executions = 1_500, Strategy = Strategy.CoyoteRandom }, mustReachAll: false);

    [Fact]
    [Trait("Category", "Long")]
    public void Every_law_holds_with_Q_learning_of_Coyote() =>
        CheckSweep(new SweepOptions { Executions = 1_500, Strategy = Strategy.CoyoteQLearning }, mustReachAll: false);

    private void CheckSweep(SweepOptions options, bool mustReachAll) => LawAsserts.CheckSweep(
        options, Enum.GetValues<CoveragePoint>().Except(CoverageCounts.OfClusters),
        mustReachAll ? 5_000 : null, maxShrinks: 10_000,
        output);
}
