namespace Vigil.Sim.Testing;

/// <summary>Represents the result of replaying a schedule.</summary>
/// <param name="IsExact">
/// <see langword="true"/> if the replay matches the recorded execution in every choice, message and note.
/// </param>
/// <param name="Divergence">
/// A description of where the replay first differed from the recorded choices, or <see langword="null"/> if it did not
/// differ.
/// </param>
/// <param name="Hash">The hash of the execution.</param>
/// <param name="Failure">
/// The failure, or <see langword="null"/> if the test passed, for example because the bug is fixed.
/// </param>
public sealed record SimulationReplay(bool IsExact, string? Divergence, ulong Hash, SimulationFailure? Failure);
