using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>A line of a story that no law looks at.</summary>
/// <param name="Seq">The sequence number of what was recorded before it.</param>
/// <param name="Who">The name of a client or a server.</param>
/// <param name="What">Formats what it did; only failures need that.</param>
/// <param name="IsViolation">Whether it is the moment at which a check inside the execution failed.</param>
internal sealed record HistoryNote(long Seq, string Who, Func<string> What, bool IsViolation)
{
    /// <summary>Its place among the messages; the default value if they are not recorded.</summary>
    public LogPlace Place { get; init; }
}
