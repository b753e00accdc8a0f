using System.Text.RegularExpressions;

namespace Vigil.Sim.Engine;

/// <summary>A failure that was found in an execution.</summary>
/// <param name="Key">Identifies the kind of failure: equal when messages differ only in names and numbers.</param>
/// <param name="Message">The description for the user.</param>
internal sealed partial record Broken(string Key, string Message)
{
    /// <summary>The exception that it is about; null for none.</summary>
    public Exception? Exception { get; init; }

    /// <summary>A failure whose key is its message without the numbers.</summary>
    public static Broken Of(string message) => new(Numbers().Replace(message, "#"), message);

    [GeneratedRegex(@"\d+")]
    private static partial Regex Numbers();

    /// <summary>The key for code that escaped the simulation.</summary>
    public const string Escape = "escape";

    /// <summary>The key for code that depends on something outside the simulation's control.</summary>
    public const string Uncontrolled = "uncontrolled";

    /// <summary>The key for an execution in which nothing can happen any more.</summary>
    public const string Deadlock = "deadlock";

    /// <summary>The key for a loop that retries without a pause.</summary>
    public const string Livelock = "livelock";

    /// <summary>The key for an execution that took too many steps.</summary>
    public const string StepLimit = "step limit";

    /// <summary>The key for an execution that the watchdog has abandoned.</summary>
    public const string Runaway = nameof(RunawayException);

    /// <summary>The prefix of the keys for unobserved task exceptions.</summary>
    public const string Unobserved = "unobserved ";
}
