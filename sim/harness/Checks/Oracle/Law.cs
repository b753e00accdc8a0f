namespace Vigil.Sim.Harness;

/// <summary>
/// A guarantee of the system, identified by name. There is one instance per law; compare by reference.
/// </summary>
internal sealed class Law
{
    /// <summary>Creates a property. Only a <see cref="Harness.Guarantee"/> or a user defines one elsewhere.</summary>
    public Law(string name, string guarantee)
    {
        Name = name;
        Guarantee = guarantee;
    }

    /// <summary>
    /// Every response is consistent with a single order of writes, given by their revisions, that respects real time.
    /// </summary>
    public static Law LinearizableRevisions { get; } = new(
        nameof(LinearizableRevisions),
        "Each write takes the next revision, each response matches the store at its revision, and this order respects "
        + "real time.");

    /// <summary>Events arrive in revision order.</summary>
    public static Law Ordered { get; } = new(
        nameof(Ordered), "A watch delivers events in revision order.");

    /// <summary>No event is delivered twice.</summary>
    public static Law Unique { get; } = new(nameof(Unique), "A watch never delivers an event twice.");

    /// <summary>No event is lost.</summary>
    public static Law Reliable { get; } = new(
        nameof(Reliable), "A watch delivers events without gaps.");

    /// <summary>The events of one revision are delivered together.</summary>
    public static Law Atomic { get; } = new(
        nameof(Atomic), "A watch delivers all events of a revision in one response.");

    /// <summary>A new stream resumes where the previous one ended.</summary>
    public static Law Resumable { get; } = new(
        nameof(Resumable), "After a reconnect, a watch continues with the event after the last one delivered.");

    /// <summary>A progress notification means that all events up to its revision were delivered.</summary>
    public static Law Bookmarkable { get; } = new(
        nameof(Bookmarkable),
        "A progress notification means that everything up to its revision was delivered: its revision never decreases, "
        + "and no event at or below it follows.");

    /// <summary>Only requested events are delivered.</summary>
    public static Law Filtered { get; } = new(
        nameof(Filtered), "A watch delivers only changes to its keys, and no event types that it filters out.");

    /// <summary>Events match the changes that were made.</summary>
    public static Law Faithful { get; } = new(
        nameof(Faithful), "Every event is a change that happened, with the right key, value and revisions.");

    /// <summary>prev_kv is the pair before the change.</summary>
    public static Law PrevKvRight { get; } = new(
        nameof(PrevKvRight),
        "An event carries the previous key-value pair exactly when it was requested and existed; only a compaction may "
        + "remove it.");

    /// <summary>Creations can be distinguished from modifications.</summary>
    public static Law IsCreateRight { get; } = new(
        nameof(IsCreateRight),
        "An event's create_revision equals its mod_revision exactly when the put created the key.");

    /// <summary>A watch delivers nothing from before its start revision.</summary>
    public static Law NothingBelowStart { get; } = new(
        nameof(NothingBelowStart),
        "A watch delivers no event below its start revision. Its progress is at most one revision below the start.");

    /// <summary>Compaction errors are reported exactly when history is missing.</summary>
    public static Law CompactionError { get; } = new(
        nameof(CompactionError),
        "A read, a compaction or a watch gets the compaction error exactly when it needs compacted history, and a "
        + "watch is told the revision from which it can resume.");

    /// <summary>The store's state can be rebuilt from a watch.</summary>
    public static Law StateRebuilt { get; } = new(
        nameof(StateRebuilt),
        "The snapshot that a watch delivers in place of compacted history is the store's state at its revision, and "
        + "later events continue from there.");

    /// <summary>Resuming from a saved position loses no events.</summary>
    public static Law CursorKept { get; } = new(
        nameof(CursorKept), "After its consumer crashes, a watch delivers everything again that was not processed.");

    /// <summary>A lease does not expire before its TTL.</summary>
    public static Law LeaseKept { get; } = new(
        nameof(LeaseKept),
        "No lease expires, and none of its keys is deleted, before the TTL of its last acknowledged renewal is over.");

    /// <summary>An expired or revoked lease does not exist any more.</summary>
    public static Law LeaseEnds { get; } = new(
        nameof(LeaseEnds),
        "A lease that is revoked or no longer renewed ends, all its keys are deleted at one revision, and no key can "
        + "be attached to it again.");

