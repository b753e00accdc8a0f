using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Faults;

/// <summary>Stalls, faults and requests begin when some work takes its n-th step.</summary>
public sealed class PointTests
{
    private static readonly Point InSnapshot = new(Lane.KindOf("node.snapshot"), 1);

    [Fact]
    public void A_task_stalls_while_its_member_answers()
    {
        var history = Run(new FaultStep(FaultKind.Stall, 0, 0, 2_000));
        var (begin, end) = (history.Faults[0], history.Faults[1]);
        Assert.StartsWith("node.snapshot of member-1 stalls for 2000 ms", begin.Text, StringComparison.Ordinal);
        Assert.Contains(history.Operations, one => one is { Outcome.Response: PutResponse }
            && one.Invoked > begin.Seq && one.Returned < end.Seq);
    }

    [Fact]
    public void A_request_arrives_while_the_work_is_held()
    {
        var history = Run(
            new FaultStep(FaultKind.Stall, 0, 0, 100),
            new FaultStep(FaultKind.Request, 0, 0, 0) { Request = new CompactStep(0) });
        var compaction = Assert.Single(history.Operations, static one => one.Request is CompactRequest);
        Assert.InRange(compaction.Invoked, history.Faults[0].Seq, history.Faults[1].Seq);
    }

    [Fact]
    public void A_fault_strikes_the_member_that_has_reached_the_point()
    {
        var history = Run(new FaultStep(FaultKind.Restart, 0, 0, 500) { Member = FaultStep.AtPoint });
        Assert.Contains("member-1", history.Faults[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Nothing_happens_at_a_point_that_is_never_reached() => Assert.Empty(
        Run(new FaultStep(FaultKind.Stall, 0, 0, 100) { At = InSnapshot with { Step = 4_000 } }).Faults);

    private static ExecutionHistory Run(params FaultStep[] faults)
    {
        var world = new WorldOptions { Keys = 1, Members = 1, ThinksMs = 300, Tuning = Tuning.SnapshotCount };
        var script = new ClientScript([new SleepStep(5_000), .. Enumerable.Repeat(new PutStep(0, false), 40)]);
        var report = Execution.Run(
            new Workload(world, [script], [.. faults.Select(static one => one with { At = one.At ?? InSnapshot })]),
            new ChoiceStream(new RandomWalk(1)),
            default);
        Assert.Empty(report.Violations);
        return report.History;
    }
}
