namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Thrown in threads that still wait when their execution is over, so that they end and run their cleanup code.
/// </summary>
internal sealed class ExecutionOverException() : Exception("The execution is over.");
