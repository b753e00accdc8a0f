using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Workloads;

namespace Vigil.Sim.Harness.Reports;

/// <summary>Shrinks the failures of sweeps: first the cluster, faults, clients and steps, then the choices.</summary>
internal static class SweepFailures
{
    /// <summary>Shrinks an execution while the first law that it broke stays broken.</summary>
    /// <returns>The smallest failing execution found, or the original one.</returns>
    /// <exception cref="OperationCanceledException">
    /// Shrinking was canceled. No partial result is returned, because it would depend on timing.
    /// </exception>
    public static ExecutionReport Shrink(
        ExecutionReport failure, ActiveMutant mutants, int maxExecutions, CancellationToken stop = default) =>
        Shrink(failure, mutants, new ShrinkLimits { MaxExecutions = maxExecutions, Stop = stop }).Smallest;

    /// <summary>Shrinks an execution while the first law that it broke stays broken.</summary>
    /// <returns>The smallest failing execution found, and whether every smaller variant of it was tried.</returns>
    public static (ExecutionReport Smallest, bool IsMinimal) Shrink(
        ExecutionReport failure, ActiveMutant mutants, ShrinkLimits limits, Action<ExecutionReport>? onSmaller = null)
    {
        var shrinker = new Shrinker<ExecutionReport>(failure with { Choices = failure.ScheduleChoices }, Fails, limits)
        {
            SimplerInputs = static smallest => WorkloadParts.Simpler(() => smallest().Workload)
                .Select(workload => smallest() with { Workload = workload }),
            OnSmaller = onSmaller,
        };
        return (shrinker.Shrink(), shrinker.IsMinimal);

        ExecutionReport? Fails(ExecutionReport input, IChooser chooser)
        {
            var report = Execution.Run(input.Workload, new ChoiceStream(chooser), mutants);
            return report.Violations is [var first, ..] && first.Law == failure.Violations[0].Law ? report : null;
        }
    }
}
