namespace Vigil.Sim.Control;

/// <summary>
/// Thrown when a test fails under a schedule. The message has the failure, the seed, the story, and the commands that
/// reproduce it.
/// </summary>
public sealed class ControlledTestFailedException : Exception
{
    internal ControlledTestFailedException(string message)
        : base(message)
    {
    }

    /// <summary>Always null: the stack of the search is of no use, and the message says what happened.</summary>
    public override string? StackTrace => null;
}
