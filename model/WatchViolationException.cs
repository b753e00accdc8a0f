namespace Vigil.Model;

/// <summary>The rules of a watch. Each has the name of the property that reports show.</summary>
/// <remarks>The first five are etcd's guarantees. Its sixth, resumable, is these rules across a reconnect.</remarks>
internal enum WatchRule
{
    /// <summary>Events arrive in the order of their changes.</summary>
    Ordered,

    /// <summary>No event arrives twice.</summary>
    Unique,

    /// <summary>No event is skipped, and no watch ends without a reason.</summary>
    Reliable,

    /// <summary>The events of a revision arrive in one response.</summary>
    Atomic,

    /// <summary>Progress never goes back, and never overtakes an event or the store.</summary>
    Bookmarkable,

    /// <summary>Only what was requested arrives.</summary>
    Filtered,

    /// <summary>Every event is a change that happened, and every revision is one that the store has reached.</summary>
    Faithful,

    /// <summary>An event has the previous pair if it was requested, existed, and is not compacted.</summary>
    PrevKvRight,

    /// <summary>An event shows whether its put created the key.</summary>
    IsCreateRight,

    /// <summary>No event and no progress is below the start revision.</summary>
    NothingBelowStart,

    /// <summary>A watch gets the compaction error exactly when it needs compacted history.</summary>
    CompactionError,

    /// <summary>A snapshot arrives where it is due, and has the pairs of its revision.</summary>
    StateRebuilt,

    /// <summary>Every event arrives in the end.</summary>
    Convergence,

    /// <summary>Each request gets one response, in the order of the requests.</summary>
    AnsweredInOrder,

    /// <summary>A watch gets the progress that it asks for.</summary>
    ProgressNotified,
}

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
