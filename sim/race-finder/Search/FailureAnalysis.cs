using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>Runs a failing test again to learn whether its schedule matters, and which part of it.</summary>
/// <param name="test">The test.</param>
/// <param name="options">The options of its search.</param>
/// <param name="time">The time that shrinking may take. The other questions get half of it each.</param>
internal sealed class FailureAnalysis(Func<SimWorld, Task> test, SimulationOptions options, TimeSpan time)
{
    /// <summary>How many times longer the analysis can take on a busy machine, or with a test that waits.</summary>
    public const int MaxSlowdown = 10;

    /// <summary>The number of other schedules that must fail too before all are taken to.</summary>
    private const int Probes = 30;

    /// <summary>The number of random schedules that are tried with fewer places to pause at.</summary>
    private const int TriesPerFocus = 12;

    /// <summary>Whether the first execution and all others that were tried have failed.</summary>
    public bool FailsAlways { get; private set; }

    /// <summary>The limit of the simulation that may explain why a test always fails; null for none.</summary>
    public string? Limit { get; private set; }

    /// <summary>Whether shrinking has used up its time.</summary>
    public bool IsCutShort { get; private set; }

    /// <summary>Whether the failure needs the pauses and faults that shrinking has left.</summary>
    public bool IsMinimal => !FailsAlways && !IsCutShort;

    /// <summary>
    /// Whether the failure repeats with its schedule, while other schedules still pass: then state that executions have
    /// left behind is not enough to cause it.
    /// </summary>
    public bool NeedsItsSchedule { get; private set; }

    /// <summary>
    /// The choice that decides the failure; null when its pauses and faults say it, or it is not known.
    /// </summary>
    public CauseReport? Cause { get; private set; }

    /// <summary>Shrinks and describes a failure, and leaves the plan of its execution set.</summary>
    /// <param name="found">The execution that has just failed.</param>
    /// <param name="seed">Its seed.</param>
    /// <param name="execution">Its number, from 1.</param>
    public SimulationFailure Describe(TestReport found, ulong seed, int execution)
    {
        if (found.Broken?.Key == Broken.Uncontrolled)
        {
            return TestFailures.Unshrunk(found, seed, options, execution);
        }

        var inputs = GeneratedInputs.In(found.Choices);
        ControlledThreads.Plan = ControlledThreads.Plan with
        {
            Sites = null,
            SeenPoints = null,
            OnPreemptible = null,
            Inputs = inputs,
        };
        if (Run(new ReplayChooser(found.Choices, isStrict: true)) is var again
            && (again.Hash != found.Hash || again.Broken?.Key != found.Broken?.Key))
        {
            // The same GUID may have met what the first execution left under it, such as a database in memory.
            ControlledThreads.Plan = ControlledThreads.Plan with { HasUniqueGuids = true };
        }

        FailsAlways = execution == 1 && inputs.Count == 0 && FailsUnderAll(seed, AfterWork(time / 2));
        var isOver = AfterWork(FailsAlways ? time / 10 : time);
        var isInputOver = AfterWork(time * 0.7);
        Limit = FailsAlways ? FindLimit(found) : null;
        var narrowed = Narrow(found, isOver);
        if (inputs.Count > 0)
        {
            narrowed = Narrow(new InputShrinker(Run, isInputOver).Shrink(narrowed), isOver);
        }

        var failure = TestFailures.Shrink(narrowed, seed, options, test, execution, isOver);
        IsCutShort = !FailsAlways && isOver();
        NeedsItsSchedule = failure.IsDeterministic && !FailsAlways && !FailsUnderAll(seed, AfterWork(time / 2))
            && Run(new ReplayChooser(failure.Schedule.Choices, isStrict: true)).Broken?.Key == found.Broken?.Key;
        Cause = FailsAlways || failure.Lines.Any(static line => line.IsOfSearch)
            ? null
            : TestFailures.RankCauses(failure.Schedule, test, AfterWork(time / 2));
        return failure;
    }

    /// <summary>Returns a function that says whether some real time has passed since this call.</summary>
    public static Func<bool> After(TimeSpan limit)
    {
        var begin = TimeProvider.System.GetTimestamp();
        return () => TimeProvider.System.GetElapsedTime(begin) >= limit;
    }

