using FsCheck;
using FsCheck.Fluent;
using Vigil.Properties.Support;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Harness.Workloads.Faults;
using Vigil.Sim.Strategies;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties;

/// <summary>However often its connection breaks, a watch delivers every revision once, whole and in order.</summary>
public sealed class GapFreeWatches
{
    private const int Keys = 3;

    private static readonly Gen<int> Key = Gen.Choose(0, Keys - 1);

    /// <summary>A watch of all keys or of one, from now or from a past revision, with a fast or slow reader.</summary>
    private static readonly Gen<ScriptStep> Watch =
        from count in Gen.Elements(Keys, Keys, Keys, 1)
        from back in Gen.Choose(0, 3)
        from pace in Gen.Elements(0, 0, 3, 20)
        from asksForProgress in Gen.Elements(0, 0, 1)
        select (ScriptStep)new WatchStep(0, count, back) { Pace = pace, AsksEvery = asksForProgress };

    private static readonly Gen<ScriptStep> Step = Gen.Frequency(
        (6, Key.Select(ScriptStep (key) => new PutStep(key, PrevKv: false))),
        (1, Key.Select(ScriptStep (key) => new DeleteStep(key, Keys - key, PrevKv: false))),
        (2, Gen.SubListOf(0, 1, 2).Select(ScriptStep (keys) => new TxnStep(0, TxnCondition.None, keys, [], false))),
        (1, Watch));

    private static readonly Gen<FaultStep> Fault =
        from kind in Gen.Elements(FaultKind.Reset, FaultKind.Restart, FaultKind.SilentRestart, FaultKind.Partition)
        from client in Gen.Choose(0, 1)
        from afterSteps in Gen.Choose(0, 40)
        from lastsMs in Gen.Elements(5, 500, 40_000)
        select new FaultStep(kind, client, afterSteps, lastsMs);

    /// <summary>Small buffers and windows make a watch fall behind, so that it must catch up from history.</summary>
    private static readonly Gen<WorldOptions> World =
        from size in Gen.Elements(1, 2, 1024)
        from window in Gen.Elements(1, 65_535)
        select new WorldOptions { Keys = Keys, BufferEventsMax = size, BatchEventsMax = size, WindowBytes = window };

    private static Gen<Case> Cases(Gen<Strategy> strategies, int schedules) =>
        from world in World
        from watch in Watch
        from first in Step.Between(1, 6)
        from second in Step.Between(3, 10)
        from faults in Fault.Between(1, 3)
        from strategy in strategies
        from seed in Case.Seeds
        select new Case(new Workload(world, [new([watch, .. first]), new(second)], faults), strategy, seed, schedules);

    [SeededProperty(MaxTest = 210)]
    public static Property Under_Coyote() => Holds(Cases(Case.Coyote, schedules: 5));

    [SeededProperty(MaxTest = 210)]
    public static Property Under_Vigils_scheduler() => Holds(Cases(Case.Vigil, schedules: 15));

    [Fact]
    public Task Catches_a_client_that_resumes_from_now() =>
        DeliberateBug.MustBeCaughtAsync("ResumeFromNow", Under_Coyote, nameof(CheckGapFree), maxSteps: 6);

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
    public Task Catches_a_failover_that_leaves_a_gap() =>
        DeliberateBug.MustBeCaughtAsync("ResumeFromNow", On_three_members, nameof(CheckGapFree), maxSteps: 12);

    [SeededProperty(MaxTest = 100)]
    public static Property Embedded_in_memory() => Holds(Cases(EmbeddedCases.Strategies, schedules: 5).InMemory());

    [SeededProperty(MaxTest = 100)]
    public static Property Embedded_on_disk() => Holds(Cases(EmbeddedCases.Strategies, schedules: 5).OnDisk());

    [Fact]
    public Task Catches_an_embedded_watch_that_starts_late() => DeliberateBug.MustBeCaughtAsync(
        "StartAtEnumeration", Embedded_in_memory, nameof(CheckGapFree), maxSteps: 6);

    private static Property Holds(Gen<Case> cases) => Prop.ForAll(Arb.From(cases, Case.Shrink), test =>
    {
        var executions = test.Run();
        return executions.Pass(CheckGapFree).Classify(
            executions.Reached(CoveragePoint.EventsAfterResume),
            "a watch reconnected and went on",
            atLeastPercent: 50);
    });

    private static Property HoldsOnThreeMembers(Gen<Strategy> strategies, int schedules)
    {
        var cases = Cases(strategies, schedules).OnThreeMembers();
        return Prop.ForAll(Arb.From(cases, Case.Shrink), test =>
        {
            var executions = test.Run();
            var spannedElection = executions.Any(ThreeMembers.WatchSpannedElection);
            var changedMember = executions.Any(ThreeMembers.WatchChangedMember);
            return executions.Pass(CheckGapFree)
                .Classify(spannedElection, "a watch continued after a leader change", atLeastPercent: 60)
                .Classify(changedMember, "a watch resumed on another member", atLeastPercent: 70);
        });
    }

    /// <summary>
    /// Every revision changes a key, so a watch of all keys must deliver each, from its start to the store's last. The
    /// oracle judges narrower watches, and the events themselves.
    /// </summary>
    private static IEnumerable<string> CheckGapFree(ExecutionHistory history)
    {
        foreach (var watch in history.Watches.Where(watch => !watch.Request.Range.RangeEnd.IsEmpty))
        {
            // Revision 1 is the empty store.
            var next = watch.Request.StartRevision > 0
                ? Math.Max(2, watch.Request.StartRevision)
                : watch.Items.OfType<WatchCreated>().FirstOrDefault()?.HeaderRevision + 1;
            foreach (var response in watch.Items.OfType<WatchEvents>())
            {
                foreach (var revision in response.Events.Select(change => change.Revision).Distinct())
                {
                    if (revision != next)
                    {
                        var problem = revision > next ? "has a gap" : "repeats itself";
                        yield return $"{watch} {problem}: it delivered revision {revision} instead of {next}.";
                    }

                    next = revision + 1;
                }
            }

            if (next <= history.FinalRevision)
            {
                yield return $"{watch} has a gap: it never delivered revision {next}.";
            }
        }
    }
}
