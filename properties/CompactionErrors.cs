using FsCheck;
using FsCheck.Fluent;
using Vigil.Model;
using Vigil.Properties.Support;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Harness.Workloads.Faults;
using Vigil.Sim.Strategies;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties;

/// <summary>A watch or a read gets the compaction error exactly when it needs a revision that was compacted.</summary>
public sealed class CompactionErrors
{
    private const int Keys = 2;

    private static readonly Gen<int> Key = Gen.Choose(0, Keys - 1);

    /// <summary>A revision, counted back from the newest that the client knows.</summary>
    private static readonly Gen<int> Back = Gen.Choose(0, 4);

    /// <summary>It starts in the past or exactly at the compacted revision, and a slow one is overtaken.</summary>
    private static readonly Gen<ScriptStep> Watch =
        from back in Back
        from atCompacted in Gen.Elements(false, false, true)
        from restMs in Gen.Elements(0, 0, 1000)
        select (ScriptStep)new WatchStep(0, Keys, back) { FromCompacted = atCompacted, RestMs = restMs };

    private static readonly Gen<ScriptStep> Step = Gen.Frequency(
        (6, Key.Select(ScriptStep (key) => new PutStep(key, PrevKv: false))),
        (1, Key.Select(ScriptStep (key) => new DeleteStep(key, 1, PrevKv: false))),
        (3, Gen.Elements(0, 0, 1, 2).Select(ScriptStep (back) => new CompactStep(back))),
        (2, Back.Select(ScriptStep (back) => new GetStep(0, Keys, back, Limit: 0))),
        (3, Watch));

    /// <summary>History may be compacted while a watch is disconnected.</summary>
    private static readonly Gen<FaultStep> Fault =
        from kind in Gen.Elements(FaultKind.Reset, FaultKind.Partition)
        from client in Gen.Choose(0, 1)
        from afterSteps in Gen.Choose(0, 60)
        select new FaultStep(kind, client, afterSteps, LastsMs: 500);

    /// <summary>With small buffers and windows, a slow watch reads from history.</summary>
    private static readonly Gen<WorldOptions> World =
        from size in Gen.Elements(1, 1024)
        from window in Gen.Elements(1, 65_535)
        select new WorldOptions { Keys = Keys, BufferEventsMax = size, SyncRevisionsMax = size, WindowBytes = window };

    private static Gen<Case> Cases(Gen<Strategy> strategies, int schedules) =>
        from world in World
        from clients in Step.Between(5, 12).Select(steps => new ClientScript(steps)).ListOf(2)
        from faults in Fault.Between(0, 2)
        from strategy in strategies
        from seed in Case.Seeds
        select new Case(new Workload(world, clients, faults), strategy, seed, schedules);

    [SeededProperty(MaxTest = 210)]
    public static Property Under_Coyote() => Holds(Cases(Case.Coyote, schedules: 5));

    [SeededProperty(MaxTest = 210)]
    public static Property Under_Vigils_scheduler() => Holds(Cases(Case.Vigil, schedules: 15));

    [Fact]
    public Task Catches_a_watch_that_skips_compacted_history() =>
        DeliberateBug.MustBeCaughtAsync("SkipCompacted", Under_Coyote, nameof(CheckCompactionErrors), maxSteps: 6);

    [SeededProperty(MaxTest = 80)]
    public static Property On_three_members() => HoldsOnThreeMembers(Case.Vigil, schedules: 1);

    [SeededProperty(MaxTest = 80)]
    [Trait("Category", "Long")]
    public static Property On_three_members_under_Coyote() => HoldsOnThreeMembers(Case.Coyote, schedules: 1);

    [SeededProperty(MaxTest = 400)]
    [Trait("Category", "Long")]
    public static Property On_three_members_in_a_long_search() => HoldsOnThreeMembers(Case.Vigil, schedules: 5);

    [Fact]
    [Trait("Category", "Long")]
    public Task Catches_a_member_that_skips_compacted_history() =>
        DeliberateBug.MustBeCaughtAsync("SkipCompacted", On_three_members, nameof(CheckOnCluster), maxSteps: 12);

    [SeededProperty(MaxTest = 100)]
    public static Property Embedded_in_memory() => Holds(Cases(EmbeddedCases.Strategies, schedules: 5).InMemory());

    [SeededProperty(MaxTest = 100)]
    public static Property Embedded_on_disk() => Holds(Cases(EmbeddedCases.Strategies, schedules: 5).OnDisk());

    [Fact]
    public Task Catches_an_embedded_watch_that_skips_compacted_history() => DeliberateBug.MustBeCaughtAsync(
        "SkipCompacted", Embedded_in_memory, nameof(CheckCompactionErrors), maxSteps: 6);

