using System.Diagnostics;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>Replays a schedule of a test, and searches similar schedules if the schedule no longer fits.</summary>
/// <param name="request">The request.</param>
/// <param name="test">The test.</param>
/// <param name="tell">Sends progress to the caller.</param>
internal sealed class TestReplay(WorkerRequest request, SearchedTest test, Action<WorkerProgress> tell)
{
    /// <summary>The maximum number of executions that look for a failure whose schedule does not fit.</summary>
    private const int MaxNearby = 300;

    private static readonly TimeSpan MaxNearbyTime = TimeSpan.FromSeconds(10);

    /// <summary>Replays a schedule; then once more under a debugger, if the request is for one.</summary>
    public WorkerAnswer Replay(SimulationSchedule schedule)
    {
        var place = schedule.Place ?? test.Place();
        var plan = test.Basis() with { Start = place.Start, HasUniqueGuids = place.HasUniqueGuids };
        var recorded = plan.For(schedule.Choices);
        if (!place.IsFirst
            && (request.Escalates || request.HasMachines || recorded.Locks || recorded.Fields || recorded.Calls))
        {
            test.WarmUp(plan, ~request.Seed);
        }

        ControlledThreads.Plan = recorded;
        var replay = Simulation.Replay(schedule, test.RunAsync);
        var failure =
            replay.IsExact || !request.SearchesNearby ? replay.Failure : SearchNearby(schedule, replay.Failure);
        var answer = new WorkerAnswer { Executions = 1, Hash = replay.Hash };
        if (failure is not null)
        {
            var cause = request.RanksCauses ? TestFailures.RankCauses(failure.Schedule, test.RunAsync) : null;
            place = place with { Assembly = request.Assembly, DecidedAfter = replay.IsExact ? place.DecidedAfter : 0 };
            var isMinimal = !replay.IsExact || place.DecidedAfter > 0;
            answer = answer with { Failure = FailureReport.Of(failure, place, cause, isMinimal) };
        }

        if (request.WaitsForDebugger)
        {
            tell(new WorkerProgress(0) { Debuggee = Environment.ProcessId });
            SpinWait.SpinUntil(static () => Debugger.IsAttached);
            var shown = answer.Failure is null ? schedule : SimulationSchedule.Read(answer.Failure.Schedule);
            ControlledThreads.Plan = ControlledThreads.Plan with { BreaksAfter = shown.Place?.DecidedAfter };
            shown.Run(test.RunAsync, new ReplayChooser(shown.Choices, isStrict: false));
        }

        return answer;
    }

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
        var options = test.Limits;
        var isOver = FailureAnalysis.After(MaxNearbyTime);
        SimulationFailure? found = null;
        Watchdog.Run(new(options.StepTimeMax), () =>
        {
            var bySite = schedule.Run(test.RunAsync, new SiteChooser(schedule.Choices));
            var attempts = Enumerable.Range(1, MaxNearby - 1).TakeWhile(_ => !isOver())
                .Select(seed => schedule.Run(test.RunAsync, new PausingChooser((ulong)seed)));
            var replay = ReplayRule.Apply(bySite, hasRecordedHash: false, attempts, schedule.IsReproducedBy);
            if (replay.Kind != ReplayResultKind.Gone)
            {
                found = TestFailures.Shrink(
                    replay.Execution, schedule.Seed, options, test.RunAsync, execution: 0, isOver);
            }
        });
        return found ?? (adapted is null ? null : Simulation.Replay(schedule, test.RunAsync).Failure);
    }
}
