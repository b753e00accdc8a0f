namespace Vigil.Sim.Testing;

/// <summary>The result of replaying a schedule.</summary>
/// <param name="IsExact">True when the replay matches the recorded execution in every choice, message and note.</param>
/// <param name="Divergence">
/// Where the test or the service first made a different choice than in the recording; null when it did not.
/// </param>
/// <param name="Hash">The hash of the execution.</param>
/// <param name="Failure">The failure; null when there is none, for example because the bug was fixed.</param>
public sealed record SimulationReplay(bool IsExact, string? Divergence, ulong Hash, SimulationFailure? Failure);
