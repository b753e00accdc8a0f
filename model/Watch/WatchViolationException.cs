namespace Vigil.Model;

/// <summary>Reports that a watch or a stream has violated a rule.</summary>
/// <param name="rule">The rule.</param>
/// <param name="subject">The beginning of the message, which names the watch or the stream.</param>
/// <param name="problem">The rest of the message, without a period.</param>
internal sealed class WatchViolationException(WatchRule rule, string subject, string problem)
    : Exception($"{subject} {problem}.")
{
    /// <summary>The rule.</summary>
    public WatchRule Rule => rule;

    /// <summary>The message without its subject and its period, such as "has a gap at revision 3".</summary>
    public string Problem => problem;

    /// <summary>The revision at which the violation shows; null if there is none.</summary>
    public long? Revision { get; init; }

    /// <summary>The event that arrived out of place; null if there is none.</summary>
    public WatchEvent? Unexpected { get; init; }

    /// <summary>The first event of each missing revision that the message lists.</summary>
    public IReadOnlyList<WatchEvent> Missing { get; init; } = [];
}
