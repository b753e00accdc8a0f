using System.Globalization;
using System.Runtime.Loader;
using Vigil.Sim.Control;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>Runs the executions of one search of a test, and sums them up for the caller.</summary>
/// <param name="request">The request.</param>
/// <param name="test">The test.</param>
/// <param name="tell">Sends progress to the caller.</param>
internal sealed class TestExploration(WorkerRequest request, SearchedTest test, Action<WorkerProgress> tell)
{
    /// <summary>A test that takes more steps than this when it passes may reach the limit without any bug.</summary>
    private const int StepsOfLongTest = 10_000;

    /// <summary>One in this many sampled executions of declared operations runs a mutated scenario.</summary>
    private const int ExecutionsPerMutation = 3;

    private static readonly TimeSpan BetweenProgress = TimeSpan.FromMilliseconds(500);

    private PairSearch? _pairs;
    private string? _untried;
    private long _told = TimeProvider.System.GetTimestamp();

    /// <summary>Searches the test, until it fails or the budget is spent.</summary>
    public WorkerAnswer Search()
    {
        var plan = test.Basis() with
        {
            Start = SearchedTest.Soon(),
            FootprintDetail = request.ExhaustiveMode != ExhaustiveMode.None ? FootprintDetail.Code
                : request.Strategy == Strategy.Random ? FootprintDetail.None
                : FootprintDetail.Hooks,
        };
        var options = test.Limits with
        {
            Seed = request.Seed,
            GivenExecutions = request.Executions,
            Time = request.Time,
            Strategy = request.Strategy,
            OnProgress = Progress,
        };
        var ofFirstUse = new SharedSites();
        var warmsUp = request.Escalates || request.Locks || request.FindsRaces || request.HasMachines;
        var first = warmsUp ? test.WarmUp(plan with { Sites = ofFirstUse }, ~request.Seed) : null;
        if (first is { Report: null or { Broken.Key: Broken.Uncontrolled } })
        {
            return new WorkerAnswer { NotSearched = first.Message };
        }

        var inputs = ControlledThreads.Scenario?.Inputs.All ?? [];
        if (request is { Escalates: true, FirstUse: [] } && inputs.Count > 0)
        {
            plan = plan with { Covered = new SharedUseSet() };
            _pairs = new PairSearch(plan, inputs, request.Seed);
        }

        ControlledThreads.Plan = plan with
        {
            Locks = request.Locks || request.FindsRaces,
            Fields = request.FindsRaces,
            Calls = request.FindsRaces,
            Faults = request.Faults,
        };
        if (request.Seeds.Count > 0)
        {
            return Trace(options);
        }

        var analysis = new FailureAnalysis(test.RunAsync, options, request.ShrinkTime);
        var escalation = request.Escalates ? new Escalation(plan with { Faults = request.Faults }) : null;
        var isTooLong = false;
        var (result, all) = Search(
            options with
            {
                Describe = (found, seed, execution) =>
                {
                    var unshrunk = TestFailures.Unshrunk(found, seed, options, execution);
                    if (execution == 1 && IsAtStepLimit(first?.Report) && IsAtStepLimit(found))
                    {
                        // Each repetition of such a long execution would overrun the budgets further.
                        isTooLong = true;
                        return unshrunk;
                    }

                    tell(new WorkerProgress(execution) { IsShrinking = true, Found = Announce(unshrunk, escalation) });
                    return analysis.Describe(found, seed, execution);
                },
            },
            escalation);
        if (analysis.FailsAlways && first is null && result.Failure?.Report?.Processes > 1)
        {
            ControlledThreads.Note("the static fields of .NET and of its packages, which all machines share");
        }

        var answer = new WorkerAnswer
        {
            Executions = result.Executions - (result.Failure is null ? _pairs?.Executions ?? 0 : 0),
            Coverage = plan.Covered is { } covered ? ThreadCoverage.Of(covered) : null,
            Steps = result.Steps,
            Hash = result.Hash,
            All = all,
            Explored = string.Join(
                "; ",
                [
                    .. result.Pairs,
                    .. result.Faults.Describe(),
                    .. escalation?.Points.Describe() ?? [],
                    .. _pairs?.Describe() ?? [],
                    (escalation?.ToString() ?? request.Explored) + test.Operations.Describe(),
                ]),
            Gap = result.Incomplete ?? test.Operations.Gap,
            Advice = [.. result.Faults.Advice.All.Keys, .. test.Operations.Advice],
            Races = [.. test.Races.Where(static race => race.Value).Select(static race => race.Key)],
            Warnings = [.. test.Races.Where(static race => !race.Value).Select(static race => race.Key)],
            Untried = _untried,
            FirstUse =
            [
                .. ofFirstUse.All.Where(site => !request.HasMachines && escalation?.Sites.Contains(site.Use) == false)
                    .Select(static site => site.Use.Site),
            ],
            Assemblies = AssemblyLoadContext.All.OfType<TestLoadContext>().Max(static one => one.Assemblies.Count()),
            FirstFailure = first?.Message,
            FirstSchedule = first is null ? null
                : (first.Schedule with { Test = request.Test, Place = test.Place(plan) with { IsFirst = true } })
                    .Write(),
            PassesOnlyOnce = warmsUp && first is null && analysis.FailsAlways,
        };
        return result.Failure is not { } failure ? answer
            : WhyNotSearched(failure, result, analysis.FailsAlways || isTooLong) is { } why
                ? answer with { NotSearched = why }
            : answer with
            {
                Failure = FailureReport.Of(failure, test.Place(), analysis.Cause, analysis.IsMinimal) with
                {
                    FollowsFromSeed = FollowsFromSeed(failure, escalation),
                    FailsAlways = analysis.FailsAlways,
                    Limit = analysis.Limit,
                    CanBeDiagnosed = analysis.FailsAlways && !request.HasMachines && request.Faults == Faults.None
                        && (analysis.Limit is not null || EndsSoon(failure.Report)),
                    IsCutShort = analysis.IsCutShort,
                    NeedsItsSchedule = analysis.NeedsItsSchedule,
                },
            };
    }

