namespace Vigil.Sim.Control;

/// <summary>Thrown when a test can't be run under control. The message says why.</summary>
public sealed class ControlledTestException : Exception
{
    internal ControlledTestException(string message)
        : base(message)
    {
    }
}
