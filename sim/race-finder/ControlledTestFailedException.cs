namespace Vigil.Sim.Control;

/// <summary>The exception that is thrown when a test fails under one of the explored schedules.</summary>
/// <remarks>
/// The message contains the failure, the seed, the trace, and the commands that reproduce the failure.
/// </remarks>
public sealed class ControlledTestFailedException : Exception
{
    internal ControlledTestFailedException(string message, string stackTrace = "")
        : base(message)
    {
        StackTrace = stackTrace.Length > 0 ? stackTrace : null;
    }

    /// <summary>
    /// Gets the stack trace of the exception that the test threw, or <see langword="null"/> if the test threw none, as
    /// in a deadlock.
    /// </summary>
    public override string? StackTrace { get; }
}
