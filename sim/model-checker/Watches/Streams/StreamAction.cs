namespace Vigil.Sim.ModelChecker;

/// <summary>The calls that the users of a store and its stream can make.</summary>
internal enum StreamActionKind : byte
{
    /// <summary>The reader reads, and waits if no work is left. This is the only fair action.</summary>
    Read,

    /// <summary>The reader reads while there is no memory for a response.</summary>
    ReadWithoutMemory,

    /// <summary>Makes the write.</summary>
    Write,

    /// <summary>Compacts at the revision.</summary>
    Compact,

    /// <summary>Frees all compacted history.</summary>
    Scrub,

    /// <summary>Installs a snapshot that is compacted at the revision. See <see cref="StreamAction.Ahead"/>.</summary>
    Install,

    /// <summary>Creates a watch from the revision. The number is the index of its shape.</summary>
    Create,

    /// <summary>Cancels a watch. The number is its ID.</summary>
    Cancel,

    /// <summary>Requests progress.</summary>
    RequestProgress,

    /// <summary>The interval of progress notifications passes.</summary>
    Tick,
}

/// <summary>A call of the store or its stream. The kind determines what the arguments mean.</summary>
internal readonly record struct StreamAction(StreamActionKind Kind, int Number = 0, int Revision = 0)
{
    /// <summary>The write that the action makes, or the write that preempts a read or a creation.</summary>
    public WriteKind? Write { get; init; }

    /// <summary>Returns the history after <see cref="Number"/> puts and the write, which a snapshot contains.</summary>
    public ModelHistory Ahead(ModelHistory history) => Enumerable.Repeat(WriteKind.PutA, Number)
        .Append(Write.GetValueOrDefault())
        .Aggregate(history, static (earlier, kind) => earlier.After(kind));
}
