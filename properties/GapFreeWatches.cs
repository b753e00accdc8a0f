using FsCheck;
using FsCheck.Fluent;
using Vigil.Properties.Sequential;
using Vigil.Properties.Support;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties;

/// <summary>
/// A watch delivers every change to its keys exactly once, in revision order, and never splits a revision. This holds
/// however often its connection breaks, its server restarts, or its consumer falls behind.
/// </summary>
public sealed class GapFreeWatches : OnEverySystem
{
    private static Gen<ScriptStep> Write =>
        Gen.Frequency((7, Steps.Put), (2, Steps.PutSeveral), (1, Steps.DeleteRange));

    private static Gen<ScriptStep> WriteOrCompact => Gen.Frequency((11, Write), (1, Steps.Compact));

    private static Gen<ScriptStep> WriteOrWatch => Gen.Frequency((9, Write), (1, Steps.SlowWatch));

    private static Gen<FaultStep> Break =>
        Gen.Frequency((2, Faults.Disconnect), (2, Faults.Restart), (1, Faults.SilentRestart));

    /// <summary>Two clients watch and write. Their watches resume again and again while the writes continue.</summary>
    private static Gen<Case> Reconnects =>
        from clients in Steps.Watch.FollowedBy(WriteOrCompact.GrowingList(4, 9)).ListOf(2)
        from faults in Break.Briefly().GrowingList(2, 5)
        from world in Worlds.WithSmallBuffers
        select new Case(clients, faults, world with { ThinksMs = 100 });

    /// <summary>Slow readers and long faults make watches catch up from history.</summary>
    private static Gen<Case> SlowReaders =>
        from watcher in Steps.SlowWatch.FollowedBy(WriteOrWatch.GrowingList(1, 8))
        from writer in WriteOrWatch.GrowingList(3, 13)
        from faults in Gen.Frequency((3, Break), (1, Faults.Partition)).GrowingList(1, 4)
        from world in Worlds.WithSmallBuffers
        select new Case([watcher, writer], faults, world);

    private protected override Gen<Case> Cases => Gen.Frequency((3, Reconnects), (2, SlowReaders));

    private protected override StepWeights SequentialSteps => new(Requests: 1, Watches: 4, Compactions: 1);

    [SeededProperty(MaxTest = 800)]
    public Property Under_Coyote() => Prop.ForAll(
        Cases.WithVariations().WithShrinking(),
        test => Holds(test.Simulate(Schedulers.Coyote, schedules: 2)));

    private protected override Property Holds(Executions executions) => executions
        .Check(new GapFreeGuarantee())
        .CheckAgainstModel()
        .Require("a watch resumed", history => history.HasResumedWatch, percent: 50, inClusters: 0)
        .Require("a watch spanned an election", history => history.HasWatchAcrossTerms, inClusters: 60)
        .Require("a watch changed its member", history => history.HasWatchAcrossMembers, inClusters: 70);

    /// <summary>A consumer gets every event of the store's present history, or is told to start again.</summary>
    [Fact]
    public void Across_restores_replaced_directories_and_crash_loops() =>
        SuiteCatalog.Histories.Check(150, "Gaps").MustReach(HistoryTest.StartedAgain, perExecution: 0.15);

    [SeededProperty(MaxTest = 24)]
    public Property With_large_histories_and_special_keys() => Prop.ForAll(
        Combinators.Drawn(random => new Case(EdgeCaseWorkloads.Draw(random, mayBeLarge: true))).WithShrinking(),
        test => test.Simulate([Strategy.Random]).CheckAgainstModel());

    [SeededProperty(MaxTest = 40)]
    public Property With_many_streams() => SequentialProperties.WithManyStreams();
}
