using System.Diagnostics;
using System.Globalization;
using System.Runtime.Loader;
using Vigil.Sim.Control.Instrumentation;
using Vigil.Sim.Control.Races;
using Vigil.Sim.Control.Reports;
using Vigil.Sim.Control.Runners;
using Vigil.Sim.Control.Workers;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;
using Vigil.Sim.Testing.Hosting;

namespace Vigil.Sim.Control.Search;

/// <summary>Runs the executions that a request asks for, in the process of the controlled framework.</summary>
/// <param name="request">The request.</param>
/// <param name="find">Returns the test for an execution.</param>
/// <param name="tell">Sends progress to the caller.</param>
internal sealed class SearchedTest(WorkerRequest request, Func<TestCase> find, Action<WorkerProgress> tell)
{
    /// <summary>The maximum number of executions to shrink a failure: each may start a whole host.</summary>
    private const int MaxShrink = 300;

    /// <summary>A test that takes more steps than this when it passes may reach the limit without any bug.</summary>
    private const int StepsOfLongTest = 10_000;

    /// <summary>The limit of steps with machines, whose heartbeats alone take hundreds each second.</summary>
    private const int MaxStepsOfMachines = 2_000_000;

    /// <summary>The maximum number of executions that look for a failure whose schedule does not fit.</summary>
    private const int MaxNearby = 300;

    /// <summary>How often each thread may go on after the test has passed.</summary>
    private const int MaxRoundsAfterTest = 50;

    /// <summary>One in this many sampled executions of declared operations runs a mutated scenario.</summary>
    private const int ExecutionsPerMutation = 3;

    private static readonly TimeSpan MaxNearbyTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan BetweenProgress = TimeSpan.FromMilliseconds(50);

    private readonly SortedDictionary<string, bool> _races = new(StringComparer.Ordinal);
    private readonly OperationWarnings _operations = new();
    private PairSearch? _pairs;
    private bool _isOutOfTime;
    private long _told = TimeProvider.System.GetTimestamp();

    private SimulationOptions Limits => request.HasMachines
        ? new SimulationOptions { ShrinkExecutionsMax = MaxShrink, StepsMax = MaxStepsOfMachines }
        : new SimulationOptions { ShrinkExecutionsMax = MaxShrink };

