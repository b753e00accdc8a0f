using Vigil.Sim.Strategies;

namespace Vigil.Sim.Control;

/// <summary>The options of <see cref="Schedules.CheckAsync"/>.</summary>
public sealed record ScheduleOptions
{
    /// <summary>The maximum number of executions. At least 1.</summary>
    public int Executions { get; init; } = 1000;

    /// <summary>The seed of the first execution. Each later execution takes the next number.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>The search strategy.</summary>
    public Strategy Strategy { get; init; }

    /// <summary>
    /// True to also switch threads before a free lock is entered. This finds failures that need a switch between two
    /// critical sections, and takes more steps.
    /// </summary>
    public bool SwitchesAtLocks { get; init; }

    /// <summary>
    /// True to also switch threads where the test's own projects use a field or a collection. A data race found there
    /// is a failure, even if the test passes. Takes many more steps.
    /// </summary>
    public bool FindsRaces { get; init; }

    /// <summary>The faults to inject, each at most once in an execution: <c>Faults.Pause | Faults.Http</c>.</summary>
    public Faults Faults { get; init; }

    /// <summary>
    /// True to load the test's assemblies anew for each execution, so that static fields start as in a new process.
    /// Takes much longer.
    /// </summary>
    public bool ResetsStatics { get; init; }
}
