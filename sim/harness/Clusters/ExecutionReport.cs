using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>The result of an execution.</summary>
/// <param name="Workload">The scripts and faults that were run.</param>
/// <param name="Choices">The choices made, in order.</param>
/// <param name="Hash">
/// A hash of the choices, the messages and the final state. Equal executions have equal hashes in any process.
/// </param>
/// <param name="Class">
/// A hash of the happens-before order of the steps. It is equal for executions that differ only in the order of
/// independent steps.
/// </param>
/// <param name="Steps">The number of steps taken.</param>
/// <param name="Elapsed">The virtual time that passed.</param>
/// <param name="History">The history that the clients recorded.</param>
/// <param name="Violations">The laws that were broken; empty when all held.</param>
/// <param name="Coverage">How often each <see cref="CoveragePoint"/> was reached.</param>
internal sealed record ExecutionReport(
    Workload Workload,
    IReadOnlyList<Choice> Choices,
    ulong Hash,
    ulong Class,
    int Steps,
    TimeSpan Elapsed,
    ExecutionHistory History,
    IReadOnlyList<Violation> Violations,
    CoverageCounts Coverage) : IExecution
{
    /// <summary>True when no law was broken.</summary>
    public bool Holds => Violations.Count == 0;

    /// <summary>The choices after those that drew the workload.</summary>
    public IReadOnlyList<Choice> ScheduleChoices =>
        [.. Choices.SkipWhile(static choice => choice.Kind == ChoiceKind.Workload)];

    /// <summary>The choices other than 0, then the steps.</summary>
    public (int, int) Size => (Choices.Count(static choice => choice.Value > 0), Steps);

    /// <summary>The number of lanes, which correspond to the threads that a thread scheduler would see.</summary>
    public int Lanes { get; init; }

    /// <summary>The parameters of PCT's guarantee if PCT made the choices; otherwise all 0.</summary>
    public PctShare Pct { get; init; }

    /// <summary>The amount of work done in virtual time.</summary>
    public SweepVolume Volume { get; init; }

    /// <summary>The set of coverage points reached, as one bit for each coverage point in declaration order.</summary>
    public ulong Situation => Coverage.Reached;

    /// <summary>The order of writes that explains every response; null when none was found.</summary>
    internal CertifiedOrder? Order { get; init; }
}
