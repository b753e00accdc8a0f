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
    /// <summary>The size of a failure that isn't worth a second attempt.</summary>
    private const int FewSteps = 6;

    /// <summary>The limits; null for the limit of the suite.</summary>
    public ShrinkLimits? Limits { get; init; }

    /// <summary>Whether to keep the input, because only FsCheck can check a smaller one.</summary>
    public bool KeepsInput { get; init; }

    /// <summary>Whether a smaller failure only counts if its input passes with the seeded bug off.</summary>
    public bool NeedsMutant { get; init; }

    /// <summary>Whether a long result without faults gets a second attempt, which keeps a fault.</summary>
    /// <remarks>Faults are removed first, although one fault can take the place of many steps.</remarks>
    public bool RetriesWithFault { get; init; }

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
        var shrunk = ShrinkFrom(start, minFaults: 0);
        if (RetriesWithFault && !KeepsInput && start.Setup.Workload is { Faults.Count: > 0 }
            && shrunk.Smallest is { Steps: > FewSteps, Setup.Workload.Faults.Count: 0 })
        {
            var other = ShrinkFrom(ShrinkFrom(start, minFaults: 1).Smallest, minFaults: 0);
            shrunk = other.Smallest.Steps < shrunk.Smallest.Steps ? other : shrunk;
        }

        return shrunk;

        ShrunkFailure ShrinkFrom(SuiteRun run, int minFaults)
        {
            var shrinker = new Shrinker<SuiteRun>(run, static (one, chooser) => one.Setup.Run(chooser), Fails, limits)
            {
                SimplerInputs = run.Setup.Workload is null ? null : smallest => SimplerWorkloads(smallest, minFaults),
                OnSmaller = OnSmaller,
            };
            return new ShrunkFailure(shrinker.Shrink(), start.Steps, shrinker.IsMinimal);
        }

        bool Fails(SuiteRun run) =>
            run.Failure?.Key == finding.Key && (!NeedsMutant || run.RepeatWithoutMutant().Holds);
    }

    /// <summary>The same execution, with an input from which parts can be removed.</summary>
    private static SuiteRun Prepare(SuiteRun failure) =>
        failure is { IsRunaway: false, Setup: { Workload: null, HasOptionalOperations: false } setup }
            ? (setup with { HasOptionalOperations = true }).Run(Operations.RunAll(failure.Choices))
            : failure with { Choices = failure.ScheduleChoices, WorkloadChoices = 0 };

    private IEnumerable<SuiteRun> SimplerWorkloads(Func<SuiteRun> smallest, int minFaults)
    {
        var workloads = KeepsInput ? [] : WorkloadParts.Simpler(SmallestWorkload);
        return workloads.Where(workload => workload.Faults.Count >= minFaults)
            .Select(workload => smallest() with { Setup = smallest().Setup with { Workload = workload } });

        Workload SmallestWorkload() => smallest().Setup.Workload ?? throw Invariant.Unreachable("It has no workload.");
    }
}
