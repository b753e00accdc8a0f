namespace Vigil.Model;

/// <summary>The rules of a watch. Each has the name of the property that reports show.</summary>
/// <remarks>The first five are etcd's guarantees. Its sixth, resumable, is these rules across a reconnect.</remarks>
internal enum WatchRule
{
    /// <summary>Events arrive in the order of their changes.</summary>
    /// <seealso cref="WatchChecker.Misplaced"/>
    Ordered,

    /// <summary>No event arrives twice.</summary>
    /// <seealso cref="WatchChecker.Misplaced"/>
    Unique,

    /// <summary>No event is skipped, and no watch ends without a reason.</summary>
    /// <seealso cref="WatchChecker.Misplaced"/>
    Reliable,

    /// <summary>The events of a revision arrive in one response.</summary>
    /// <seealso cref="WatchChecker.Events"/>
    Atomic,

    /// <summary>Progress never goes back, and never overtakes an event or the store.</summary>
    /// <seealso cref="WatchChecker.Progress"/>
    Bookmarkable,

    /// <summary>Only what was requested arrives.</summary>
    /// <seealso cref="WatchChecker.Misplaced"/>
    Filtered,

    /// <summary>Every event is a change that happened, and every revision is one that the store has reached.</summary>
    /// <seealso cref="WatchChecker.Event"/>
    Faithful,

    /// <summary>An event has the previous pair if it was requested, existed, and is not compacted.</summary>
    /// <seealso cref="WatchChecker.Event"/>
    PrevKvRight,

    /// <summary>An event shows whether its put created the key.</summary>
    /// <seealso cref="WatchChecker.Event"/>
    IsCreateRight,

    /// <summary>No event and no progress is below the start revision.</summary>
    /// <seealso cref="WatchChecker.Misplaced"/>
    NothingBelowStart,

    /// <summary>A watch gets the compaction error exactly when it needs compacted history.</summary>
    /// <seealso cref="WatchChecker.Compacted"/>
    CompactionError,

    /// <summary>A snapshot arrives where it is due, and has the pairs of its revision.</summary>
    /// <seealso cref="WatchChecker.Replace"/>
    StateRebuilt,

    /// <summary>Every event arrives in the end.</summary>
    /// <seealso cref="WatchChecker.Idle"/>
    Convergence,

    /// <summary>Each request gets one response, in the order of the requests.</summary>
    /// <seealso cref="StreamChecker.Check"/>
    AnsweredInOrder,

    /// <summary>A watch gets the progress that it asks for, and periodic progress only while it is idle.</summary>
    /// <seealso cref="StreamChecker.Idle"/>
    ProgressNotified,

    /// <summary>A saved position neither skips nor repeats an event that its consumer has processed.</summary>
    /// <seealso cref="PositionChecker.CheckSaved"/>
    CursorKept,

    /// <summary>A consumer whose position a reset has lost is told so, and no revision number is reused.</summary>
    /// <seealso cref="PositionChecker.CheckContinues"/>
    PresentHistory,

    /// <summary>A position stays valid across a restart or a reset that lost nothing before it.</summary>
    /// <seealso cref="PositionChecker.CheckStartsAgain"/>
    Continues,
}
