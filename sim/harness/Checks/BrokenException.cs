namespace Vigil.Sim.Harness;

/// <summary>Thrown by a check of a suite to report a violation.</summary>
internal sealed class BrokenException(string message) : Exception(message);
