namespace Vigil.Sim.Engine;

/// <summary>What brings a failure back without its schedule file.</summary>
/// <param name="Text">The seed as a report prints it; empty if no seed replays the failure.</param>
/// <param name="Command">The command that reproduces the failure; empty if there is none.</param>
internal sealed record FailureSeed(string Text, string Command = "")
{
    /// <summary>For a failure that only its schedule file brings back.</summary>
    public static FailureSeed None { get; } = new("");
}
