namespace Vigil.Properties.Coyote;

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
}
