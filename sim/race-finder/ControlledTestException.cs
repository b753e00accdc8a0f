namespace Vigil.Sim.Control;

/// <summary>
/// The exception that is thrown when the race finder cannot run a test. The message gives the reason.
/// </summary>
public sealed class ControlledTestException : Exception
{
    internal ControlledTestException(string message)
        : base(message)
    {
    }
}
