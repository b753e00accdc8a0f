using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Tests.Mutants;

/// <summary>The report of a gap in a watch names the missing revision, and shows the watcher that skipped it.</summary>
[Trait("Category", "Slow")]
public sealed class WatchGapTests(ITestOutputHelper output)
{
    private const string Cause = "watcher #1 unsynced → synced, next revision 4";

    private static readonly ActiveMutant Bug = new("SkipAfterSync");

    public static IEnumerable<object[]> Deployments => new TheoryData<int, Embedding>
    {
        { 0, Embedding.None },
        { 3, Embedding.None },
        { 0, Embedding.InMemory },
        { 0, Embedding.Durable },
    };

    [Theory]
    [MemberData(nameof(Deployments))]
    internal void A_gap_at_the_end_marks_only_the_missed_write(int members, Embedding embedding)
    {
        var report = Run(CatchUpThenWrite(members, embedding, writes: 1), Bug, new MessageLog());

        var violation = report.Violations[0];
        Assert.Equal(Law.Convergence, violation.Law);
        Assert.Contains("has a gap at revision 3:", violation.Message);
        Assert.DoesNotContain("fault", violation.Message + violation.Law.Guarantee);
        var lines = HistoryTrace.Lines(report);
        Assert.Equal([MissedWrite(report)], MarkedLines(report));
        Assert.Contains(lines, line => line.What == "watcher #1 starts unsynced, next revision 2");
        Assert.Contains(lines, line => line.What == Cause);
        Assert.InRange(lines.Count, 1, 20);
    }

    [Theory]
    [MemberData(nameof(Deployments))]
    internal void A_gap_between_events_also_marks_the_delivery_that_skipped_it(int members, Embedding embedding)
    {
        var report = Run(CatchUpThenWrite(members, embedding, writes: 2), Bug, new MessageLog());

        Assert.Equal(Law.Reliable, report.Violations[0].Law);
        Assert.Contains("has a gap at revision 3:", report.Violations[0].Message);
        Assert.Equal([MissedWrite(report), report.Violations[0].Seq!.Value], MarkedLines(report));
    }

    [Theory]
    [MemberData(nameof(Deployments))]
    internal void The_page_shows_the_state_change_and_blames_no_write(int members, Embedding embedding)
    {
        var workload = CatchUpThenWrite(members, embedding, writes: 1);
        var setup = new Setup(SuiteCatalog.For(workload)) { Workload = workload, Mutant = Bug };
        var page = Explained.Of(Schedule.Of(setup.Run(new RandomWalk(1)), seed: 1, "Random")).Data;

        var missed = Assert.Single(page.Moments, moment => moment is { Kind: MomentKind.Write, IsBroken: true });
        Assert.Equal(3, missed.Revision);
        Assert.Contains(page.Moments.Take(missed.Id), moment => moment.Text == Cause);
        Assert.Equal("Convergence fails at the end of the execution", page.Moments[page.Target].Text);
    }

    [Theory]
    [MemberData(nameof(Deployments))]
    internal void States_appear_only_with_a_log_and_a_violation_and_keep_the_hash(int members, Embedding embedding)
    {
        var workload = CatchUpThenWrite(members, embedding, writes: 1);
        var unlogged = Run(workload, Bug, log: null);
        var correct = Run(workload, mutant: default, new MessageLog());

        Assert.Equal(unlogged.Hash, Run(workload, Bug, new MessageLog()).Hash);
        Assert.True(correct.Holds);
        Assert.DoesNotContain(HistoryTrace.Write(unlogged), line => line.Contains("watcher #"));
        Assert.DoesNotContain(HistoryTrace.Write(correct), line => line.Contains("watcher #"));
    }

    /// <summary>Writes revision 2, lets a watch read it from history, and then writes further revisions.</summary>
    private static Workload CatchUpThenWrite(int members, Embedding embedding, int writes)
    {
        var put = new PutStep(Key: 0, PrevKv: false);
        var awaitElection = new SleepStep(Ms: 10_000);
        var watch = new WatchStep(Key: 0, Count: 1, Back: 1);
        var script = new ClientScript([awaitElection, put, watch, .. Enumerable.Repeat(put, writes)]);
        var world = new WorldOptions { Members = members, Embedding = embedding, ThinksMs = 100 };
        return new Workload(world, [script], Faults: []);
    }

    private static long MissedWrite(ExecutionReport report) =>
        report.History.Operations[report.Order!.Writer(3)].Invoked;

    private static IEnumerable<long> MarkedLines(ExecutionReport report) =>
        HistoryTrace.Lines(report).Where(line => line.IsMarked).Select(line => line.Seq);

    private ExecutionReport Run(Workload workload, ActiveMutant mutant, MessageLog? log)
    {
        var report = Execution.Run(workload, new ChoiceStream(new RandomWalk(1)), mutant, log);
        output.WriteLine(string.Join('\n', HistoryTrace.Write(report)));
        output.WriteLine(string.Join('\n', report.Violations));
        return report;
    }
}