    /// <summary>Memory for buffered events is bounded.</summary>
    public static Law MemoryBounded { get; } = new(
        nameof(MemoryBounded),
        "Requests, entries, and events that wait for readers never use more memory than configured.");

    /// <summary>No change bypasses the WAL.</summary>
    public static Law Logged { get; } = new(
        nameof(Logged),
        "The keys, leases, epochs and users of a durable store change only when it applies an entry of its WAL.");

    /// <summary>A member applies its WAL before it admits clients.</summary>
    public static Law StartsWithData { get; } = new(
        nameof(StartsWithData),
        "A member admits clients only after it has applied all entries that it knows to be committed.");

    /// <summary>A new member doesn't take its missing data for the cluster's data.</summary>
    public static Law JoinsWithData { get; } = new(
        nameof(JoinsWithData),
        "No response of a member is older than the member's addition to the cluster.");

    /// <summary>Nobody waits for the disk reads of another caller.</summary>
    public static Law ReadsUnlocked { get; } = new(
        nameof(ReadsUnlocked),
        "No value is read from a file under the store's lock, unless a write compares it or keeps it. "
        + "Every reader of a file holds a pin.");

    /// <summary>Compaction frees memory.</summary>
    public static Law MemoryFreed { get; } = new(
        nameof(MemoryFreed),
        "After a compaction and a scrub, a store uses only the memory and files that its content needs.");

    /// <summary>Automatic compaction keeps the configured history.</summary>
    public static Law HistoryKept { get; } = new(
        nameof(HistoryKept),
        "Members that compact by a policy keep at least the history that it guarantees, and drop the rest in time.");

    /// <summary>Alarms are raised and enforced correctly.</summary>
    public static Law QuotaKept { get; } = new(
        nameof(QuotaKept),
        "A member rejects only requests that it has no space for, requests that add data while it knows of a NOSPACE "
        + "alarm, and all writes while it knows of a CORRUPT alarm. Each alarm has a cause, "
        + "and stays active until it is disarmed.");

    /// <summary>Equal hashes mean equal histories.</summary>
    public static Law HashRight { get; } = new(
        nameof(HashRight),
        "A hash at a revision covers the history up to it and nothing later, and is the same on every member "
        + "and in every snapshot.");

    /// <summary>Status reports are accurate.</summary>
    public static Law Reported { get; } = new(
        nameof(Reported), "A server reports its status, members, leases and content correctly.");

    /// <summary>The server is compatible with etcd's clients.</summary>
    public static Law Compatible { get; } = new(
        nameof(Compatible),
        "A server rejects the same requests as etcd, with the same codes and messages, and serves all other requests. "
        + "Without a leader, it rejects clients that require a leader.");

    /// <summary>Synced watches don't wait for unsynced ones.</summary>
    public static Law NotStarved { get; } = new(
        nameof(NotStarved),
        "A live watch with events to deliver waits for at most one turn of each other watch on its stream.");

    /// <summary>Responses on a stream match the order of their requests.</summary>
    public static Law AnsweredInOrder { get; } = new(
        nameof(AnsweredInOrder),
        "A watch stream sends one response for each request, in request order. "
        + "Only the response to a progress request may come later, while a watch is behind.");

    /// <summary>Idle watches receive progress notifications.</summary>
    public static Law ProgressNotified { get; } = new(
        nameof(ProgressNotified),
        "An idle watch with progress notifications enabled gets a notification from each server that it is connected "
        + "to for longer than the interval. A busy watch gets none. A watch that requests progress gets a response.");

    /// <summary>Every call gets a response.</summary>
    public static Law Answered { get; } = new(
        nameof(Answered),
        "A member responds to every request within the request timeout, possibly with an error, "
        + "whatever its disk and the other members do. A call with several steps gets one timeout for each.");

    /// <summary>The client library respects its user's deadlines.</summary>
    public static Law InTime { get; } = new(
        nameof(InTime),
        "A client's call ends within its timeout, or as soon as its user cancels it, and reports the cause. "
        + "A watch ends only when its user or the server ends it.");

    /// <summary>Clients back off from failing servers.</summary>
    public static Law BacksOff { get; } = new(
        nameof(BacksOff),
        "A client that finds no server pauses before it tries again, longer after each failure up to a limit, and "
        + "sends no request more often than its options allow.");

