using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>The result of shrinking.</summary>
/// <param name="Smallest">The smallest failing execution that was found.</param>
/// <param name="StepsBefore">The <see cref="SuiteRun.Steps"/> of the original execution.</param>
/// <param name="IsMinimal">Whether every smaller variant was tried within the limits.</param>
internal sealed record ShrunkFailure(SuiteRun Smallest, int StepsBefore, bool IsMinimal);

/// <summary>Shrinks a failure of any suite: first its operations and faults, then its choices.</summary>
internal sealed record FailureShrinker
{
    /// <summary>The limits; null for the limit of the suite.</summary>
    public ShrinkLimits? Limits { get; init; }

    /// <summary>Whether to keep the input, because only FsCheck can check a smaller one.</summary>
    public bool KeepsInput { get; init; }

    /// <summary>Whether a smaller failure only counts if its input passes with the seeded bug off.</summary>
    public bool NeedsMutant { get; init; }

    /// <summary>Called with each smaller failure; null for no callback.</summary>
    public Action<SuiteRun>? OnSmaller { get; init; }

    /// <summary>Creates a shrinker with a limit on its executions.</summary>
    public static FailureShrinker Within(int executions) => new() { Limits = new() { MaxExecutions = executions } };

    /// <summary>Shrinks an execution while the same check fails.</summary>
    /// <exception cref="OperationCanceledException"><see cref="ShrinkLimits.Stop"/> was canceled.</exception>
    public ShrunkFailure Shrink(SuiteRun failure)
    {
        var finding = failure.Failure ?? throw new ArgumentException("The execution did not fail.", nameof(failure));
        var start = Prepare(failure);
        var limits = Limits ?? new ShrinkLimits { MaxExecutions = failure.Setup.Suite.ShrinkExecutions };
        var shrinker = new Shrinker<SuiteRun>(start, static (input, chooser) => input.Setup.Run(chooser), Fails, limits)
        {
            SimplerInputs = start.Setup.Workload is null ? null : SimplerWorkloads,
            OnSmaller = OnSmaller,
        };
        return new ShrunkFailure(shrinker.Shrink(), start.Steps, shrinker.IsMinimal);

        bool Fails(SuiteRun run) =>
            run.Failure?.Key == finding.Key && (!NeedsMutant || run.RepeatWithoutMutant().Holds);
    }

    /// <summary>The same execution, with an input from which parts can be removed.</summary>
    private static SuiteRun Prepare(SuiteRun failure) =>
        failure is { IsRunaway: false, Setup: { Workload: null, HasOptionalOperations: false } setup }
            ? (setup with { HasOptionalOperations = true }).Run(Operations.RunAll(failure.Choices))
            : failure with { Choices = failure.ScheduleChoices, WorkloadChoices = 0 };

    private IEnumerable<SuiteRun> SimplerWorkloads(Func<SuiteRun> smallest)
    {
        var workloads = KeepsInput ? [] : WorkloadParts.Simpler(SmallestWorkload);
        return workloads.Select(workload => smallest() with { Setup = smallest().Setup with { Workload = workload } });

        Workload SmallestWorkload() => smallest().Setup.Workload ?? throw Invariant.Unreachable("It has no workload.");
    }
}
