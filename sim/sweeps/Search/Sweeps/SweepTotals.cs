using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>The results of a sweep or a part. Adjacent parts can be added up in the order of their seeds.</summary>
internal sealed class SweepTotals
{
    /// <summary>The maximum number of failures to keep per law: those with the first seeds.</summary>
    public const int MaxFailures = 10;

    /// <summary>The totals.</summary>
    public SweepCounts Counts { get; set; }

    /// <summary>The coverage points that were reached.</summary>
    public CoverageCounts Coverage { get; } = new();

    /// <summary>The number of executions that broke each law, by name; laws that always held are omitted.</summary>
    public SortedDictionary<string, long> Broken { get; } = new(StringComparer.Ordinal);

    /// <summary>The first failures of each law, ordered by seed.</summary>
    public List<FoundFailure> Failures { get; } = [];

    /// <summary>The number of executions in each equivalence class; see <see cref="ExecutionReport.Class"/>.</summary>
    public SpeciesCounts Behaviours { get; } = new();

    /// <summary>
    /// The number of executions by the coverage points they reached; see <see cref="ExecutionReport.Situation"/>.
    /// </summary>
    public SpeciesCounts Situations { get; } = new();

    /// <summary>What this process has simulated and checked. Files don't store it.</summary>
    public SweepWork Work { get; private set; }

    /// <summary>The real time, summed over all parts.</summary>
    public TimeSpan Elapsed { get; set; }

    /// <summary>The CPU time, summed over all parts.</summary>
    public TimeSpan Cpu { get; set; }

    /// <summary>The number of executions that broke a law.</summary>
    public long BrokenCount => Broken.Values.Sum();

    /// <summary>True when another failure of this law would be kept.</summary>
    public bool Keeps(string law) => Broken.GetValueOrDefault(law) < MaxFailures;

    /// <summary>Estimates whether continuing the search is worthwhile.</summary>
    /// <param name="strategy">The strategy that was used.</param>
    public SweepStop ToStop(Strategy strategy) =>
        SweepStop.Of(Counts, Behaviours, Situations, strategy, BrokenCount > 0);

    /// <summary>Adds the next execution, and stores no failure.</summary>
    public void Add(SuiteRun run) => Add(run, failure: null);

    /// <summary>Adds the next execution.</summary>
    /// <param name="run">The execution. If an exception has ended it, only its violation is counted.</param>
    /// <param name="failure">
    /// The failure to store if the execution broke a law whose limit is not reached; otherwise null.
    /// </param>
    public void Add(SuiteRun run, FoundFailure? failure)
    {
        var report = run.Report as ExecutionReport;
        Counts = Counts.Plus(report is null ? new SweepCounts { Executions = 1 } : SweepCounts.Of(report));
        Work = report is null ? Work : Work.Plus(report);
        Coverage.Add(report?.Coverage ?? new());
        Behaviours.Add(report?.Class ?? 0);
        Situations.Add(report?.Situation ?? 0);
        if (failure is not null)
        {
            Failures.Add(failure);
        }

        if (run.Failure is { } violation)
        {
            AddBroken(violation.Law, 1);
        }
    }

    /// <summary>Adds the results of the part with the next seeds.</summary>
    public void Add(SweepTotals next)
    {
        Counts = Counts.Plus(next.Counts);
        Elapsed += next.Elapsed;
        Cpu += next.Cpu;
        Coverage.Add(next.Coverage);
        var kept = Failures.CountBy(failure => failure.Law).ToDictionary(StringComparer.Ordinal);
        foreach (var failure in next.Failures)
        {
            var before = kept.GetValueOrDefault(failure.Law);
            if (before < MaxFailures)
            {
                kept[failure.Law] = before + 1;
                Failures.Add(failure);
            }
        }

        foreach (var (law, times) in next.Broken)
        {
            AddBroken(law, times);
        }

        Behaviours.Add(next.Behaviours);
        Situations.Add(next.Situations);
    }

    private void AddBroken(string law, long times) => Broken[law] = Broken.GetValueOrDefault(law) + times;
}
