using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Search.Sweeps;
using Vigil.Sim.Strategies;
using Vigil.Sim.Strategies.Estimates;

namespace Vigil.Sim.Harness.Search;

/// <summary>The result of a sweep.</summary>
/// <param name="Counts">The totals, including the failing execution.</param>
/// <param name="Elapsed">The real time that it took.</param>
/// <param name="Coverage">The coverage points that were reached.</param>
/// <param name="Failure">The first execution that broke a law; null when all held.</param>
/// <param name="FailureSeed">The seed of that execution.</param>
internal sealed record SweepResult(
    SweepCounts Counts, TimeSpan Elapsed, CoverageCounts Coverage, ExecutionReport? Failure, ulong FailureSeed)
{
    /// <summary>
    /// How often each equivalence class of executions occurred; see <see cref="ExecutionReport.Class"/>.
    /// </summary>
    public required SpeciesCounts Behaviours { get; init; }

    /// <summary>How often each set of coverage points occurred; see <see cref="ExecutionReport.Situation"/>.</summary>
    public required SpeciesCounts Situations { get; init; }

    /// <summary>Estimates whether continuing the search is worthwhile.</summary>
    /// <param name="strategy">The strategy that was used.</param>
    public SweepStop ToStop(Strategy strategy) =>
        SweepStop.Of(Counts, Behaviours, Situations, strategy, Failure is not null);

    /// <summary>The number of executions.</summary>
    public int Executions => (int)Counts.Executions;

    /// <summary>The number of choices.</summary>
    public long Choices => Counts.Choices;
}
