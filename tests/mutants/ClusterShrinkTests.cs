using Vigil.Sim.Harness;
using Vigil.Sim.Sweeps;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>Failures of clusters shrink as well as those of a single server.</summary>
[Trait("Category", "Slow")]
public sealed class ClusterShrinkTests
{
    [Fact]
    public void A_cluster_failure_shrinks_to_a_few_steps()
    {
        var failure = SuiteSearch.Of(DeliberateBugs.OfSweep("ReadWithoutIndex")!.Setup, 1000).Run().Failure;
        Assert.NotNull(failure);
        Assert.True(failure.Steps > 40, "This one is large, or there is nothing to see.");
        var smallest = FailureShrinker.Within(300).Shrink(failure).Smallest;
        Assert.Equal(failure.Findings[0].Law, smallest.Findings[0].Law);
        Assert.InRange(smallest.Steps, 1, 8);
        Assert.InRange(Schedule.Of(smallest, 1, "Random").Run(keepsTrace: true).Trace.Count, 1, 12);
    }

    [Fact]
    public void Any_range_of_items_can_be_removed_from_a_workload_part()
    {
        var workload = FixedWorkloads.Cluster;
        foreach (var part in WorkloadParts.All)
        {
            var count = part.Count(workload);
            for (var start = 0; start < count; start++)
            {
                var smaller = part.Without(workload, start, start + 1);
                Assert.NotNull(smaller);
                Assert.True(part.Count(smaller) < count);
            }
        }
    }
}
