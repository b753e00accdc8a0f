using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>A moment of an execution at which a replay can stop, with the code of that moment on the stack.</summary>
/// <param name="Step">The number of its step in the printed trace.</param>
/// <param name="Order">Its <see cref="LogPlace.Order"/>.</param>
internal sealed record TraceStop(int Step, int Order)
{
    /// <summary>Finds the beginning of a step. A failure at the end has the moment of the step before it.</summary>
    /// <param name="run">An execution with its trace.</param>
    /// <param name="step">The number of the step, from 1.</param>
    /// <returns>Null if the trace has no such step, or if no step was recorded.</returns>
    public static TraceStop? AtStep(SuiteRun run, int step)
    {
        var orders = OrdersOf(run);
        return step < 1 || step > run.Trace.Count || orders.Count == 0
            ? null
            : new TraceStop(step, orders[Math.Min(step, orders.Count) - 1]);
    }

    /// <summary>Finds the check that fails, the response that violates a law, or the last marked step.</summary>
    /// <param name="run">An execution with its trace.</param>
    /// <returns>Null if the execution passes, or if no step was recorded.</returns>
    public static TraceStop? AtViolation(SuiteRun run)
    {
        if (run is { Report: ExecutionReport { Violations: [var violation, ..] } report, Messages: { } log })
        {
            var lines = HistoryTrace.Lines(report);
            var check = run.Trace.ToList().FindIndex(step => HistoryTrace.IsCheckOf(violation, step));
            if (check >= 0)
            {
                return AtStep(run, check + 1);
            }

            if (violation.Seq is { } seq && log.History.TryGetValue(seq, out var place))
            {
                // A call has one step, which begins with its request.
                var begin = report.History.Operations.FirstOrDefault(call => call.Returned == seq)?.Invoked ?? seq;
                return new TraceStop(1 + lines.Count(line => line.Seq < begin), place.Order);
            }
        }

        return run.Holds ? null : AtStep(run, 1 + run.Trace.ToList().FindLastIndex(static line => line.IsMarked));
    }

    /// <summary>Replays the schedule of the execution, and calls an action once, at this moment.</summary>
    public void Replay(Schedule schedule, Action stop)
    {
        var hasStopped = false;
        schedule.Setup.Run(new SiteChooser(schedule.Choices), new RunOptions(KeepsTrace: true) { OnPlace = OnPlace });

        void OnPlace(int order)
        {
            if (order == Order && !hasStopped)
            {
                hasStopped = true;
                stop();
            }
        }
    }

    /// <summary>A check at the end of a history, or of a path of the model checker, records nothing.</summary>
    private static List<int> OrdersOf(SuiteRun run) => run.Report switch
    {
        ExecutionReport => [.. run.Trace.Select(static step => step.Event).Where(static order => order < int.MaxValue)],
        RaftReport raft => [.. raft.Printed.Select(static line => line.Order)],
        _ =>
        [
            .. run.Trace.SkipLast(run.Holds ? 0 : 1).Select(step => run.Events[step.Event].Place.Order),
            .. run.Report is TestReport { Broken: not null } ? [MessageLog.Failure] : Array.Empty<int>(),
        ],
    };
}
