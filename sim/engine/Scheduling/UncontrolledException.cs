namespace Vigil.Sim.Engine;

/// <summary>
/// Thrown when code does something that the simulation can't control. The execution ends, and repeating it would not
/// help. The message is shown to the user as it is.
/// </summary>
internal sealed class UncontrolledException(string message) : Exception(message);
