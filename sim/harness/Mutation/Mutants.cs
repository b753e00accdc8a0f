using Vigil.Raft;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Workloads;

namespace Vigil.Sim.Harness.Mutation;

/// <summary>The deliberate bug (mutant) that an execution runs with: a patch in <c>sim/mutants/patches</c>.</summary>
/// <param name="Name">The name of the patch; null or empty for none.</param>
internal readonly record struct Mutants(string? Name)
{
    /// <summary>Not a patch but an option: reads rely on the leader's lease, although clocks drift.</summary>
    private const string ReadByLease = "ReadByLease";

    /// <summary>
    /// How linearizable reads are confirmed. Any mode but <see cref="ReadMode.Safe"/> is a mutant, because clocks
    /// drift and processes are paused.
    /// </summary>
    public ReadMode Reads => Name == ReadByLease ? ReadMode.Lease : ReadMode.Safe;

    /// <summary>
    /// The mutants that a single server can show, each with the laws of which at least one must detect it. Mutants
    /// that need an interleaving inside a method are not listed; tier C searches for those.
    /// </summary>
    private static readonly (string Name, Law[] Laws)[] All =
    [
        ("VersionSurvivesDelete", [Law.LinearizableRevisions]),
        ("StaleRange", [Law.LinearizableRevisions]),
        ("SplitRevision", [Law.Atomic]),
        ("DropWhenBlocked", [Law.Reliable]),
        ("RegisterWithoutHistory", [Law.Reliable]),
        ("DropTombstoneAtCompact", [Law.Convergence]),
        ("RepeatAfterSync", [Law.Unique]),
        ("ReuseEventList", [Law.Unique]),
        ("ForgetFutureStart", [Law.NothingBelowStart]),
        ("ProgressWhileBehind", [Law.Bookmarkable]),
        ("SkipCompacted", [Law.CompactionError]),
        ("RefuseAtCompacted", [Law.CompactionError]),
        ("PassLaggingWatcher", [Law.Reliable]),
        ("PrevKvIsPresent", [Law.PrevKvRight]),
        ("LeaveInGroup", [Law.NoLeak]),
        ("KeepWatchedKey", [Law.NoLeak]),
        ("CountEndedStreams", [Law.NoLeak]),
        ("AnswerBeforeScrub", [Law.MemoryFreed]),
        ("JsonNumberAsDouble", [Law.Compatible]),
        ("JsonOmitsEnum", [Law.Compatible]),
        ("ForgetBlocked", [Law.Convergence]),
        ("FilterOnlyLive", [Law.Filtered]),
        ("CheckRevisionLate", [Law.CompactionError, Law.LinearizableRevisions]),
        ("KeepKeyOfRevoked", [Law.LeaseEnds]),
        ("KeepAttached", [Law.LinearizableRevisions]),
        ("ExpireEarly", [Law.LeaseKept]),
        ("ForgetRenewal", [Law.LeaseKept]),
        ("TrustWallClock", [Law.LeaseKept]),
        ("IgnoreCeiling", [Law.MemoryBounded]),
        ("KeepCompacted", [Law.MemoryFreed]),
        ("LoseGivenUp", [Law.Reliable]),
        ("KeepTurn", [Law.NotStarved]),
        ("ForgetFirstOfTwo", [Law.Atomic, Law.Reliable]),
        ("LimitBeforeSort", [Law.LinearizableRevisions, Law.StateRebuilt]),
        ("NegativeIsNone", [Law.LinearizableRevisions]),
        ("SkipZeroKey", [Law.LinearizableRevisions]),
        ("ForgetAtRebuild", [Law.LeaseEnds]),
        ("RefuseFirst", [Law.AnsweredInOrder, Law.Convergence]),
        ("AnswerProgressOnce", [Law.AnsweredInOrder]),
        ("NotifyFirst", [Law.ProgressNotified]),
        ("GrantedIsLeft", [Law.Reported]),
        ("NotifyEarly", [Law.NothingBelowStart]),
        ("RaiseForOthers", [Law.QuotaKept]),
        ("CountSuccessOnly", [Law.QuotaKept]),
        ("WriteUnderAlarm", [Law.QuotaKept]),
        ("DisarmAll", [Law.QuotaKept]),
        ("HashNewest", [Law.HashRight]),
        ("KeepDeadline", [Law.LeaseKept, Law.Faithful]),
        ("SpendIds", [Law.AnsweredInOrder]),
        ("AnswerLess", [Law.LeaseKept]),
        ("GrantBefore", [Law.LinearizableRevisions]),
        ("EndAtCancel", [Law.InvariantHeld]),
        ("RefuseOddly", [Law.InvariantHeld]),
        ("LastKeyOfRange", [Law.Atomic, Law.Unique, Law.Filtered, Law.Reliable]),
        ("HashUnscrubbed", [Law.HashRight]),
        ("PruneByOwnEnd", [Law.Reliable, Law.Convergence]),
        ("CutUnmarked", [Law.Atomic]),
        ("FilterHidesProgress", [Law.ProgressNotified]),
        ("ForgetPrevAtCompacted", [Law.PrevKvRight]),
        ("RepeatBlocked", [Law.Unique]),
        ("DeferUntilEvents", [Law.AnsweredInOrder]),
        ("TakeNegativeStart", [Law.AnsweredInOrder]),
        ("EventsFirst", [Law.AnsweredInOrder, Law.InvariantHeld]),
        ("RenewWhatWasFound", [Law.LeaseEnds]),
        ("ForgetZeroAtRefusal", [Law.Convergence]),
        ("ResumeAtProgress", [Law.Resumable, Law.Bookmarkable, Law.Unique]),
        ("GiveUpWatch", [Law.Reliable]),
        ("ResumeFromLastDelivered", [Law.Resumable]),
        ("ResumeFromNow", [Law.Resumable]),
        ("ResyncFromNow", [Law.Convergence]),
        ("SnapshotLimited", [Law.StateRebuilt]),
        ("SaveBeforeDone", [Law.CursorKept]),
        ("JoinAnywhere", [Law.Convergence]),
        ("ShareUnfiltered", [Law.Filtered]),
        ("DropWhenFull", [Law.Convergence]),
        ("AnswerEveryRenewal", [Law.LeaseEnds]),
        ("RetryUnknownWrites", [Law.LinearizableRevisions]),
        ("MistakeCancel", [Law.InTime]),
        ("RetryAtOnce", [Law.BacksOff]),
        ("ForgetFailures", [Law.BacksOff]),
        ("ShareNever", [Law.Shares]),
        ("DeadlineInTicks", [Law.LeaseKept]),
        ("SwapUrlDigits", [Law.Compatible]),
        ("StopAtNull", [Law.Compatible]),
        ("RoundUnquoted", [Law.Compatible]),
        ("CountOwnWrites", [Law.LinearizableRevisions]),
        ("CountNestedSuccessOnly", [Law.QuotaKept]),
    ];

    /// <summary>
    /// The mutants that only a cluster can show. Lost or repeated operations can surface as one of several
    /// violations, whichever comes first; the first law listed is the one that rules the fault out.
    /// </summary>
    private static readonly (string Name, Law[] Laws)[] OfClusters =
    [
        ("StayWithFailed", [Law.Available]),
        ("KeepLeavingPeer", [Law.NoLeak]),
        ("AnswerBeforeTransfer", [Law.Reported]),
        ("ServeAsLearner", [Law.Compatible]),
        ("ReadWithoutIndex", [Law.LinearizableRevisions]),
        ("ReadBeforeApplied", [Law.LinearizableRevisions]),
        ("ApplyTwice", [Law.MembersAgree, Law.LinearizableRevisions, Law.InvariantHeld]),
        ("SendBeforeSync", [Law.LinearizableRevisions, Law.MembersAgree, Law.InvariantHeld]),
        ("InstallUnderWatchers", [Law.Reliable, Law.Convergence, Law.Resumable]),
        ("ExpireLocally", [Law.MembersAgree]),
        ("ForgetPromotion", [Law.LeaseKept]),
        ("EndBeforePromotion", [Law.LeaseKept]),
        ("RenewWithoutEntry", [Law.LeaseKept]),
        ("TrustOlderLeader", [Law.LeaseKept]),
        ("CompactLocally", [Law.MembersAgree]),
        (ReadByLease, [Law.LinearizableRevisions]),
        ("ExpireInLoop", [Law.Answered]),
        ("CompactNewest", [Law.HistoryKept, Law.CompactionError]),
        ("TrustTerms", [Law.Refused, Law.InvariantHeld, Law.Convergence]),
        ("TrustEntries", [Law.Refused, Law.InvariantHeld, Law.Convergence]),
        ("TrustSnapshots", [Law.InvariantHeld, Law.Convergence]),
        ("TrustRoles", [Law.InvariantHeld, Law.Convergence, Law.MembersAgree]),
        ("TrustSenders", [Law.InvariantHeld, Law.Convergence, Law.MembersAgree]),
        ("TrustAnyProof", [Law.Proven]),
        ("TrustReplay", [Law.Proven]),
        ("WaitInSilence", [Law.Convergence]),
        ("AlarmLocally", [Law.MembersAgree, Law.QuotaKept]),
        ("ForgetRemoved", [Law.MembersAgree, Law.Convergence]),
        ("PromoteInRaftAlone", [Law.MembersAgree]),
        ("CompactOneMore", [Law.HistoryKept, Law.CompactionError]),
        ("CompactOnce", [Law.HistoryKept]),
        ("EndAtInstall", [Law.InvariantHeld]),
        ("SkipLeadingTombstone", [Law.Reliable, Law.Convergence, Law.MembersAgree]),
        ("RevisionFromKeys", [Law.LinearizableRevisions, Law.MembersAgree]),
        ("SaveAhead", [Law.MembersAgree, Law.LinearizableRevisions]),
        ("SaveWithoutNewest", [Law.MembersAgree, Law.LinearizableRevisions]),
        ("KeepStoreAtInstall", [Law.MembersAgree, Law.LinearizableRevisions, Law.Convergence]),
        ("RewindAtInstall", [Law.Unique, Law.Ordered]),
        ("ForgetFutureAtInstall", [Law.NothingBelowStart]),
        ("LoseAtInstall", [Law.Convergence]),
        ("PassAtInstall", [Law.Reliable, Law.Convergence]),
        ("ServeAtLeaderLoss", [Law.LinearizableRevisions]),
        ("EndAsOldLeader", [Law.LeaseKept]),
        ("KeepLeaderless", [Law.Compatible]),
        ("ListBeforeApplied", [Law.Reported]),
        ("CountSilent", [Law.Available]),
        ("DenyLastSecond", [Law.Compatible]),
        ("ReadMixedLocally", [Law.Compatible]),
        ("ReuseHealthCheck", [Law.Available]),
        ("TransferToLearner", [Law.Compatible]),
        ("RaiseOnce", [Law.NoLeak]),
        ("ApplyUnsynced", [Law.LinearizableRevisions, Law.MembersAgree, Law.InvariantHeld]),
        ("CampaignUnapplied", [Law.InvariantHeld]),
        ("SkipSync", [Law.LinearizableRevisions, Law.MembersAgree, Law.InvariantHeld]),
        ("KeepValueFiles", [Law.MemoryFreed]),
        ("KeepGarbage", [Law.MemoryFreed]),
        ("IgnorePins", [Law.InvariantHeld, Law.Convergence]),
        ("ShareDeadBits", [Law.InvariantHeld, Law.HashRight, Law.MembersAgree, Law.Convergence]),
        ("ForgetDeadBits", [Law.InvariantHeld, Law.HashRight, Law.MembersAgree]),
        ("TrustValues", [Law.LinearizableRevisions, Law.HashRight, Law.MembersAgree, Law.Reliable, Law.PrevKvRight]),
    ];

    /// <summary>The names that <c>--mutant</c> accepts in addition for clusters.</summary>
    public static IReadOnlyList<string> NamesOfClusters { get; } = [.. OfClusters.Select(mutant => mutant.Name)];

    /// <summary>The names that <c>--mutant</c> accepts.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. All.Select(mutant => mutant.Name)];

    /// <summary>The names of all mutants, for single servers and clusters.</summary>
    public static IReadOnlyList<string> AllNames { get; } = [.. Names, .. NamesOfClusters];

    /// <summary>The scope in which a mutant can be detected.</summary>
    public static WorkloadScope ScopeFor(string name) =>
        MutantScopes.For(name, NamesOfClusters.Contains(name, StringComparer.Ordinal));

    /// <summary>The primary law that must detect a mutant.</summary>
    public static Law LawFor(string name) => LawsFor(name)[0];

    /// <summary>The laws of which at least one must detect a mutant.</summary>
    public static IReadOnlyList<Law> LawsFor(string name) => Array.Find(OfClusters, mutant => mutant.Name == name).Laws
        ?? All.First(mutant => mutant.Name == name).Laws;

    /// <summary>Finds a mutant by name. An empty name means no mutant; null is returned for an unknown name.</summary>
    public static Mutants? Find(string name) =>
        name.Length == 0 || AllNames.Contains(name, StringComparer.Ordinal) ? new Mutants(name) : null;

    /// <summary>Switches the bug on in this thread, until the result is disposed of.</summary>
    /// <exception cref="InvalidOperationException">This build has no such bug.</exception>
    public IDisposable? SwitchOn() => Name is null or "" or ReadByLease ? null : SwitchOn(Name);

    /// <summary>Switches a bug on in this thread, until the result is disposed of.</summary>
    /// <param name="name">The name of its patch.</param>
    /// <exception cref="InvalidOperationException">This build has no such bug.</exception>
    public static IDisposable SwitchOn(string name) => (MutantSwitch.Find()
        ?? throw new InvalidOperationException($"{name} needs the build with deliberate bugs.")).SwitchOn(name);
}
