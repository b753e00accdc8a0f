using Vigil.Raft;
using Vigil.Sim.Harness.Suites.Raft;

namespace Vigil.Sim.Harness.Mutation;

/// <summary>A mutant of Raft, and the law that must detect it.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Law">The law that must detect it.</param>
/// <param name="IsOfNode">Whether it is a patch of the nodes, and not a fault of their caller.</param>
internal sealed record RaftMutantCase(string Name, RaftLaw Law, bool IsOfNode = true)
{
    /// <summary>How reads confirm leadership. Lease-based reads are a fault when clocks drift.</summary>
    public ReadMode ReadMode { get; init; }

    /// <summary>The number of initial members needed to detect it; 0 for any.</summary>
    /// <remarks>
    /// In larger clusters of this simulation, a leader's own disk is always faster than the responses of the others.
    /// </remarks>
    public int Members { get; init; }

    /// <summary>The focus that makes executions detect it quickly; null for any.</summary>
    public RaftFocus? Focus { get; init; }

    /// <summary>All cases.</summary>
    public static IReadOnlyList<RaftMutantCase> All { get; } =
    [
        new("VoteTwice", RaftLaw.ElectionSafety),
        new("ForgetVote", RaftLaw.TermMonotonic),
        new("VoteUnsynced", RaftLaw.NothingAcknowledgedLost),
        new("SkipUpToDate", RaftLaw.LeaderCompleteness),
        new("CommitOldTerm", RaftLaw.LeaderCompleteness) { Focus = RaftFocus.Rivals },
        new("CountUnsynced", RaftLaw.LeaderCompleteness) { Members = 1 },
        new("AckUnsynced", RaftLaw.NothingAcknowledgedLost) { Focus = RaftFocus.Logs },
        new("KeepConflicts", RaftLaw.StateMachineSafety),
        new("SkipMatch", RaftLaw.LogMatching),
        new("ReadUnconfirmed", RaftLaw.LinearizableReads) { Focus = RaftFocus.Reads },
        new("ReadBeforeTerm", RaftLaw.LinearizableReads) { Focus = RaftFocus.Reads },
        new("ChangeTwice", RaftLaw.LeaderCompleteness) { Focus = RaftFocus.Members },
        new("CommitUnmatched", RaftLaw.StateMachineSafety),
        new("TakeOldTerm", RaftLaw.TermMonotonic),
        new("InstallOld", RaftLaw.StateMachineSafety) { Focus = RaftFocus.Snapshots },
        new("ForgetLostSnapshot", RaftLaw.Convergence) { Focus = RaftFocus.Snapshots },
        new("CommitUnwritten", RaftLaw.StateMachineSafety) { Focus = RaftFocus.Logs },
        new("TrustOldCommit", RaftLaw.LeaderCompleteness) { Members = 1, Focus = RaftFocus.Members },
        new("CountLearners", RaftLaw.LeaderCompleteness) { Focus = RaftFocus.Members },
        new("PreVoteThisTerm", RaftLaw.Convergence),
        new("ConfirmLaterReads", RaftLaw.LinearizableReads) { Focus = RaftFocus.Reads },
        new("NeverAbortTransfer", RaftLaw.Convergence),
        new("LearnNothingFromVotes", RaftLaw.Convergence) { Members = 1, Focus = RaftFocus.Members },
        new("CampaignUnapplied", RaftLaw.InvariantHeld) { Focus = RaftFocus.Handovers },
        new("ApplyUnsynced", RaftLaw.LeaderCompleteness) { Members = 1 },
        new("CommitByAll", RaftLaw.Available),
        new("LeaseUnderDrift", RaftLaw.LinearizableReads, IsOfNode: false) { ReadMode = ReadMode.Lease },
        new("NumberReadsFromOne", RaftLaw.LinearizableReads, IsOfNode: false)
        {
            NumbersReadsFromOne = true,
            Focus = RaftFocus.LateReads,
        },
    ];

    /// <inheritdoc cref="RaftScope.NumbersReadsFromOne"/>
    public bool NumbersReadsFromOne { get; init; }

    /// <summary>The scope in which to search for it.</summary>
    public RaftScope Scope(int members) => new()
    {
        Members = Members > 0 ? Members : members,
        Mutant = IsOfNode ? Name : "",
        ReadMode = ReadMode,
        Focus = Focus,
        NumbersReadsFromOne = NumbersReadsFromOne,
    };

    /// <summary>Finds a case by name; null when there is none.</summary>
    public static RaftMutantCase? Find(string name) =>
        All.FirstOrDefault(mutant => string.Equals(mutant.Name, name, StringComparison.OrdinalIgnoreCase));
}
