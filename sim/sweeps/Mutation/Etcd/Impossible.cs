namespace Vigil.Sim.Sweeps;

/// <summary>A bug of etcd that can't be reproduced here, because the component that caused it does not exist.</summary>
/// <param name="Key">The issue number.</param>
/// <param name="Title">The symptom for users, in a few words.</param>
/// <param name="Reason">Why there is no corresponding mutant.</param>
internal sealed record Impossible(string Key, string Title, string Reason)
{
    /// <summary>All bugs that were considered and excluded.</summary>
    public static IReadOnlyList<Impossible> All { get; } =
    [
        new("14571", "members diverged after authentication was enabled",
            "Users and permissions have a simulation of their own. `AuthProperties` finds this bug there, "
            + "as the seeded bug ForgetRights."),
        new("21683", "permissions were bypassed in nested transactions and through prev_kv",
            "Like the previous bug: SkipNested, SkipPrevOfPut and SkipPrevOfDelete."),
        new("7331", "a new leader served reads before it knew which entries were committed",
            "A member responds to a leader's messages in order, so the response that confirms a read arrives after the "
            + "one that commits the leader's first entry, and 3,900 executions of the whole system found nothing. In "
            + "Raft alone, where messages can overtake each other, "
            + "`vigil-sim run --suite Raft --mutant ReadBeforeTerm` finds it after about 20."),
        new("18055", "a member panicked when it received two snapshots in quick succession",
            "A snapshot reaches the loop complete with its data, and a later one replaces it if it is not installed "
            + "yet. There is no separate file that the later one could remove."),
        new("15402", "many large reads over TLS starved watches",
            "The cause was the order in which an HTTP/2 library sent the frames of a connection. In the simulation a "
            + "frame is a whole message, and streams don't share frames. The bug itself lost no events; #17529 did."),
        new("21174", "more than 512 watchers behind a compaction were canceled repeatedly",
            "No loop takes a batch of unsynced watchers and works on a copy of their list. Each watcher is served "
            + "when its own reader reads, and leaves its stream's only list when it is canceled."),
        new("11613", "a defragmentation continued with a file left by an interrupted one",
            "Files are never rewritten in place. A new file is written from scratch under a temporary name, and "
            + "renamed when it is durable; unfinished files are deleted at startup. (RenameBeforeSync, "
            + "a seeded bug in the WAL, violates this rule.)"),
    ];
}
