using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>Shrinks failing executions, and describes what happened in them.</summary>
internal static class TestFailures
{
    /// <summary>
    /// The maximum number of executions to shrink a failure that shows only after a garbage collection, which is
    /// slow.
    /// </summary>
    private const int MaxSettled = 400;

    /// <summary>
    /// The maximum total number of steps to shrink a failure, so that one that uses up its step limit is not run
    /// 4,000 times.
    /// </summary>
    private const int MaxStepsInAll = 20_000_000;

    /// <summary>The same limit when a step may be a thread switch, in executions of the greatest length.</summary>
    private const int MaxLongestExecutions = 10;

    /// <summary>The same limit when each failing execution is repeated with a much longer wait.</summary>
    private const int MaxLongWaits = 60;

    /// <summary>The number of attempts to record a failure whose execution doesn't repeat exactly.</summary>
    private const int MaxTraceAttempts = 8;

    private static readonly TraceLine IncompleteTrace =
        new(At: null, Who: "", "The trace is incomplete: the failing execution did not repeat from here on.");

    /// <summary>Shrinks a failing execution and describes it. If that fails, returns the unshrunk failure.</summary>
    public static SimulationFailure Shrink(
        TestReport found,
        ulong seed,
        SimulationOptions options,
        Func<SimWorld, Task> test,
        int execution,
        Func<bool>? isOver = null)
    {
        var unshrunk = Unshrunk(found, seed, options, execution);
        return found.Broken?.Key is Broken.Uncontrolled or Broken.Runaway
            ? unshrunk
            : unshrunk.Then("Shrinking", _ => Minimize(found, unshrunk.Schedule, options, test, execution, isOver));
    }

    private static SimulationFailure Minimize(
        TestReport found,
        SimulationSchedule origin,
        SimulationOptions options,
        Func<SimWorld, Task> test,
        int execution,
        Func<bool>? isOver)
    {
        if (FindRepeatable(found, origin, test) is not { } repeatable)
        {
            return Describe(found, found, origin, test, execution);
        }

        var settles = UnobservedCheck.IsUnobserved(found.Broken?.Key);
        var maxExecutions = Math.Min(options.ShrinkExecutionsMax, settles ? MaxSettled : MaxRepeats(found, origin));
        var small = Shrink(maxExecutions, static _ => true);
        var recovery = Recovery.Of(small, test, origin.Bounds);
        if (recovery is { IsRecovered: true })
        {
            // Shrinking has turned a lasting failure into a slow recovery. Telling them apart takes long executions.
            small = Shrink(
                Math.Min(maxExecutions, MaxLongWaits),
                report => Recovery.Of(report, test, origin.Bounds) is not { IsRecovered: true });
            recovery = Recovery.Of(small, test, origin.Bounds);
        }

        var failure = Describe(small, found, origin, test, execution);
        return failure with { Notes = FailureSections.Section("recovery", $"{recovery}") };

        TestReport Shrink(int executions, Func<TestReport, bool> lasts) => new Shrinker<TestReport>(
            repeatable,
            (_, chooser) => origin.Run(test, chooser, trace: null, settles),
            report => report.Broken?.Key == found.Broken?.Key && lasts(report),
            new ShrinkLimits { MaxExecutions = executions, IsOver = isOver })
        {
            HasStableSites = found.HasStableSites,
        }.Shrink();
    }

    /// <summary>Finds an execution with the same failure that repeats exactly; null if there is none.</summary>
    /// <remarks>One-time work, such as filling a cache, can change the steps of unmodified code.</remarks>
    private static TestReport? FindRepeatable(TestReport found, SimulationSchedule origin, Func<SimWorld, Task> test)
    {
        if (Repeats(found))
        {
            return found;
        }

        var similar = Scheduler.Threads is null ? null : origin.Run(test, new SiteChooser(found.Choices));
        return similar is not null && similar.Broken?.Key == found.Broken?.Key && Repeats(similar) ? similar : null;

        bool Repeats(TestReport report) =>
            origin.Run(test, new ReplayChooser(report.Choices, isStrict: true)) is { Divergence: null } again
            && again.Hash == report.Hash;
    }

    /// <summary>Replays a schedule on this thread, by <see cref="ReplayRule"/>.</summary>
    public static SimulationReplay Replay(SimulationSchedule schedule, Func<SimWorld, Task> test)
    {
        var strict = schedule.Run(test, new ReplayChooser(schedule.Choices, isStrict: true));
        var fits = strict.IsRunaway || (strict.Divergence is null && strict.Hash == schedule.Hash);
        var nearest = fits
            ? strict
            : schedule.Run(test, new EventChooser(schedule.Order, schedule.Choices, deviation: null));

        // With controlled threads, the caller continues the search with choosers that preempt threads.
        var searches = schedule.Message.Length > 0 && Scheduler.Threads is null;
        var settles = UnobservedCheck.IsUnobserved(schedule.Check);
        var affordable = settles ? MaxSettled : MaxRepeats(nearest, schedule);
        var count = searches ? Math.Min(ReplayRule.MaxAttempts, affordable) : 0;
        var attempts = ReplayRule.Attempts(schedule.Choices, schedule.Order, count)
            .Select(chooser => schedule.Run(test, chooser, trace: null, settles));
        var (kind, report, _) = ReplayRule.Apply(
            nearest, fits, attempts, attempt => attempt.IsRunaway || schedule.IsReproducedBy(attempt));
        var hasPassed = report.Broken is null
            || (!fits && Recovery.Of(report, test, schedule.Bounds) is { IsRecovered: true });
        return new SimulationReplay(
            IsExact: fits && kind != ReplayResultKind.Refound,
            strict.Divergence?.Message,
            report.Hash,
            hasPassed ? null : Describe(report, report, schedule, test, execution: 0));
    }

