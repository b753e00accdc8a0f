namespace Vigil.Sim.Control;

/// <summary>
/// Thrown when a test fails under a schedule. The message has the failure, the seed, the story, and the commands that
/// reproduce it.
/// </summary>
public sealed class ControlledTestFailedException : Exception
{
    internal ControlledTestFailedException(string message, string stackTrace = "")
        : base(message)
    {
        StackTrace = stackTrace.Length > 0 ? stackTrace : null;
    }

    /// <summary>The stack trace of the test's own exception; null if it threw none, as in a deadlock.</summary>
    public override string? StackTrace { get; }
}