    private static Property Holds(Gen<Case> cases) => Prop.ForAll(Arb.From(cases, Case.Shrink), test =>
    {
        var executions = test.Run();
        return executions.Pass(CheckCompactionErrors)
            .Classify(executions.Reached(CoveragePoint.WatchCompacted), "a watch was compacted", atLeastPercent: 40)
            .Classify(executions.Reached(CoveragePoint.CompactedRead), "a read was compacted", atLeastPercent: 20);
    });

    private static Property HoldsOnThreeMembers(Gen<Strategy> strategies, int schedules)
    {
        var cases = Cases(strategies, schedules).OnThreeMembers();
        return Prop.ForAll(Arb.From(cases, Case.Shrink), test =>
        {
            var executions = test.Run();
            var spannedElection = executions.Any(ThreeMembers.WatchSpannedElection);
            var changedMember = executions.Any(ThreeMembers.WatchChangedMember);
            return executions.Pass(CheckOnCluster)
                .Classify(executions.Reached(CoveragePoint.WatchCompacted), "a watch was compacted", atLeastPercent: 30)
                .Classify(executions.Reached(CoveragePoint.CompactedRead), "a read was compacted", atLeastPercent: 10)
                .Classify(spannedElection, "a watch continued after a leader change", atLeastPercent: 45)
                .Classify(changedMember, "a watch resumed on another member", atLeastPercent: 40);
        });
    }

    private static IEnumerable<string> CheckCompactionErrors(ExecutionHistory history) =>
        Check(history, isAppliedFor: static (_, _) => true);

    /// <summary>
    /// Watches are not linearizable: a member that lags may still have the history, and the oracle then checks that it
    /// delivers all of it. A member has certainly applied a compaction once it reports a later revision,
    /// which says nothing about the next member if the watch reconnects.
    /// </summary>
    private static IEnumerable<string> CheckOnCluster(ExecutionHistory history) =>
        Check(history, isAppliedFor: static (watch, compaction) =>
            watch.Items.OfType<WatchCreated>().FirstOrDefault() is { } created
            && created.HeaderRevision > compaction.Outcome.Response?.Revision
            && !watch.Items.OfType<WatchReconnected>().Any(resumed => resumed.Seq > created.Seq));

    /// <summary>
    /// A compaction at a revision removes those below it. It has surely done so once it is acknowledged, and may have
    /// from the moment of its request.
    /// </summary>
    /// <param name="history">The history to check.</param>
    /// <param name="isAppliedFor">Whether a watch's server has applied a compaction that was acknowledged.</param>
    private static IEnumerable<string> Check(ExecutionHistory history, Func<WatchRecord, Operation, bool> isAppliedFor)
    {
        foreach (var watch in history.Watches)
        {
            var start = watch.Request.StartRevision;
            var delivered = watch.Items.OfType<WatchEvents>().LastOrDefault()?.Events[^1].Revision;
            var error = watch.Items.OfType<WatchCompacted>().FirstOrDefault();
            var isCompacted = Acknowledged(start, before: watch.Invoked).Any(call => isAppliedFor(watch, call));
            if (start > 0 && isCompacted && (error is null || delivered is not null))
            {
                yield return $"{watch} began at a compacted revision, but did not get the error at once.";
            }

            if (error is not null && !Compactions().Any(one => one.Revision == error.CompactRevision
                && one.Revision > (delivered + 1 ?? start) && one.Call.Invoked < error.Seq))
            {
                yield return $"{watch} was told of a compaction at {error.CompactRevision}, but none concerns it.";
            }
        }

        foreach (var call in history.Operations)
        {
            if (call.Request is RangeRequest { Revision: > 0 and var revision } && (call.Outcome.IsOk
                ? Acknowledged(revision, before: call.Invoked).Any()
                : call.Outcome.Error == ModelError.Compacted && !MayBeCompacted(revision, before: call.Returned)))
            {
                yield return $"{call} contradicts the compactions before it.";
            }
        }

        IEnumerable<Operation> Acknowledged(long revision, long before) =>
            from one in Compactions()
            where one.Revision > revision && one.Call.Outcome.IsOk && one.Call.Returned < before
            select one.Call;

        bool MayBeCompacted(long revision, long before) =>
            Compactions().Any(one => one.Revision > revision && one.Call.Invoked < before);

        IEnumerable<(Operation Call, long Revision)> Compactions() =>
            from call in history.Operations
            where call is { Request: CompactRequest, Outcome.Error: null }
            select (call, ((CompactRequest)call.Request).Revision);
    }
}
