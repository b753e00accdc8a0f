using Vigil.Sim.Engine;

namespace Vigil.Sim.Testing;

/// <summary>Represents the result of a search.</summary>
/// <param name="Executions">
/// The number of executions, including the failing execution but excluding the executions for shrinking.
/// </param>
/// <param name="Choices">The total number of choices in these executions.</param>
/// <param name="Steps">The total number of steps in these executions.</param>
/// <param name="Simulated">The total virtual time that passed in these executions.</param>
/// <param name="Hash">
/// A hash of all choices, messages and notes. Repeating the search gives the same hash on any machine.
/// </param>
/// <param name="Failure">
/// The first failure after shrinking, or <see langword="null"/> if every execution passed.
/// </param>
public sealed record SimulationResult(
    int Executions, long Choices, long Steps, TimeSpan Simulated, ulong Hash, SimulationFailure? Failure)
{
    /// <summary>
    /// Gets the estimated probability, from 0 to 1, that one more execution would show a new behavior.
    /// </summary>
    /// <remarks>
    /// A behavior is an equivalence class of executions that have the same order of dependent steps. The value is a
    /// Good-Turing estimate. If it is near 0, a longer search is unlikely to find more.
    /// </remarks>
    public double NewBehaviorChance { get; init; } = 1;

    internal MarkCounts Marks { get; init; } = new();

    internal FaultTally Faults { get; } = new();

    /// <inheritdoc cref="FaultPairs.Describe"/>
    internal string[] Pairs { get; init; } = [];

    /// <inheritdoc cref="TestSettings.Warn" path="/returns"/>
    internal string Warnings { get; init; } = "";

    /// <summary>
    /// Gets the reason why the search checked less than the test asked for, or <see langword="null"/> if there is no
    /// such reason.
    /// </summary>
    /// <remarks>
    /// For example, a fault names an unknown machine, a call to <see cref="SimWorld.Disturb"/> never injected a fault,
    /// or no client of a simulated etcd read a generated key.
    /// </remarks>
    public string? Incomplete => Faults.Gap;

    /// <summary>Gets what a conformance check didn't check, each with the reason.</summary>
    public IReadOnlyList<string> LeftOut => [.. Faults.LeftOut.All.Keys];

    /// <summary>
    /// Returns the number of faults of the specified kinds that <see cref="SimWorld.Disturb"/> injected.
    /// </summary>
    /// <param name="kinds">One kind, or several kinds whose counts are added.</param>
    public long Injected(Disturbances kinds) =>
        Enum.GetValues<Disturbances>().Where(kind => kinds.HasFlag(kind)).Sum(kind => Faults.Injected[$"{kind}"]);

    /// <summary>
    /// Returns how many times the executions called <see cref="SimWorld.Reach"/> for a coverage point, or 0 if they
    /// never did.
    /// </summary>
    public long Reached(string mark) => Marks[mark];

    /// <summary>Throws an exception if the search found a failure. This fails the test in any test framework.</summary>
    /// <exception cref="SimulationFailedException">
    /// The search found a failure. The message contains the full report with the trace.
    /// </exception>
    /// <exception cref="InvalidOperationException">The search is <see cref="Incomplete"/>.</exception>
    public void ThrowIfFailed()
    {
        if (Failure is not null)
        {
            throw new SimulationFailedException(Failure);
        }

        if (Incomplete is { } gap)
        {
            throw new InvalidOperationException(FaultTally.Unchecked(gap));
        }
    }
}

/// <summary>
/// The exception that is thrown when a search finds a failure. The message is the result of
/// <see cref="SimulationFailure.ToString"/>.
/// </summary>
public sealed class SimulationFailedException : Exception
{
    internal SimulationFailedException(SimulationFailure failure)
        : base(failure.ToString())
    {
        Failure = failure;
    }

    /// <summary>Gets the failure.</summary>
    public SimulationFailure Failure { get; }
}