    /// <summary>What the caller is told of a failure before it is shrunk; null if the test can't be searched.</summary>
    private UnshrunkFailure? Announce(SimulationFailure failure, Escalation? escalation)
    {
        if (failure.Report?.Broken is not { Key: not Broken.Uncontrolled } broken)
        {
            return null;
        }

        var message = FailureReport.MessageOf(broken);
        return new UnshrunkFailure(
            message,
            (failure.Schedule with { Test = request.Test, Message = message, Place = test.Place() }).Write(),
            request.SeedsUpTo(failure.Seed, FollowsFromSeed(failure, escalation)));
    }

    /// <summary>The seed of the search determines the pairs, so their failures need all earlier executions.</summary>
    private bool FollowsFromSeed(SimulationFailure failure, Escalation? escalation) =>
        !(failure.Execution <= _pairs?.Executions) && failure.Report?.Aiming is null
        && (escalation?.FollowsFromSeed ?? failure.FollowsFromSeed);

    /// <summary>Whether an execution used up its steps without waiting long in virtual time.</summary>
    private static bool IsAtStepLimit(TestReport? report) =>
        report is { Broken.Key: Broken.StepLimit, Elapsed.TotalMinutes: < 1 };

    /// <summary>Whether an execution would also end soon in real time.</summary>
    private static bool EndsSoon(TestReport? report) =>
        report is { Broken.Exception: not (null or DataRaceException) } && report.Elapsed < PlainRun.MaxTime;

