using FsCheck;
using Vigil.Properties.Support;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Strategies;
using Vigil.Tests.Support;

namespace Vigil.Properties;

/// <summary>The laws of the whole system under Vigil's own scheduler and choices.</summary>
public sealed class WatchProperties
{
    private const int Cases = 150;
    private const int Schedules = 12;

    /// <summary>Strict serializability of the key-value store.</summary>
    [SeededProperty(MaxTest = Cases, Arbitrary = [typeof(Workloads)])]
    public Property Revisions_are_linearizable(Workload workload) =>
        LawAsserts.CheckAllLaws(workload, Strategy.Random, Schedules, Law.LinearizableRevisions);

    /// <summary>Reliable, Unique, Ordered, Resumable.</summary>
    [SeededProperty(MaxTest = Cases, Arbitrary = [typeof(Reconnects)])]
    public Property A_watch_that_reconnects_has_no_gap_or_duplicate(Workload workload) =>
        LawAsserts.CheckAllLaws(
            workload, Strategy.Random, Schedules, Law.Reliable, Law.Unique, Law.Ordered, Law.Resumable,
            Law.Convergence);

    /// <summary>The compaction law.</summary>
    [SeededProperty(MaxTest = Cases, Arbitrary = [typeof(Compactions)])]
    public Property Exactly_the_watches_from_a_compacted_revision_get_the_compaction_error(Workload workload) =>
        LawAsserts.CheckAllLaws(workload, Strategy.Random, Schedules, Law.CompactionError);

    /// <summary>Atomic.</summary>
    [SeededProperty(MaxTest = Cases, Arbitrary = [typeof(Transactions)])]
    public Property The_events_of_a_transaction_arrive_together(Workload workload) =>
        LawAsserts.CheckAllLaws(workload, Strategy.Random, Schedules, Law.Atomic);
}