    /// <summary>Like <see cref="After"/>, but lasts until the process has also used that much processor time.</summary>
    /// <remarks>A busy machine thus gives the same trace as an idle one.</remarks>
    private static Func<bool> AfterWork(TimeSpan limit)
    {
        var (begin, cpuAtBegin) = (TimeProvider.System.GetTimestamp(), Environment.CpuUsage.TotalTime);
        return () => TimeProvider.System.GetElapsedTime(begin) is var elapsed && elapsed >= limit
            && (Environment.CpuUsage.TotalTime - cpuAtBegin >= limit || elapsed / MaxSlowdown >= limit);
    }

    private static List<string> PausesIn(TestReport report) =>
    [
        .. report.Choices.Where(static choice => choice.Value > 0 && SharedUse.IsSite(choice.Site))
            .Select(static choice => choice.Site).Distinct(),
    ];

    private TestReport Run(IChooser chooser) => TestExecution.Run(test, chooser, TestBounds.Of(options));

    private string? FindLimit(TestReport found)
    {
        var plan = ControlledThreads.Plan;
        (string? limit, var isConcurrent) = (null, false);
        ControlledThreads.Plan = plan with
        {
            OnLimit = met => limit ??= met,
            OnConcurrency = () => isConcurrent = true,
        };
        Run(new ReplayChooser(found.Choices, isStrict: false));
        ControlledThreads.Plan = plan;
        var isSequential = !isConcurrent && found.Broken?.Exception is not null && found.Elapsed < PlainRun.MaxTime;
        return limit ?? (isSequential ? SimulationLimits.Environment : null);
    }

    private bool FailsUnderAll(ulong seed, Func<bool> isOver) => Enumerable.Range(1, Probes)
        .TakeWhile(probe => probe <= 3 || !isOver())
        .All(probe => Run(new SimpleWalk([], seed ^ (ulong)probe)).Broken is not null
            && Run(new RandomWalk(seed ^ (ulong)probe)).Broken is not null);

    /// <summary>
    /// Removes places to pause at, many at a time first. The other steps keep their order if they can; since that may
    /// not fit without the pauses, other orders are tried too.
    /// </summary>
    private TestReport Narrow(TestReport found, Func<bool> isOver)
    {
        var (plan, seed) = (ControlledThreads.Plan, 0UL);

        // Without the places at which no thread was paused, the execution is the same, and has fewer choices.
        if (plan.Focus is null || Fails(PausesIn(found), new SiteChooser(found.Choices)) is not { } smallest)
        {
            ControlledThreads.Plan = plan;
            return found;
        }

        foreach (var tries in (int[])[1, TriesPerFocus])
        {
            for (var length = PausesIn(smallest.Report).Count; length >= 1; length /= 2)
            {
                for (var start = 0; PausesIn(smallest.Report) is var sites && start < sites.Count && !isOver();)
                {
                    var smaller = Enumerable.Range(0, tries).TakeWhile(_ => !isOver())
                        .Select(i => Fails(sites.Take(start).Concat(sites.Skip(start + length)), i == 0
                            ? new EventChooser(smallest.Order, smallest.Report.Choices, deviation: null)
                            : new PausingChooser(++seed)))
                        .FirstOrDefault(static failure => failure is not null);
                    (smallest, start) = smaller is null ? (smallest, start + length) : (smaller, start);
                }
            }
        }

        var same = Fails(PausesIn(smallest.Report), new SiteChooser(smallest.Report.Choices))?.Report;
        ControlledThreads.Plan = same is null ? plan : ControlledThreads.Plan;
        return same ?? found;

        Recorded? Fails(IEnumerable<string> sites, IChooser chooser)
        {
            ControlledThreads.Plan = plan with { Focus = sites.ToHashSet() };
            var recorder = new EventRecorder(chooser);
            return Run(recorder) is var report && report.Broken?.Key == found.Broken?.Key
                ? new Recorded(report, recorder.Order)
                : null;
        }
    }

    private sealed record Recorded(TestReport Report, EventOrder Order);
}
