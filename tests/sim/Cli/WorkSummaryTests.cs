using Vigil.Sim.Cli;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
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
        WorkSummary.Write(Totals(new(SuiteCatalog.Server), 100)));

    [Fact]
    public void Each_member_of_a_cluster_is_a_server() =>
        Assert.Equal(6, Totals(new(SuiteCatalog.Clusters) { Members = [3] }, 2).Work.Servers);

    private static SweepTotals Totals(Setup setup, int executions)
    {
        var totals = new SweepTotals();
        SuiteSearch.Of(setup, executions).Run(totals.Add);
        return totals;
    }
}
