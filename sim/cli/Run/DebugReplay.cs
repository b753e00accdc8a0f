using System.Diagnostics;
using System.Reflection;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary><c>replay --debug</c> for Vigil's own simulation: runs a schedule in this process.</summary>
internal static class DebugReplay
{
    private const string Optimized = "This build is optimized, so a debugger can't show all local variables. "
        + "In the repository, use `dotnet run -c Debug --project sim`.";

    private static bool IsOptimized =>
        typeof(DebugReplay).Assembly.GetCustomAttribute<DebuggableAttribute>()?.IsJITOptimizerDisabled != true;

    /// <summary>Prints the report, waits for a debugger, and replays the schedule.</summary>
    /// <param name="schedule">The schedule, which must fit this build.</param>
    /// <param name="step">The step of the trace at which to break; null for the violation.</param>
    /// <param name="print">Prints the report, and returns the exit code.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>The exit code.</returns>
    public static int Run(Schedule schedule, int? step, Func<int> print, CancellationToken cancel)
    {
        var run = schedule.Run(keepsTrace: true);
        if (step < 1 || step > run.Trace.Count)
        {
            return SearchOptions.ReportError(
                $"--step must be from 1 to {run.Trace.Count}, which is the last step of this trace.");
        }

        var exitCode = print();
        if ((step is { } number ? TraceStop.AtStep(run, number) : TraceStop.AtViolation(run)) is not { } stop)
        {
            Console.Error.WriteLine(run.Holds
                ? "There is no violation to break at. To break at a step, add --step."
                : "No step was recorded to break at. Start the replay in a debugger, and break on exceptions.");
            return exitCode;
        }

        Console.Error.Write(IsOptimized ? $"{Optimized}\n" : "");
        Console.Error.WriteLine(
            $"Attach a debugger to process {Environment.ProcessId}. The replay stops at your breakpoints, and at "
            + $"{(step is null ? "the violation in " : "")}step {stop.Step}.");
        SpinWait.SpinUntil(() => Debugger.IsAttached || cancel.IsCancellationRequested);
        if (cancel.IsCancellationRequested)
        {
            return ExitCodes.Stopped;
        }

        // The code of the step is a few frames up the call stack.
        stop.Replay(schedule, static () => Debugger.Break());
        return exitCode;
    }
}
