using Vigil.Sim.Coyote;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Search.Sweeps;
using Vigil.Sim.Harness.Suites;

namespace Vigil.Sim.Harness.Search;

/// <summary>The totals of a sweep that ends at its first failure, including the failing execution.</summary>
internal sealed class SweepResult : SweepTotals
{
    /// <summary>The first execution that broke a law; null when all held.</summary>
    public SuiteRun? Failure { get; set; }

    /// <summary>The seed of that execution.</summary>
    public ulong FailureSeed { get; set; }

    /// <summary>What was simulated and checked.</summary>
    public SweepWork Work { get; set; }

    /// <summary>Coyote's statistics; null when Vigil's own scheduler ran the sweep.</summary>
    public CoyoteReport? Coyote { get; set; }

    /// <summary>The number of executions.</summary>
    public int Executions => (int)Counts.Executions;

    /// <summary>The number of choices.</summary>
    public long Choices => Counts.Choices;

    /// <summary>Adds an execution, unless it has no workload or ended with an exception.</summary>
    public void Add(SuiteRun run)
    {
        if (run.Report is ExecutionReport report)
        {
            Add(run, failure: null);
            Work = Work.Plus(report);
        }
    }
}
