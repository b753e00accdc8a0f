using Vigil.Sim.Cli.Run;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Harness.Workloads;
using Xunit;

namespace Vigil.Tests.Sim.Cli;

/// <summary>The summary of a sweep counts what its executions have done.</summary>
[Trait("Category", "Slow")]
public sealed class WorkSummaryTests
{
    [Fact]
    public void A_short_sweep_checks_something_of_each_guarantee() => Assert.Matches(
        """
        ^Simulated 100 servers and N clients: N calls and N faults in [0-9.]+ virtual hours\.
          linearizable revisions  N writes ordered
          gap-free watches        N reconnects survived, N events in N watches
          compaction errors       N seen by watches, N by reads
        $
        """.Replace("N", "[1-9][0-9,]*", StringComparison.Ordinal),
        WorkSummary.Write(Sweep.Run(new SweepOptions { Executions = 100 }, TimeProvider.System)));

    [Fact]
    public void Each_member_of_a_cluster_is_a_server()
    {
        var options = new SweepOptions { Executions = 2, Scope = WorkloadProfile.OfCluster([3]) };
        Assert.Equal(6, Sweep.Run(options, TimeProvider.System).Work.Servers);
    }
}
