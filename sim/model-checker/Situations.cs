using Vigil.Sim.Engine;

namespace Vigil.Sim.ModelChecker;

/// <summary>The situations that a scope can require, so that it doesn't pass merely because nothing happened.</summary>
[Flags]
internal enum Situations
{
    /// <summary>No situation.</summary>
    None = 0,

    /// <summary>A watch delivers events.</summary>
    Events = 1 << 0,

    /// <summary>A watcher falls behind because its buffer is full.</summary>
    FullBuffer = 1 << 1,

    /// <summary>A watcher catches up from history.</summary>
    CatchUp = 1 << 2,

    /// <summary>The store evicts the buffer of a watcher.</summary>
    Eviction = 1 << 3,

    /// <summary>A watch gets the compaction error.</summary>
    CompactionError = 1 << 4,

    /// <summary>A progress request gets its response.</summary>
    Progress = 1 << 5,

    /// <summary>An idle watch gets a periodic progress notification.</summary>
    Notification = 1 << 6,

    /// <summary>A user cancels a watch.</summary>
    Cancellation = 1 << 7,

    /// <summary>The store rejects a watch.</summary>
    Rejection = 1 << 8,

    /// <summary>A write happens while a call of the stream has released the store's lock.</summary>
    Preemption = 1 << 9,

    /// <summary>The client resumes a watch on a new stream.</summary>
    Reconnect = 1 << 10,

    /// <summary>A consumer gets a snapshot in place of compacted history.</summary>
    Resync = 1 << 11,

    /// <summary>A response arrives in fragments.</summary>
    Fragment = 1 << 12,

    /// <summary>A consumer joins the server watch of another consumer.</summary>
    SharedWatch = 1 << 13,

    /// <summary>A consumer is too slow to stay on a shared watch.</summary>
    SlowConsumer = 1 << 14,

    /// <summary>A watch starts at a revision that its member has not reached, but the leader has.</summary>
    LaggingMember = 1 << 15,

    /// <summary>A consumer or a Raft node crashes.</summary>
    Crash = 1 << 16,

    /// <summary>A Raft node becomes the leader.</summary>
    Election = 1 << 17,

    /// <summary>A Raft node commits an entry.</summary>
    Commit = 1 << 18,

    /// <summary>A partition or a broken connection loses a message.</summary>
    LostMessage = 1 << 19,

    /// <summary>A Raft node confirms a linearizable read.</summary>
    ConfirmedRead = 1 << 20,

    /// <summary>A consumer is told that the store has lost its position.</summary>
    LostHistory = 1 << 21,

    /// <summary>A watch continues in a store that was replaced, but has kept its position.</summary>
    KeptHistory = 1 << 22,

    /// <summary>A watch that resumes without an epoch reads its keys, to compare them with what it has seen.</summary>
    ComparedKeys = 1 << 23,
}

/// <summary>Names situations.</summary>
internal static class SituationNames
{
    private static readonly Memo<Situations, string[]> Known =
        new(static situations => situations == Situations.None ? [] : $"{situations}".Split(", "));

    /// <summary>Returns the name of each situation of a set.</summary>
    public static string[] Names(this Situations situations) => Known[situations];
}
