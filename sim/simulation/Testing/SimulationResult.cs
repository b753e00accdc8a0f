namespace Vigil.Sim.Testing;

/// <summary>The result of a search.</summary>
/// <param name="Executions">The number of executions, including the failing one but not those that shrank it.</param>
/// <param name="Choices">The total number of choices in them.</param>
/// <param name="Steps">The total number of steps in them.</param>
/// <param name="Simulated">The total virtual time that passed in them.</param>
/// <param name="Hash">
/// A hash of everything that was chosen, sent and noted: the same whenever and wherever the search is repeated.
/// </param>
/// <param name="Failure">The first failure, shrunk; null when every execution passed.</param>
public sealed record SimulationResult(
    int Executions, long Choices, long Steps, TimeSpan Simulated, ulong Hash, SimulationFailure? Failure)
{
    /// <summary>
    /// The estimated chance, from 0 to 1, that one more execution would have an order of dependent steps that none so
    /// far had (Good and Turing). Near 0, a longer search is unlikely to find more.
    /// </summary>
    public double NewBehaviorChance { get; init; } = 1;

    internal MarkCounts Marks { get; init; } = new();

    internal FaultTally Faults { get; } = new();

    /// <summary>
    /// Why the faults tested less than the test asked for: a machine name is unknown, or a call of
    /// <see cref="SimWorld.Disturb"/> never injected a fault. Null if neither is the case.
    /// </summary>
    public string? Incomplete => Faults.Gap;

    /// <summary>Returns how many faults of some kinds <see cref="SimWorld.Disturb"/> has injected.</summary>
    /// <param name="kinds">One kind, or several kinds whose counts are added.</param>
    public long Injected(Disturbances kinds) =>
        Enum.GetValues<Disturbances>().Where(kind => kinds.HasFlag(kind)).Sum(kind => Faults.Injected[$"{kind}"]);

    /// <summary>How often the executions called <see cref="SimWorld.Reach"/> with a mark; 0 for never.</summary>
    public long Reached(string mark) => Marks[mark];

    /// <summary>Throws if the search found a failure, which fails a test of any framework.</summary>
    /// <exception cref="SimulationFailedException">
    /// The search found a failure; the message is the whole story.
    /// </exception>
    public void ThrowIfFailed()
    {
        if (Failure is not null)
        {
            throw new SimulationFailedException(Failure);
        }
    }
}

/// <summary>Thrown when a search found a failure. The message is <see cref="SimulationFailure.ToString"/>.</summary>
public sealed class SimulationFailedException : Exception
{
    internal SimulationFailedException(SimulationFailure failure)
        : base(failure.ToString())
    {
        Failure = failure;
    }

    /// <summary>The failure.</summary>
    public SimulationFailure Failure { get; }
}
