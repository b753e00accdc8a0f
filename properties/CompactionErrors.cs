using FsCheck;
using FsCheck.Fluent;
using Vigil.Properties.Sequential;
using Vigil.Properties.Support;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties;

/// <summary>
/// A watch or a read gets the compaction error exactly when it needs a revision that was compacted. It never skips the
/// missing history silently, and it never gets the error while that history still exists.
/// </summary>
public sealed class CompactionErrors : OnEverySystem
{
    private static Gen<ScriptStep> Step => Gen.Frequency(
        (6, Steps.Put), (1, Steps.Delete), (3, Steps.Compact),
        (2, Steps.GetEarlier), (3, Steps.WatchEarlier), (1, Steps.WatchFromNow));

    /// <summary>Watches and reads start near the compacted revision, and compactions overtake slow watches.</summary>
    private protected override Gen<Case> Cases =>
        from clients in Step.GrowingList(5, 15).ListOf(2)
        from faults in Gen.OneOf(Faults.Disconnect, Faults.Partition).GrowingList(0, 3)
        from world in Worlds.WithSmallBuffers
        select new Case(clients, faults, world);

    private protected override StepWeights SequentialSteps => new(Requests: 2, Watches: 2, Compactions: 5);

    [SeededProperty(MaxTest = 800)]
    public Property Under_Coyote() => Prop.ForAll(
        Cases.WithVariations().WithShrinking(),
        test => Holds(test.Simulate(Schedulers.Coyote, schedules: 2)));

    private protected override Property Holds(Executions executions) => executions
        .Check(new CompactionGuarantee())
        .CheckAgainstModel()
        .Require("a watch was compacted", history => history.HasCompactedWatch, percent: 40, inClusters: 30)
        .Require("a read was compacted", history => history.HasCompactedRead, percent: 20, inClusters: 10)
        .Require("a watch spanned an election", history => history.HasWatchAcrossTerms, inClusters: 45)
        .Require("a watch changed its member", history => history.HasWatchAcrossMembers, inClusters: 40);

    /// <summary>A watch or a read is rejected only if its revision was lost or compacted.</summary>
    [Fact]
    public void Across_restores_replaced_directories_and_crash_loops() =>
        SuiteCatalog.Histories.Check(150, "Compactions").MustReach(HistoryTest.Continued, perExecution: 0.05);
}