    /// <summary>Says why a failure is a limit of the search, and no bug of the test; null if it is one.</summary>
    private string? WhyNotSearched(SimulationFailure failure, SimulationResult result, bool failsAlways) =>
        failure.Report switch
        {
            null => failure.Execution == 1 ? failure.Message : null,
            { Broken.Key: Broken.Uncontrolled } => failure.Message,
            _ when failsAlways && test.IgnoredRetry is { } retry => TestFrameworks.Needs(retry).Message,
            { Broken.Message: var message } when message.Contains("Method not found", StringComparison.Ordinal)
                && message.Contains($"{typeof(MachineProcess)}.", StringComparison.Ordinal) =>
                "A process has Disk, Serve and Connect only under Simulation.Check. In this test, "
                + "use files and sockets instead.",
            { Broken.Key: Broken.StepLimit, Elapsed.TotalMinutes: < 1, Steps: var steps }
                when failsAlways || result.Steps - steps > (long)StepsOfLongTest * (result.Executions - 1) =>
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"The test takes more than {steps:n0} steps. If it repeats a race in a loop, one round is enough."),
            _ => null,
        };

    private (SimulationResult Result, AllSchedules? All) Search(SimulationOptions options, Escalation? escalation) =>
        request.ExhaustiveMode != ExhaustiveMode.None
            ? ExhaustiveTestSearch.Run(
                options,
                test.RunAsync,
                reduces: request.ExhaustiveMode != ExhaustiveMode.AllToTheEnd,
                continuesAfterFailure: request.ExhaustiveMode != ExhaustiveMode.Classes)
            : (Simulation.Search(options, test.RunAsync, tally =>
            {
                if (escalation is not null)
                {
                    Escalate(escalation, options, tally);
                }
                else
                {
                    // These strategies depend on all yield points.
                    tally.RunAll(options.Strategy is Strategy.Pos or Strategy.Surw
                        ? static one => new YieldEverywhereChooser(one)
                        : null);
                }
            }), null);

    /// <summary>Runs the pairs on a budget of their own, so that they take nothing from the later search.</summary>
    /// <returns>False if an execution failed.</returns>
    private bool RunPairs(PairSearch pairs, SimulationOptions options, SearchTally tally)
    {
        var isOutOfTime = FailureAnalysis.After(options.Time / 2 ?? TimeSpan.MaxValue);
        var effort = new SearchEffort(SearchEffort.Default, request.ResetsStatics);
        foreach (var (plan, chooser) in pairs.Plan())
        {
            // A seed tells the budget that reaches its execution.
            var spent = pairs.Executions / PairSearch.BudgetFactor;
            if (spent >= options.Executions || isOutOfTime() || (request.Executions is null && effort.IsSpent))
            {
                break;
            }

            pairs.Executions++;
            ControlledThreads.Plan = plan;
            var report = tally.Run(chooser, unchecked(options.Seed + (ulong)spent));
            effort.Add(report);
            if (report.Broken is not null)
            {
                return false;
            }
        }

        return true;
    }

    private void Escalate(Escalation escalation, SimulationOptions options, SearchTally tally)
    {
        var isPastDeadline = FailureAnalysis.After(request.TimeLeft ?? TimeSpan.MaxValue);
        if (_pairs is not null && !RunPairs(_pairs, options, tally))
        {
            return;
        }

        var mutations = _pairs?.Mutate();
        var effort = new SearchEffort(SearchEffort.Default, request.ResetsStatics);
        var begin = TimeProvider.System.GetTimestamp();
        for (var done = 0; !IsComplete(done); done++)
        {
            var seed = unchecked(options.Seed + (ulong)done);
            var mutation = !escalation.FollowsFromSeed && done % ExecutionsPerMutation == 0 ? mutations : null;
            var (plan, chooser) = request.FirstUse.Count > 0
                ? (test.Basis() with { Focus = request.FirstUse.ToHashSet() }, new PausingChooser(seed))
                : mutation?.Begin(seed) ?? escalation.Begin(seed);
            ControlledThreads.Plan = plan with { Start = SearchedTest.Soon() };
            var report = tally.Run(chooser, seed, aims: true);
            if (report.Broken is not null)
            {
                return;
            }

            if (mutation is null)
            {
                escalation.End(report);
            }
            else
            {
                mutation.End(ControlledThreads.Scenario?.Inputs.All ?? []);
            }

            effort.Add(report);
            if (TimeProvider.System.GetElapsedTime(begin) >= options.Time || isPastDeadline())
            {
                _untried = tally.Pairs is { IsUsed: true, IsComplete: false }
                    ? "not all faults were tried at all calls"
                    : escalation.Untried;
                return;
            }
        }

        bool IsComplete(int done) => (request.FirstUse.Count == 0 && escalation.IsSequential && !tally.Pairs.IsUsed)
            || (request.Executions is { } count ? done >= count
                : tally.Pairs.IsUsed ? tally.Pairs.IsComplete
                : done >= escalation.Worthwhile || (effort.IsSpent && escalation.Untried is null));
    }

    /// <summary>Runs each seed once for its trace, and does not stop at failures.</summary>
    private WorkerAnswer Trace(SimulationOptions options)
    {
        var traces = new Dictionary<ulong, ulong>();
        var begin = TimeProvider.System.GetTimestamp();
        var result = Simulation.Search(options with { ShrinkExecutionsMax = 0 }, test.RunAsync, tally =>
        {
            foreach (var seed in request.Seeds)
            {
                traces[seed] = tally.Run(Searches.Create(options.Strategy).Begin(seed), seed).Hash;
            }
        });
        return new WorkerAnswer
        {
            Executions = traces.Count,
            Steps = result.Steps,
            Hash = result.Hash,
            FirstFailure = result.Failure?.Message,
            Traces = traces,
            Seconds = TimeProvider.System.GetElapsedTime(begin).TotalSeconds,
        };
    }

    /// <summary>Reports the number of executions at intervals, since reading it takes processor time too.</summary>
    private void Progress(int done)
    {
        if (TimeProvider.System.GetElapsedTime(_told) >= BetweenProgress)
        {
            _told = TimeProvider.System.GetTimestamp();
            tell(new WorkerProgress(done));
        }
    }
}