    /// <summary>Watches that can share a server watch do.</summary>
    public static Law WatchesShared { get; } = new(
        nameof(WatchesShared),
        "A client that merges watches uses one server watch where the range of one watch covers the range of another, "
        + "and nowhere else.");

    /// <summary>The cluster stays available when it loses one member.</summary>
    public static Law Available { get; } = new(
        nameof(Available),
        "While one member of three or more is lost and everything else works, clients that know another member are "
        + "served. Their writes and reads complete, and their watches continue, whatever membership changes an "
        + "operator requests meanwhile. Delays of up to one second in total make no call fail, "
        + "except a write at a member that catches up by a snapshot.");

    /// <summary>Once faults are healed, everything is delivered.</summary>
    public static Law Convergence { get; } = new(
        nameof(Convergence), "Eventually, every live watch gets every event without gaps, and the members agree.");

    /// <summary>Members hold identical data.</summary>
    public static Law MembersAgree { get; } = new(
        nameof(MembersAgree),
        "Members that have applied the same entries hold the same keys, history, leases, alarms and members.");

    /// <summary>The peer port accepts only members.</summary>
    public static Law PeersAuthenticated { get; } = new(
        nameof(PeersAuthenticated),
        "Members that share a secret reject callers without that secret at their peer ports.");

    /// <summary>No message can crash a member.</summary>
    public static Law Refused { get; } = new(
        nameof(Refused), "A member rejects every message at its peer port that no correct member sends.");

    /// <summary>No resources are leaked.</summary>
    public static Law NoLeak { get; } = new(
        nameof(NoLeak),
        "At the end no task, watcher, stream or timer is left, and no queue has exceeded its limit. An idle server "
        + "keeps no state for departed clients.");

    /// <summary>The code's internal invariants hold.</summary>
    public static Law InvariantHeld { get; } = new(
        nameof(InvariantHeld),
        "No invariant is violated, and the code throws exactly the exceptions that it documents.");

    /// <summary>Timeouts and failovers don't wait for a fault to heal.</summary>
    public static Law Timely { get; } = new(
        nameof(Timely), "While one fault persists, each documented timeout and failover happens within its bound.");

    /// <summary>Damaged data doesn't displace healthy data.</summary>
    public static Law Contained { get; } = new(
        nameof(Contained),
        "Every difference between members is reported, a member in dispute sends no snapshot, and a healthy member "
        + "never exits because of a damaged member.");

    /// <summary>Clients can't starve each other.</summary>
    public static Law Served { get; } = new(
        nameof(Served),
        "A healthy client is served in time, whatever other clients do, and a rejected write has no effect.");

    /// <summary>All laws, including those that a <see cref="Harness.Guarantee"/> defines.</summary>
    public static IReadOnlyList<Law> All =>
        field ??= [.. BuiltIn.Union(Harness.Guarantee.All.Select(static one => one.Law))];

    private static IReadOnlyList<Law> BuiltIn { get; } =
    [
        LinearizableRevisions, Ordered, Unique, Reliable, Atomic, Resumable, Bookmarkable, Filtered, Faithful,
        PrevKvRight, IsCreateRight, NothingBelowStart, CompactionError, StateRebuilt, CursorKept, LeaseKept, LeaseEnds,
        MemoryBounded, ReadsUnlocked, MemoryFreed, HistoryKept, QuotaKept, HashRight, Reported, Compatible, NotStarved,
        AnsweredInOrder, ProgressNotified, Answered, InTime, BacksOff, WatchesShared, Available, Convergence,
        MembersAgree, PeersAuthenticated, Refused, NoLeak, InvariantHeld, StartsWithData, Timely, Contained, Served,
        JoinsWithData, Logged,
    ];

    /// <summary>A single word, for tables and file names.</summary>
    public string Name { get; }

    /// <summary>The guarantee as a sentence.</summary>
    public string Guarantee { get; }

    /// <summary>Returns the property of a rule of the model's watch.</summary>
    /// <remarks>Only the suite Histories has properties of its own for resets.</remarks>
    internal static Law Of(Model.WatchViolationException violation) => violation.Rule switch
    {
        Model.WatchRule.PresentHistory => Reliable,
        Model.WatchRule.Continues => Resumable,
        var rule => All.Single(law => law.Name == $"{rule}"),
    };

    /// <summary>Returns the name.</summary>
    public override string ToString() => Name;
}
