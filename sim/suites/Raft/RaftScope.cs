using Vigil.Raft;
using Vigil.Seams;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>The scope of a search: the size of the cluster and its deliberate faults.</summary>
internal sealed record RaftScope
{
    /// <summary>The number of additional nodes, which may join.</summary>
    public const int Spares = 2;

    /// <summary>The number of initial members; at least 1.</summary>
    public int Members { get; init; } = 3;

    /// <summary>How reads confirm leadership.</summary>
    public ReadMode ReadMode { get; init; }

    /// <summary>The focus of every execution; null to draw it each time.</summary>
    public RaftFocus? Focus { get; init; }

    /// <summary>Whether each node numbers its reads from 1 after a restart, which is a fault of the caller.</summary>
    public bool NumbersReadsFromOne { get; init; }

    /// <summary>Whether to record the trace.</summary>
    public bool KeepsTrace { get; init; }

    /// <summary>Receives the <see cref="RaftEvent.Order"/> of each event while it happens; null for none.</summary>
    public Action<int>? OnPlace { get; init; }
}

/// <summary>The main subject of the clients and faults in an execution.</summary>
internal enum RaftFocus
{
    Anything,
    Leaders,
    Logs,
    Members,
    Snapshots,
    Reads,

    /// <summary>Alternating leaders whose entries are rarely replicated, as in figure 8 of the Raft paper.</summary>
    Rivals,

    /// <summary>Reads on nodes that crash, with delayed and duplicated responses. Only used on request.</summary>
    LateReads,

    /// <summary>
    /// Members that are added in succession while leadership is transferred. Drawn separately from the others.
    /// </summary>
    Handovers,
}

/// <summary>The settings of an execution, drawn once at its start; 0 is the simplest value of each.</summary>
/// <remarks>Most executions omit most faults, which makes combinations of the remaining ones more likely.</remarks>
internal sealed record RaftSettings
{
    public required RaftFocus Focus { get; init; }

    public required int Rounds { get; init; }

    public required int ElectionTicks { get; init; }

    public required bool PreVote { get; init; }

    public required bool CheckQuorum { get; init; }

    public required long MaxMessageBytes { get; init; }

    public required int MaxInflight { get; init; }

    public required long MaxCommittedBytes { get; init; }

    /// <summary>The percentage of rounds with a fault.</summary>
    public required int FaultPercent { get; init; }

    public required int DropPercent { get; init; }

    public required int RepeatPercent { get; init; }

    public required int HoldPercent { get; init; }

    /// <summary>Whether clocks drift.</summary>
    public required bool Drifts { get; init; }

    /// <summary>Whether committed entries are applied before the sync instead of after it.</summary>
    public required bool AppliesEarly { get; init; }

    /// <summary>Whether a commit index is persisted when nothing else changed.</summary>
    public required bool WritesCommits { get; init; }

    /// <summary>Whether the execution starts with an undisturbed election.</summary>
    public required bool WarmStart { get; init; }

    /// <summary>The percentage of executions that focus on <see cref="RaftFocus.Handovers"/>.</summary>
    private const int HandoversPercent = 10;

    public static RaftSettings Draw(ChoiceStream choices, RaftFocus? focus)
    {
        int Pick(string what, params ReadOnlySpan<int> values) =>
            values[choices.Next(ChoiceKind.Workload, what, values.Length)];
        var settings = new RaftSettings
        {
            Focus = focus ?? (RaftFocus)choices.Next(ChoiceKind.Workload, "raft.focus", 7),
            Rounds = Pick("raft.rounds", 16, 24, 40),
            ElectionTicks = Pick("raft.election-ticks", 4, 3, 6),
            PreVote = Pick("raft.pre-vote", 1, 1, 0) == 1,
            CheckQuorum = Pick("raft.check-quorum", 1, 1, 0) == 1,
            MaxMessageBytes = Pick("raft.message-bytes", 1 << 20, 1, 1, 80),
            MaxInflight = Pick("raft.inflight", 256, 1, 3),
            MaxCommittedBytes = Pick("raft.committed-bytes", 1 << 20, 1),
            FaultPercent = Pick("raft.unrest", 30, 60, 90),
            DropPercent = Pick("raft.drops", 0, 0, 5, 20),
            RepeatPercent = Pick("raft.repeats", 0, 0, 10),
            HoldPercent = Pick("raft.holds", 0, 5, 20),
            Drifts = Pick("raft.drifts", 0, 0, 1) == 1,
            AppliesEarly = Pick("raft.applies-early", 0, 1) == 1,
            WritesCommits = Pick("raft.writes-commits", 1, 0) == 1,
            WarmStart = Pick("raft.warm-start", 1, 1, 1, 0) == 1,
        };
        if (focus is null && choices.Chance(ChoiceKind.Workload, "raft.handovers", HandoversPercent))
        {
            settings = settings with { Focus = RaftFocus.Handovers };
        }

        return settings.Focus switch
        {
            RaftFocus.Handovers => settings with
            {
                Rounds = 40,
                ElectionTicks = 3,
                HoldPercent = 20,
                DropPercent = 0,
                MaxMessageBytes = 1 << 20,
                CheckQuorum = false,
            },
            RaftFocus.Rivals => settings with { Rounds = 40, MaxMessageBytes = 1, DropPercent = 30, HoldPercent = 0 },
            RaftFocus.Reads => settings with { CheckQuorum = false, HoldPercent = 15 },
            RaftFocus.LateReads => settings with
            {
                Rounds = 40,
                FaultPercent = 60,
                DropPercent = 0,
                HoldPercent = 30,
                RepeatPercent = 10,
                CheckQuorum = false,
                MaxMessageBytes = 1 << 20,
                Drifts = false,
                WarmStart = true,
            },
            RaftFocus.Snapshots => settings with { HoldPercent = 20 },
            RaftFocus.Members => settings with { WritesCommits = false },
            _ => settings,
        };
    }

    /// <summary>The weight of each client action, in the order of <see cref="RaftAct"/>.</summary>
    public ReadOnlySpan<int> Acts => Focus switch
    {
        //               propose read change transfer compact campaign
        RaftFocus.Anything => [8, 3, 2, 1, 2, 1],
        RaftFocus.Leaders => [4, 1, 0, 2, 0, 4],
        RaftFocus.Logs => [9, 0, 0, 0, 1, 2],
        RaftFocus.Members => [3, 1, 8, 1, 1, 2],
        RaftFocus.Snapshots => [6, 0, 1, 0, 6, 1],
        RaftFocus.Reads => [3, 8, 1, 1, 0, 2],
        RaftFocus.Rivals => [3, 0, 0, 0, 0, 6],
        RaftFocus.LateReads => [4, 6, 0, 0, 0, 0],
        RaftFocus.Handovers => [4, 0, 6, 5, 0, 0],
        _ => throw Invariant.Unreachable("Unknown focus."),
    };
}

/// <summary>The actions of clients.</summary>
internal enum RaftAct
{
    Propose,
    Read,
    Change,
    Transfer,
    Compact,
    Campaign,
}
