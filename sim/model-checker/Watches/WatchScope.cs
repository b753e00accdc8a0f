using Vigil.Core;
using Vigil.Sim.Engine;

namespace Vigil.Sim.ModelChecker;

/// <summary>The bounds that all searches of watches have. Each count is a maximum for one path.</summary>
/// <param name="Name">The name in commands and schedule files.</param>
/// <param name="Required">The situations that the search must reach.</param>
internal abstract record WatchScope(string Name, Situations Required) : IStateScope, IConstant
{
    /// <summary>Limits so low that the second unread event fills a buffer, and each step reads one revision.</summary>
    public static StoreOptions SmallestStore { get; } = new()
    {
        BufferEventsMax = 1,
        BatchEventsMax = 1,
        SyncRevisionsMax = 1,
        ScrubRevisionsMax = 1,
        Scale = StoreScale.Small,
    };

    /// <summary>The limits of the store.</summary>
    public StoreOptions Store { get; init; } = SmallestStore;

    /// <summary>The number of writes.</summary>
    public required int Writes { get; init; }

    /// <summary>The kinds that each write can have.</summary>
    public WriteKind[] WriteKinds { get; init; } = [WriteKind.PutA];

    /// <summary>The number of compactions, each at any revision that can be compacted.</summary>
    public int Compactions { get; init; }

    /// <summary>The start revisions that each watch can have. The value 0 starts after the current revision.</summary>
    public int[] Starts { get; init; } = [0, 2];

    /// <summary>The number of progress requests.</summary>
    public int ProgressRequests { get; init; }

    /// <summary>The number of times that the interval of progress notifications passes.</summary>
    public int Ticks { get; init; }

    /// <summary>The number of watches that their users cancel.</summary>
    public int Cancellations { get; init; }

    /// <inheritdoc/>
    public string Bounds
    {
        get
        {
            string[] shared =
            [
                Count(Writes, "write") + Kinds(WriteKinds.Length), Count(Compactions, "compaction"),
                Count(ProgressRequests, "progress request"), Count(Ticks, "tick"), Count(Cancellations, "cancellation"),
            ];
            return string.Join(", ", DescribeOwnBounds().Concat(shared).Where(static bound => bound.Length > 0));
        }
    }

    /// <inheritdoc/>
    public abstract StateSpace CreateSpace();

    /// <summary>Whether a write is within the bounds, and changes a key.</summary>
    public bool CanWrite(ModelHistory history, WriteKind kind) =>
        history.Writes.Length < Writes && history.After(kind) != history;

    /// <summary>Formats a count; the result is empty for 0.</summary>
    protected static string Count(int count, string noun) => count switch
    {
        0 => "",
        1 => $"1 {noun}",
        _ => $"{count} {noun}{(noun.EndsWith('h') ? "es" : "s")}",
    };

    /// <summary>Formats a number of alternatives; the result is empty for 1.</summary>
    protected static string Kinds(int count) => count == 1 ? "" : $" of {count} kinds";

    /// <summary>Describes the bounds that the derived type adds.</summary>
    protected abstract string[] DescribeOwnBounds();
}
