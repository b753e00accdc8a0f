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

/// <summary>Revisions put all writes into one order, which respects real time and which every read shows.</summary>
public sealed class LinearizableRevisions
{
    private const int Keys = 3;

    private static readonly Gen<int> Key = Gen.Choose(0, Keys - 1);

    /// <summary>Among them a compare-and-swap, which only one of two concurrent clients may win.</summary>
    private static readonly Gen<ScriptStep> Txn =
        from key in Key
        from condition in Gen.Elements(Enum.GetValues<TxnCondition>())
        from puts in Gen.SubListOf(0, 1, 2)
        from deletes in Gen.SubListOf(0, 1, 2)
        select (ScriptStep)new TxnStep(key, condition, puts, deletes, Reads: true);

    private static readonly Gen<ScriptStep> Step = Gen.Frequency(
        (4, Key.Select(ScriptStep (key) => new PutStep(key, PrevKv: true))),
        (3, Gen.Elements(0, 0, 0, 2).Select(ScriptStep (back) => new GetStep(0, Keys, back, Limit: 0))),
        (1, Key.Select(ScriptStep (key) => new DeleteStep(key, Keys - key, PrevKv: true))),
        (2, Txn),
        (1, Gen.Constant<ScriptStep>(new WatchStep(0, Keys, Back: 0))));

    /// <summary>A call whose answer is lost may have taken effect or not, and both must be explained.</summary>
    private static readonly Gen<FaultStep> Fault =
        from kind in Gen.Elements(FaultKind.Reset, FaultKind.Restart, FaultKind.BlockResponses, FaultKind.Pause)
        from client in Gen.Choose(0, 1)
        from afterSteps in Gen.Choose(0, 40)
        from lastsMs in Gen.Elements(5, 500, 40_000)
        select new FaultStep(kind, client, afterSteps, lastsMs);

    private static Gen<Case> Cases(Gen<Strategy> strategies, int schedules) =>
        from latencies in Gen.Elements(1, 1, 4)
        from clients in Step.Between(2, 7).Select(steps => new ClientScript(steps)).Between(2, 3)
        from faults in Fault.Between(0, 3)
        from strategy in strategies
        from seed in Case.Seeds
        select new Case(
            new Workload(new() { Keys = Keys, Latencies = latencies }, clients, faults), strategy, seed, schedules);

    [SeededProperty(MaxTest = 210)]
    public static Property Under_Coyote() => Holds(Cases(Case.Coyote, schedules: 5));

    [SeededProperty(MaxTest = 210)]
    public static Property Under_Vigils_scheduler() => Holds(Cases(Case.Vigil, schedules: 15));

    [Fact]
    public Task Catches_a_read_of_the_revision_before() =>
        DeliberateBug.MustBeCaughtAsync("StaleRange", Under_Coyote, nameof(CheckLinearizable), maxSteps: 3);

    [SeededProperty(MaxTest = 100)]
    public static Property Embedded_in_memory() => Holds(Cases(EmbeddedCases.Strategies, schedules: 5).InMemory());

    [SeededProperty(MaxTest = 100)]
    public static Property Embedded_on_disk() => Holds(Cases(EmbeddedCases.Strategies, schedules: 5).OnDisk());

    [Fact]
    public Task Catches_a_write_that_bypasses_the_WAL() => DeliberateBug.MustBeCaughtAsync(
        "BypassWal", Embedded_on_disk, nameof(CheckLinearizable), maxSteps: 6);

    private static Property Holds(Gen<Case> cases) => Prop.ForAll(Arb.From(cases, Case.Shrink), test =>
    {
        var executions = test.Run();
        return executions.Pass(CheckLinearizable)
            .Classify(executions.Any(PutsOverlap), "puts overlapped", atLeastPercent: 50)
            .Classify(executions.Reached(CoveragePoint.UnknownOutcome), "an answer was lost", atLeastPercent: 25);
    });

    /// <summary>
    /// Compares the answered calls in pairs. The oracle goes further: it looks for one order of all calls, answered or
    /// not, in which the reference model gives the same answers.
    /// </summary>
    private static IEnumerable<string> CheckLinearizable(ExecutionHistory history)
    {
        var calls = history.Operations.Where(call => call.Outcome.IsOk).ToList();
        foreach (var (a, b) in from a in calls from b in calls where a != b select (a, b))
        {
            var (first, second) = (RevisionOf(a), RevisionOf(b));
            if (a.Returned < b.Invoked && (second < first || (second == first && b.Request is PutRequest)))
            {
                yield return $"{b} began after {a} had ended, but is not ordered after it.";
            }

            if (a.Request is PutRequest && b.Request is PutRequest && first == second)
            {
                yield return $"{a} and {b} share a revision.";
            }

            // A read at the revision of a put shows that put.
            if (a.Request is PutRequest put && b is { Request: RangeRequest get, Outcome.Response: RangeResponse read }
                && first == (get.Revision > 0 ? get.Revision : second) && get.Range.Contains(put.Key)
                && !read.Kvs.Any(kv => kv.Key == put.Key && kv.Value == put.Value))
            {
                yield return $"{b} does not show {a}.";
            }
        }
    }

    private static bool PutsOverlap(ExecutionHistory history)
    {
        var puts = history.Operations.Where(call => call is { Request: PutRequest, Outcome.IsOk: true }).ToList();
        return puts.Zip(puts.Skip(1)).Any(pair => pair.Second.Invoked < pair.First.Returned);
    }

    private static long? RevisionOf(Operation call) => call.Outcome.Response?.Revision;
}
