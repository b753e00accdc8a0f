namespace Vigil.Sim.Suites;

/// <summary>A guarantee of Raft, identified by name. There is one instance per law; compare by reference.</summary>
internal sealed class RaftLaw
{
    private RaftLaw(string name, string guarantee)
    {
        Name = name;
        Guarantee = guarantee;
    }

    /// <summary>There is at most one leader per term.</summary>
    public static RaftLaw ElectionSafety { get; } = new(
        nameof(ElectionSafety), "Each term has at most one leader.");

    /// <summary>A leader only appends to its log.</summary>
    public static RaftLaw LeaderAppendOnly { get; } = new(
        nameof(LeaderAppendOnly), "A leader never overwrites or deletes entries in its own log.");

    /// <summary>Logs with an equal entry are equal up to it.</summary>
    public static RaftLaw LogMatching { get; } = new(
        nameof(LogMatching),
        "If two logs have an entry with the same index and term, they are identical up to that entry.");

    /// <summary>Later leaders have all committed entries.</summary>
    public static RaftLaw LeaderCompleteness { get; } = new(
        nameof(LeaderCompleteness), "An entry committed in one term is in the logs of the leaders of all later terms.");

    /// <summary>All nodes apply the same entries.</summary>
    public static RaftLaw StateMachineSafety { get; } = new(
        nameof(StateMachineSafety),
        "All nodes apply the same entry at each index, in order and without gaps, also across crashes and snapshots.");

    /// <summary>The log contains what callers proposed.</summary>
    public static RaftLaw Validity { get; } = new(
        nameof(Validity),
        "A node passes on all commands that it accepts, in order, and no entry is applied more often than it was "
        + "proposed or duplicated by the network.");

    /// <summary>Terms never decrease, and votes are never changed.</summary>
    public static RaftLaw TermMonotonic { get; } = new(
        nameof(TermMonotonic),
        "A node's durable term never decreases, and it votes for at most one candidate per term, even if it crashes.");

    /// <summary>No acknowledged entry is lost.</summary>
    public static RaftLaw NothingAcknowledgedLost { get; } = new(
        nameof(NothingAcknowledgedLost),
        "An entry that was acknowledged as committed is in the log of every later leader, and no other entry is "
        + "applied at its index.");

    /// <summary>Linearizable reads are never stale.</summary>
    public static RaftLaw LinearizableReads { get; } = new(
        nameof(LinearizableReads),
        "A read waits for every entry that any node knew to be committed when the read was requested.");

    /// <summary>Once faults are healed, all nodes agree.</summary>
    public static RaftLaw Convergence { get; } = new(
        nameof(Convergence),
        "Once all faults are healed, a leader is elected, a new proposal is committed, and all members have the same "
        + "state within a bounded number of ticks.");

    /// <summary>The cluster stays available when it loses one voter.</summary>
    public static RaftLaw Available { get; } = new(
        nameof(Available),
        "Once all faults are healed and one voter of three or more is lost permanently, "
        + "the others elect a leader and commit entries.");

    /// <summary>No unnecessary messages are sent.</summary>
    public static RaftLaw NoRedundantMessages { get; } = new(
        nameof(NoRedundantMessages),
        "Once all faults are healed, a new leader finds where a log matches after at most one rejection per term, and "
        + "sends only missing entries; members that agree exchange only heartbeats.");

    /// <summary>The code's internal invariants hold.</summary>
    public static RaftLaw InvariantHeld { get; } = new(
        nameof(InvariantHeld), "No invariant is violated, and no node throws an exception.");

    /// <summary>All laws.</summary>
    public static IReadOnlyList<RaftLaw> All { get; } =
    [
        ElectionSafety, LeaderAppendOnly, LogMatching, LeaderCompleteness, StateMachineSafety, TermMonotonic,
        NothingAcknowledgedLost, LinearizableReads, Convergence, Available, NoRedundantMessages,
        InvariantHeld, Validity,
    ];

    /// <summary>A single word, for tables.</summary>
    public string Name { get; }

    /// <summary>The guarantee as a sentence.</summary>
    public string Guarantee { get; }

    /// <summary>Returns the name.</summary>
    public override string ToString() => Name;
}

/// <summary>A violation of a law.</summary>
/// <param name="Law">The violated law.</param>
/// <param name="Message">What happened instead.</param>
/// <param name="Step">The step at which it was detected.</param>
internal sealed record RaftViolation(RaftLaw Law, string Message, int Step);
