namespace Vigil.Sim.Harness.Checks;

/// <summary>Thrown by a check of a suite to report a violation.</summary>
internal sealed class BrokenException(string message) : Exception(message);
