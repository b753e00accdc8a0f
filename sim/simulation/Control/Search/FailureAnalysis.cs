using Vigil.Sim.Control.Races;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Testing;
using Vigil.Sim.Testing.Explain;

namespace Vigil.Sim.Control.Search;

/// <summary>Runs a failing test again to learn whether its schedule matters, and which part of it.</summary>
/// <param name="test">The test.</param>
/// <param name="options">The options of its search.</param>
/// <param name="time">The real time that shrinking may take. The other questions get half of it each.</param>
internal sealed class FailureAnalysis(Func<SimWorld, Task> test, SimulationOptions options, TimeSpan time)
{
    /// <summary>The number of other schedules that must fail too before all are taken to.</summary>
    private const int Probes = 30;

    /// <summary>The number of random schedules that are tried with fewer places to pause at.</summary>
    private const int TriesPerFocus = 12;

    /// <summary>Whether the first execution and all others that were tried have failed.</summary>
    public bool FailsAlways { get; private set; }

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

        ControlledThreads.Plan = ControlledThreads.Plan with { Sites = null };
        if (Run(new ReplayChooser(found.Choices, isStrict: true)) is var again
            && (again.Hash != found.Hash || again.Broken?.Key != found.Broken?.Key))
        {
            // The same GUID may have met what the first execution left under it, such as a database in memory.
            ControlledThreads.Plan = ControlledThreads.Plan with { HasUniqueGuids = true };
        }

        FailsAlways = execution == 1 && FailsUnderAll(seed, After(time / 2));
        var isOver = After(FailsAlways ? time / 10 : time);
        var failure = TestFailures.Shrink(Narrow(found, isOver), seed, options, test, execution, isOver);
        NeedsItsSchedule = failure.IsDeterministic && !FailsAlways && !FailsUnderAll(seed, After(time / 2))
            && Run(new ReplayChooser(failure.Schedule.Choices, isStrict: true)).Broken?.Key == found.Broken?.Key;
        Cause = FailsAlways || failure.Lines.Any(static line => line.IsOfSearch)
            ? null
            : TestFailures.RankCauses(failure.Schedule, test, After(time / 2));
        return failure;
    }

    /// <summary>Returns a function that says whether some real time has passed since this call.</summary>
    public static Func<bool> After(TimeSpan limit)
    {
        var begin = TimeProvider.System.GetTimestamp();
        return () => TimeProvider.System.GetElapsedTime(begin) >= limit;
    }

    private static List<string> PausesIn(TestReport report) =>
    [
        .. report.Choices.Where(static choice => choice.Value > 0 && SharedUse.IsSite(choice.Site))
            .Select(static choice => choice.Site).Distinct(),
    ];

    private TestReport Run(IChooser chooser) => TestExecution.Run(test, chooser, TestBounds.Of(options));

    private bool FailsUnderAll(ulong seed, Func<bool> isOver) => Enumerable.Range(1, Probes)
        .TakeWhile(probe => probe <= 3 || !isOver())
        .All(probe => Run(new SimpleWalk([], seed ^ (ulong)probe)).Broken is not null
            && Run(new RandomWalk(seed ^ (ulong)probe)).Broken is not null);

    /// <summary>
    /// Removes places to pause at, many at a time first. The old order of steps does not fit without them, so others
    /// are tried too.
    /// </summary>
    private TestReport Narrow(TestReport found, Func<bool> isOver)
    {
        var (smallest, plan, seed) = (found, ControlledThreads.Plan, 0UL);
        for (var length = PausesIn(smallest).Count; length >= 1; length /= 2)
        {
            for (var start = 0; PausesIn(smallest) is var sites && start < sites.Count && !isOver();)
            {
                ControlledThreads.Plan =
                    plan with { Focus = sites.Take(start).Concat(sites.Skip(start + length)).ToHashSet() };
                var smaller = Enumerable.Range(0, TriesPerFocus).TakeWhile(_ => !isOver())
                    .Select(i => Run(i == 0 ? new SiteChooser(smallest.Choices) : new PausingChooser(++seed)))
                    .FirstOrDefault(report => report.Broken?.Key == found.Broken?.Key);
                (smallest, start) = smaller is null ? (smallest, start + length) : (smaller, start);
            }
        }

        // Without the places at which no thread was paused, the execution is the same, and has fewer choices.
        ControlledThreads.Plan = plan with { Focus = PausesIn(smallest).ToHashSet() };
        if (plan.Focus is not null && Run(new SiteChooser(smallest.Choices)) is var same
            && same.Broken?.Key == found.Broken?.Key)
        {
            return same;
        }

        ControlledThreads.Plan = plan;
        return found;
    }
}
