using System.Globalization;

namespace Vigil.Sim.Engine;

/// <summary>One event in the trace of an execution.</summary>
/// <param name="At">The virtual time; null when it is unknown.</param>
/// <param name="Who">A machine, a thread of the code under test, or the sender and receiver of a message.</param>
/// <param name="What">What happened.</param>
internal sealed record TraceLine(TimeSpan? At, string Who, string What)
{
    /// <summary>The beginning of the text of a fault.</summary>
    public const string Fault = "FAULT ";

    /// <summary>The beginning of the text when the search stops a thread that would have gone on.</summary>
    public const string Paused = "PAUSED ";

    /// <summary>The text when the search lets another thread of the pool continue.</summary>
    public const string Moved = "MOVED to another thread pool thread";

    /// <summary>The beginning of the text when the search starts a task before one that was queued earlier.</summary>
    public const string Overtakes = "REORDERED a task starts before ";

    /// <summary>Whether it tells what the search did to the test, and not what the test did.</summary>
    public bool IsOfSearch =>
        What.StartsWith(Fault, StringComparison.Ordinal) || What.StartsWith(Paused, StringComparison.Ordinal)
        || What.StartsWith(Overtakes, StringComparison.Ordinal) || What == Moved;

    /// <summary>Whether it changes nothing, as a successful read. A long trace omits such lines first.</summary>
    public bool IsRoutine { get; init; }

    /// <summary>Its place among all that was recorded.</summary>
    public LogPlace Place { get; init; }

    /// <summary>The message that it is about, with its content in words; null for other lines.</summary>
    public (MessageRecord Record, string Words)? Message { get; init; }

    /// <summary>The index of the line that sent the message that this line receives; null for none.</summary>
    public int? Source { get; init; }

    /// <summary>The last line of a trace: the failure.</summary>
    public static TraceLine OfBreak(TimeSpan? at, string message) => new(at, "", $"BROKEN: {message}");

    /// <inheritdoc/>
    public override string ToString() =>
        $"{(At is null ? "" : $"{Seconds(At),9}  ")}{(Who.Length == 0 ? "" : $"{Who}: ")}{What}";

    /// <summary>Formats a time for stories; empty for null.</summary>
    public static string Seconds(TimeSpan? time) =>
        time is { } known ? string.Create(CultureInfo.InvariantCulture, $"{known.TotalSeconds:0.000} s") : "";
}