    /// <summary>Finds the choice that decides a failure.</summary>
    /// <param name="schedule">The failure.</param>
    /// <param name="test">The test.</param>
    /// <param name="isOver">Returns true to give up; null for never.</param>
    /// <returns>Null when the failure takes too long to be repeated that often, or does not replay.</returns>
    public static CauseReport? RankCauses(
        SimulationSchedule schedule, Func<SimWorld, Task> test, Func<bool>? isOver = null)
    {
        CauseReport? cause = null;
        Watchdog.Run(ExecutionLimits.Default, () =>
        {
            var found = schedule.Run(test, new ReplayChooser(schedule.Choices, isStrict: true));
            var ranking = new CauseRanking(
                schedule.Choices,
                chooser => isOver?.Invoke() != true && schedule.Run(test, chooser).Broken?.Key == found.Broken?.Key,
                schedule.Seed);
            cause = found is { Broken.Key: not (Broken.Uncontrolled or Broken.Runaway), Divergence: null }
                && ranking.MaxExecutions <= MaxRepeats(found, schedule) ? ranking.Rank() : null;
        });
        return isOver?.Invoke() == true ? null : cause;
    }

    /// <summary>Describes a failing execution without running it again, and so without a trace.</summary>
    public static SimulationFailure Unshrunk(TestReport found, ulong seed, SimulationOptions options, int execution)
    {
        var schedule = Origin(found.Choices, found.Hash, seed, options, found.Broken?.Message ?? "");
        return Unfinished(schedule with { Check = found.Broken?.Key ?? "" }, execution) with { Report = found };
    }

    /// <summary>Describes an execution with a step that does not end. It can't be shrunk, and has no trace.</summary>
    public static SimulationFailure Unfinished(
        IReadOnlyList<Choice> choices, ulong seed, SimulationOptions options, string message, int execution) =>
        Unfinished(Origin(choices, 0, seed, options, message), execution);

    /// <summary>Describes an execution that can't be run again, by its schedule.</summary>
    public static SimulationFailure Unfinished(SimulationSchedule schedule, int execution) => new()
    {
        Message = schedule.Message,
        Seed = schedule.Seed,
        Hash = schedule.Hash,
        Execution = execution,
        ChoicesFound = schedule.Choices.Count,
        Schedule = schedule,
        Lines = [TraceLine.OfBreak(null, schedule.Message)],
        IsDeterministic = true,
    };

    private static int MaxRepeats(TestReport found, SimulationSchedule schedule) =>
        1 + ((Scheduler.Threads is null ? MaxStepsInAll : MaxLongestExecutions * schedule.StepsMax)
            / (1 + found.Steps));

    private static SimulationSchedule Origin(
        IReadOnlyList<Choice> choices, ulong hash, ulong seed, SimulationOptions options, string message)
    {
        return new SimulationSchedule
        {
            Choices = choices,
            Order = EventOrder.Unknown,
            Hash = hash,
            Seed = seed,
            Strategy = $"{options.Strategy}",
            Message = message,
            Link = options.Link,
            StepsMax = options.StepsMax,
            StepsAtOneTimeMax = options.StepsAtOneTimeMax,
        };
    }

    /// <summary>Describes what happened in an execution, by replaying it and recording its trace.</summary>
    /// <param name="report">The execution.</param>
    /// <param name="found">The execution that it was shrunk from.</param>
    /// <param name="origin">The conditions under which it ran.</param>
    /// <param name="test">The test.</param>
    /// <param name="execution">The number of the execution in its search, from 1; 0 when no search found it.</param>
    public static SimulationFailure Describe(
        TestReport report, TestReport found, SimulationSchedule origin, Func<SimWorld, Task> test, int execution)
    {
        if (report is { IsRunaway: true, Broken: { } runaway })
        {
            var abandoned = origin with { Choices = report.Choices, Message = runaway.Message, Check = runaway.Key };
            return Unfinished(abandoned, execution);
        }

        var recorder = new EventRecorder(new ReplayChooser(report.Choices, isStrict: true));
        var again = origin.Run(test, recorder, new TraceRecorder());
        var isDeterministic = again.Divergence is null && again.Hash == report.Hash;

        // Static state can change the steps of unmodified code. The trace must still belong to the reported failure.
        var attempts = isDeterministic || Scheduler.Threads is null ? 0 : MaxTraceAttempts;
        for (var attempt = 0; attempt < attempts; attempt++)
        {
            var order = new EventRecorder(attempt == 0
                ? new SiteChooser(report.Choices)
                : new EventChooser(recorder.Order, report.Choices, new RandomWalk((ulong)attempt)));
            var similar = origin.Run(test, order, new TraceRecorder());
            if (similar.Broken?.Key == report.Broken?.Key)
            {
                (report, again, recorder) = (similar, similar, order);
                break;
            }
        }

        var message = report.Broken?.Message ?? "";
        var lastLine = TraceLine.OfBreak(null, message);
        return new SimulationFailure
        {
            Message = message,
            Seed = origin.Seed,
            Hash = found.Hash,
            Execution = execution,
            ChoicesFound = found.Choices.Count,
            Schedule = origin with
            {
                Choices = report.Choices,
                Order = recorder.Order,
                Hash = report.Hash,
                Message = message,
                Check = report.Broken?.Key ?? "",
            },

            // An execution that does not repeat may end anywhere, even before its first line.
            Lines = again.Broken is not null ? again.Trace
                : isDeterministic ? [.. again.Trace, lastLine]
                : [.. again.Trace, IncompleteTrace, lastLine],
            Report = report,
            IsDeterministic = isDeterministic,
        };
    }
}
