using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>The outcome of one execution of a test.</summary>
/// <param name="Broken">The first failure; null when there is none.</param>
/// <param name="Choices">The choices that were made.</param>
/// <param name="Hash">A hash of everything that was chosen, sent and noted.</param>
/// <param name="Steps">The number of steps.</param>
/// <param name="Elapsed">The virtual time that passed.</param>
/// <param name="Divergence">
/// Where the execution diverged from a recording, which ended it; null when it did not.
/// </param>
/// <param name="Trace">The trace; empty when it was not recorded.</param>
internal sealed record TestReport(
    Broken? Broken,
    IReadOnlyList<Choice> Choices,
    ulong Hash,
    int Steps,
    TimeSpan Elapsed,
    ReplayDivergedException? Divergence,
    IReadOnlyList<TraceLine> Trace) : IExecution
{
    /// <summary>Problems found outside the steps. More may be added after the execution has ended.</summary>
    public required Findings Findings { get; init; }

    /// <summary>Whether the watchdog has abandoned the execution.</summary>
    public bool IsRunaway => Broken?.Key == Broken.Runaway;

    /// <summary>The choices other than 0, then the steps.</summary>
    public (int, int) Size => (Choices.Count(static choice => choice.Value > 0), Steps);

    /// <inheritdoc cref="SimWorld.HasStableSites"/>
    public bool HasStableSites { get; init; }

    /// <summary>The marks that were reached.</summary>
    public required MarkCounts Marks { get; init; }

    /// <summary>The faults that were injected.</summary>
    public required FaultTally Faults { get; init; }

    /// <inheritdoc cref="SimWorld.LastWait"/>
    public int FailedAfterWait { get; init; }

    /// <summary>The calls at which faults could be aimed; null if the test aims no faults.</summary>
    public RecordedCalls? Aiming { get; init; }

    /// <summary>The number of processes that the machines have run, including restarts.</summary>
    public int Processes { get; init; }

    /// <summary>The execution's equivalence class of interleavings, by what its steps touched.</summary>
    public ulong Class { get; init; }
}
