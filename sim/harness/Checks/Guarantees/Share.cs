namespace Vigil.Sim.Harness;

/// <summary>A situation that enough cases must reach, so that a guarantee doesn't hold vacuously.</summary>
/// <param name="Name">The situation in words.</param>
/// <param name="IsReached">Whether a history shows the situation.</param>
/// <param name="Percent">The minimum share.</param>
internal sealed record Share(string Name, Func<ExecutionHistory, bool> IsReached, int Percent);