    /// <summary>Searches the test, until it fails or the budget is spent.</summary>
    public WorkerAnswer Search()
    {
        var plan = Basis() with
        {
            Start = Soon(),
            FootprintDetail = request.ExhaustiveMode != ExhaustiveMode.None ? FootprintDetail.Code
                : request.Strategy == Strategy.Random ? FootprintDetail.None
                : FootprintDetail.Hooks,
        };
        var options = Limits with
        {
            Seed = request.Seed,
            Executions = request.Executions ?? Escalation.ExecutionsDefault,
            Time = request.Time,
            Strategy = request.Strategy,
            OnProgress = Progress,
        };
        var ofFirstUse = new SharedSites();
        var warmsUp = request.Escalates || request.Locks || request.FindsRaces || request.HasMachines;
        var first = warmsUp ? WarmUp(plan with { Sites = ofFirstUse }, ~request.Seed) : null;
        if (first is { Report: null or { Broken.Key: Broken.Uncontrolled } })
        {
            return new WorkerAnswer { NotSearched = first.Message };
        }

        var inputs = ControlledThreads.Scenario?.Inputs.All ?? [];
        if (request is { Escalates: true, FirstUse: [] } && inputs.Count > 0)
        {
            plan = plan with { Covered = [] };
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

        var analysis = new FailureAnalysis(RunAsync, options, request.ShrinkTime);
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
            ControlledThreads.Note("static fields, if the programs have any; machines and restarts share them");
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
                    .. result.Faults.Describe(),
                    .. escalation?.Points.Describe() ?? [],
                    .. _pairs?.Describe() ?? [],
                    (escalation?.ToString() ?? request.Explored) + _operations.Describe(),
                ]),
            FaultGap = result.Incomplete ?? _operations.Gap,
            Advice = [.. result.Faults.Advice.All.Keys, .. _operations.Advice],
            Shortfall = result.Faults.Situations.Shortfall,
            Races = [.. _races.Where(static race => race.Value).Select(static race => race.Key)],
            Warnings = [.. _races.Where(static race => !race.Value).Select(static race => race.Key)],
            Untried = _isOutOfTime ? escalation?.Untried : null,
            FirstUse =
            [
                .. ofFirstUse.All.Where(site => !request.HasMachines && escalation?.Sites.Contains(site.Use) == false)
                    .Select(static site => site.Use.Site),
            ],
            Assemblies = AssemblyLoadContext.All.OfType<TestLoadContext>().Max(static one => one.Assemblies.Count()),
            FirstFailure = first?.Message,
            FirstSchedule = first is null ? null
                : (first.Schedule with { Test = request.Test, Place = Place(plan) with { IsFirst = true } }).Write(),
            PassesOnlyOnce = warmsUp && first is null && analysis.FailsAlways,
        };
        return result.Failure is not { } failure ? answer
            : WhyNotSearched(failure, result, analysis.FailsAlways || isTooLong) is { } why
                ? answer with { NotSearched = why }
            : answer with
            {
                Failure = FailureReport.Of(failure, Place(), analysis.Cause) with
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

    /// <summary>Runs the first execution of the search, and only reports whether it fails.</summary>
    public WorkerAnswer RunOnce() =>
        new() { Executions = 1, FirstFailure = WarmUp(Basis() with { Start = Soon() }, request.Seed)?.Message };

    /// <summary>Replays a schedule; then once more under a debugger, if the request is for one.</summary>
    public WorkerAnswer Replay(SimulationSchedule schedule)
    {
        var place = schedule.Place ?? Place();
        var plan = Basis() with { Start = place.Start, HasUniqueGuids = place.HasUniqueGuids };
        var recorded = plan.For(schedule.Choices);
        if (!place.IsFirst
            && (request.Escalates || request.HasMachines || recorded.Locks || recorded.Fields || recorded.Calls))
        {
            WarmUp(plan, ~request.Seed);
        }

        ControlledThreads.Plan = recorded;
        var replay = Simulation.Replay(schedule, RunAsync);
        var failure =
            replay.IsExact || !request.SearchesNearby ? replay.Failure : SearchNearby(schedule, replay.Failure);
        var answer = new WorkerAnswer { Executions = 1, Hash = replay.Hash };
        if (failure is not null)
        {
            var cause = request.RanksCauses ? TestFailures.RankCauses(failure.Schedule, RunAsync) : null;
            place = place with { Assembly = request.Assembly, DecidedAfter = replay.IsExact ? place.DecidedAfter : 0 };
            answer = answer with { Failure = FailureReport.Of(failure, place, cause) };
        }

        if (request.WaitsForDebugger)
        {
            tell(new WorkerProgress(0) { Debuggee = Environment.ProcessId });
            SpinWait.SpinUntil(static () => Debugger.IsAttached);
            var shown = answer.Failure is null ? schedule : SimulationSchedule.Read(answer.Failure.Schedule);
            ControlledThreads.Plan = ControlledThreads.Plan with { BreaksAfter = shown.Place?.DecidedAfter };
            shown.Run(RunAsync, new ReplayChooser(shown.Choices, isStrict: false));
        }

        return answer;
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
            (failure.Schedule with { Test = request.Test, Message = message, Place = Place() }).Write(),
            request.SeedsUpTo(failure.Seed, FollowsFromSeed(failure, escalation)));
    }

    /// <summary>The seed of the search determines the pairs, so their failures need all earlier executions.</summary>
    private bool FollowsFromSeed(SimulationFailure failure, Escalation? escalation) =>
        !(failure.Execution <= _pairs?.Executions) && (escalation?.FollowsFromSeed ?? failure.FollowsFromSeed);

    /// <summary>
    /// Looks for a failure whose schedule does not fit exactly: the code has changed, or its pools and caches are not
    /// as full as they were. Threads are paused at the same places, in other orders.
    /// </summary>
    /// <param name="schedule">The schedule.</param>
    /// <param name="adapted">The failure under the adapted schedule; null for none.</param>
    private SimulationFailure? SearchNearby(SimulationSchedule schedule, SimulationFailure? adapted)
    {
        if (schedule.IsReproducedBy(adapted?.Report))
        {
            return adapted;
        }

        ControlledThreads.Plan = ControlledThreads.Plan with { HasUniqueGuids = true };
        var options = Limits;
        var isOver = FailureAnalysis.After(MaxNearbyTime);
        SimulationFailure? found = null;
        Watchdog.Run(options.StepTimeMax, () =>
        {
            var bySite = schedule.Run(RunAsync, new SiteChooser(schedule.Choices));
            var attempts = Enumerable.Range(1, MaxNearby - 1).TakeWhile(_ => !isOver())
                .Select(seed => schedule.Run(RunAsync, new PausingChooser((ulong)seed)));
            var replay = ReplayRule.Apply(bySite, hasRecordedHash: false, attempts, schedule.IsReproducedBy);
            if (replay.Kind != ReplayResultKind.Gone)
            {
                found = TestFailures.Shrink(replay.Execution, schedule.Seed, options, RunAsync, execution: 0, isOver);
            }
        });
        return found ?? (adapted is null ? null : Simulation.Replay(schedule, RunAsync).Failure);
    }

    /// <summary>
    /// The beginning of the next minute. Files and certificates are never newer than that, and code that looks at the
    /// seconds does the same on every run.
    /// </summary>
    private static DateTimeOffset Soon() => new(
        ((DateTime.UtcNow.Ticks / TimeSpan.TicksPerMinute) + 1) * TimeSpan.TicksPerMinute, TimeSpan.Zero);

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
            _ when failsAlways && find().IgnoredRetry is { } retry => TestFrameworks.Needs(retry).Message,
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

    private ExecutionPlan Basis() => new()
    {
        IsFailure = IsFailure,
        OnCallEnded = _operations.Record,
        ReadingTakesTime = request.Escalates,
        IsInstrumented = request.Escalates,
        HasMachines = request.HasMachines,
    };

    private TestPlace Place(ExecutionPlan? plan = null) => new(request.Assembly, request.Test, request.RacesIn)
    {
        Settings = request.Settings,
        ResetsStatics = request.ResetsStatics,
        Escalates = request.Escalates,
        HasUniqueGuids = (plan ?? ControlledThreads.Plan).HasUniqueGuids,
        Start = (plan ?? ControlledThreads.Plan).Start,
    };

    /// <summary>The test starts on the pool, without a synchronization context, as its code may expect.</summary>
    private async Task RunAsync(SimWorld world)
    {
        try
        {
            ControlledThreads.Machines?.Attach(world);
            var test = find();
            ControlledThreads.TestMethod = test.Method;
            using var scope = AssemblyLoadContext.EnterContextualReflection(test.Type.Assembly);
            var running = await Task.Factory.StartNew(
                () => ControlledThreads.Test = test.RunAsync(),
                CancellationToken.None,
                TaskCreationOptions.DenyChildAttach,
                TaskScheduler.Default);
            await running;
            await FinishReadyWorkAsync(world.Scheduler);
        }
        catch (UncontrolledException refused)
        {
            world.Break(new Broken(Broken.Uncontrolled, refused.Message));
        }
        catch (Exception failure)
            when (ControlledThreads.Faults?.Excuses(TestFailedException.TypeNameOf(failure)) == true)
        {
            Console.WriteLine(
                $"The test ends with an exception that is expected after the injected fault: {failure.Message}");
        }
        catch (TestFailedException failure)
        {
            var type = TestFailedException.TypeNameOf(failure);
            world.Break(
                new Broken($"{TestExecution.Name}: {type}", $"{type}: {failure.Message}") { Exception = failure });
        }
    }

    /// <summary>
    /// After a test has passed, runs what is ready, without choices. Dropping it might leave a static object
    /// without its background task, and the next execution would wait for it.
    /// </summary>
    private async Task FinishReadyWorkAsync(Scheduler scheduler)
    {
        if (request is { Escalates: true, HasMachines: false } && scheduler.HasEnabled)
        {
            scheduler.Choices.Freeze();
            for (var round = 0; round < MaxRoundsAfterTest && scheduler.HasEnabled; round++)
            {
                await Task.Yield();
            }
        }
    }

    /// <summary>
    /// Before threads may switch anywhere, runs one execution in which all code is loaded and compiled: the runtime
    /// holds locks of its own for that, and a thread that has one must not be switched away from.
    /// </summary>
    /// <returns>Its failure; null for none.</returns>
    private SimulationFailure? WarmUp(ExecutionPlan plan, ulong seed)
    {
        ControlledThreads.Plan = plan with { FootprintDetail = FootprintDetail.None };
        var options = Limits with { Seed = seed, Executions = 1 };
        var unshrunk = options with { Describe = (found, _, _) => TestFailures.Unshrunk(found, seed, options, 1) };
        var failure = Simulation.Search(unshrunk, RunAsync).Failure;
        TemporaryFiles.Keep();
        return failure?.Report?.Broken is { } broken
            ? failure with { Message = FailureReport.MessageOf(broken) }
            : failure;
    }

    private (SimulationResult Result, AllSchedules? All) Search(SimulationOptions options, Escalation? escalation) =>
        request.ExhaustiveMode != ExhaustiveMode.None
            ? ExhaustiveTestSearch.Run(
                options,
                RunAsync,
                reduces: request.ExhaustiveMode != ExhaustiveMode.AllToTheEnd,
                continuesAfterFailure: request.ExhaustiveMode != ExhaustiveMode.Classes)
            : (Simulation.Search(options, RunAsync, tally =>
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
    private static bool RunPairs(PairSearch pairs, SimulationOptions options, SearchTally tally)
    {
        var isOutOfTime = FailureAnalysis.After(options.Time / 2 ?? TimeSpan.MaxValue);
        foreach (var (plan, chooser) in pairs.Plan())
        {
            // A seed tells the budget that reaches its execution.
            var spent = pairs.Executions / PairSearch.BudgetFactor;
            if (spent >= options.Executions || isOutOfTime())
            {
                break;
            }

            pairs.Executions++;
            ControlledThreads.Plan = plan;
            if (tally.Run(chooser, unchecked(options.Seed + (ulong)spent)).Broken is not null)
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
        var begin = TimeProvider.System.GetTimestamp();
        for (var done = 0; done < (request.Executions ?? escalation.Worthwhile) && !IsSequential(); done++)
        {
            var seed = unchecked(options.Seed + (ulong)done);
            var mutation = !escalation.FollowsFromSeed && done % ExecutionsPerMutation == 0 ? mutations : null;
            var (plan, chooser) = request.FirstUse.Count > 0
                ? (Basis() with { Focus = request.FirstUse.ToHashSet() }, new PausingChooser(seed))
                : mutation?.Begin(seed) ?? escalation.Begin(seed);
            ControlledThreads.Plan = plan with { Start = Soon() };
            var report = tally.Run(chooser, seed);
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

            if (TimeProvider.System.GetElapsedTime(begin) >= options.Time || isPastDeadline())
            {
                _isOutOfTime = true;
                return;
            }
        }

        bool IsSequential() => request.FirstUse.Count == 0 && escalation.IsSequential;
    }

    /// <summary>Runs each seed once for its trace, and does not stop at failures.</summary>
    private WorkerAnswer Trace(SimulationOptions options)
    {
        var traces = new Dictionary<ulong, ulong>();
        var begin = TimeProvider.System.GetTimestamp();
        var result = Simulation.Search(options with { ShrinkExecutionsMax = 0 }, RunAsync, tally =>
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

    /// <summary>
    /// Notes a race. A search that was asked for races reports them all at its end. One that escalates fails at those
    /// that corrupt a collection, and warns of the others in the user's code unless the known races are strict.
    /// </summary>
    private bool IsFailure(DataRace race)
    {
        if (request.KnownRaces.Any(listed => KnownRaces.Matches(listed, race)))
        {
            return false;
        }

        var isFatal = race.Corrupts || (race.IsOwn && request.KnownRaces.Contains(KnownRaces.Strict));
        if (!request.Escalates || (race.IsOwn && !isFatal))
        {
            _races[$"{race}"] = !request.Escalates;
        }

        return request.Escalates && isFatal;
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
