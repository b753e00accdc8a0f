namespace Vigil.Properties.Coyote;

/// <summary>The calls of <see cref="Step.OnStore"/>.</summary>
internal enum StoreCall
{
    GrantLease,
    ApplyLeasedPut,
    RevokeLease,
    FindLease,
    ListLeases,
    Scrub,
    ReadSnapshot,
    Hash,
    ReadStats,
    CurrentRevision,
    CompactRevision,
    SizeBytes,
}

/// <summary>The calls of <see cref="Step.OnSharedStream"/>.</summary>
internal enum StreamCall
{
    TryRead,
    Create,
    Cancel,
    Refuse,
    RequestProgress,
    NotifyProgress,
}

/// <summary>One thing that a task does. Revisions count back from the newest one that any task has seen.</summary>
internal abstract record Step
{
    /// <summary>Puts a new value.</summary>
    public sealed record Put(string Key) : Step;

    /// <summary>Puts both keys in one transaction.</summary>
    public sealed record PutBoth : Step;

    /// <summary>Deletes a key.</summary>
    public sealed record Delete(string Key) : Step;

    /// <summary>Compacts the history.</summary>
    public sealed record Compact(int Back) : Step;

    /// <summary>Starts a watch: on a key or, for null, on all; from a revision or, for null, from now.</summary>
    public sealed record Watch(string? Key, int? Back) : Step;

    /// <summary>Reads until there are events or nothing is left. Resumes first, if the stream was dropped.</summary>
    public sealed record Read : Step;

    /// <summary>Closes the watch's stream, with whatever is unread.</summary>
    public sealed record Drop : Step;

    /// <summary>Reads all keys: at a revision or, for null, now.</summary>
    public sealed record Range(int? Back) : Step;

    /// <summary>Calls a member of the store that needs no generated arguments.</summary>
    public sealed record OnStore(StoreCall Call) : Step;

    /// <summary>Calls a member of the stream that all tasks share.</summary>
    public sealed record OnSharedStream(StreamCall Call) : Step;
}
