using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Faults;

/// <summary>Only allowed faults are generated, and each kind of fault has its documented effect.</summary>
public sealed class FaultOptionsTests
{
    /// <summary>These belong to points (<see cref="PointTests"/>), and no option names them.</summary>
    private static readonly IReadOnlyList<FaultKind> OfPoints = FaultKinds.In(FaultScope.InjectionPoint);

    public static IEnumerable<object[]> Kinds =>
        Enum.GetValues<FaultKind>().Except(OfPoints).Select(static kind => new object[] { kind });

    [Theory]
    [MemberData(nameof(Kinds))]
    internal void Only_the_kinds_that_are_allowed_are_drawn(FaultKind kind)
    {
        var scope = new WorkloadProfile { Faults = new FaultOptions { Kinds = [kind], MaxDrift = 0 } };
        var drawn = 0;
        for (var seed = 0UL; seed < 50; seed++)
        {
            var workload = scope.Draw(new ChoiceStream(new RandomWalk(seed)));
            Assert.All(workload.Faults, fault => Assert.Contains(fault.Kind, OfPoints.Append(kind)));
            Assert.Equal((0, 0), (workload.World.ServerDrift, workload.World.ClientDrift));
            drawn += workload.Faults.Count(fault => fault.Kind == kind);
        }

        Assert.True(drawn > 10);
    }

    /// <summary>A fault that makes choices of its own must not cost a failure its schedule.</summary>
    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    internal void An_execution_with_any_kind_of_fault_replays_from_its_schedule(FaultKind kind)
    {
        var scope = WorkloadProfile.OfCluster(3) with { Faults = FaultOptions.Cluster with { Kinds = [kind] } };
        for (var seed = 0UL; seed < 2; seed++)
        {
            var choices = new ChoiceStream(new RandomWalk(seed));
            var report = Execution.Run(scope.Draw(choices), choices, mutants: default);
            var replayed = Execution.Run(
                report.Workload, new ChoiceStream(new ReplayChooser(report.ScheduleChoices, isStrict: true)), default);
            Assert.Equal(report.Steps, replayed.Steps);
        }
    }

    [Fact]
    public void Different_executions_enable_different_kinds_of_faults()
    {
        var sets = new HashSet<string>();
        for (var seed = 0UL; seed < 200; seed++)
        {
            var workload = new WorkloadProfile { Faults = new FaultOptions { StepsMax = 12 } }
                .Draw(new ChoiceStream(new RandomWalk(seed)));
            sets.Add(string.Join(' ', workload.Faults.Select(fault => fault.Kind).Distinct().Order()));
        }

        Assert.True(sets.Count > 100, $"Only {sets.Count} sets of kinds in 200 draws.");
    }

    [Fact]
    public void FaultOptions_None_generates_no_faults()
    {
        for (var seed = 0UL; seed < 50; seed++)
        {
            var workload = new WorkloadProfile { Faults = FaultOptions.None }
                .Draw(new ChoiceStream(new RandomWalk(seed)));
            Assert.Empty(workload.Faults);
        }
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Category", "Slow")]
    internal void The_system_survives_a_long_fault_of_each_kind(FaultKind kind)
    {
        int[] victims = kind is FaultKind.Pause or FaultKind.SlowProcess or FaultKind.ClockJump
            ? [FaultStep.Server, 0] : [0];
        // Without a pause between requests, all would be refused before there is a leader.
        var world = kind.Scope() == FaultScope.Server
            ? new WorldOptions { Keys = 1 }
            : new WorldOptions { Keys = 1, Members = 3, RestsMs = 1500, ThinksMs = 300 };

        // Only a member that has run can be stopped, or lose anything.
        var waitsMs = kind is FaultKind.Stop or FaultKind.LostDirectory ? 6000 : 0;
        world = waitsMs > 0 ? world with { ThinksMs = 3000 } : world;
        foreach (var victim in victims)
        {
            var script =
                new ClientScript([new WatchStep(0, 1, 0), .. Enumerable.Repeat(new PutStep(0, PrevKv: true), 8)]);
            FaultStep[] faults =
            [
                new FaultStep(kind, victim, 10, 30_000) { Overlaps = true, WaitsMs = waitsMs },
                new FaultStep(kind, 0, 3, 30_000),
            ];
            var report = Execution.Run(
                new Workload(world, [script, script], faults),
                new ChoiceStream(new RandomWalk(3)),
                default);
            Assert.True(report.Holds, report.Holds ? "" : report.Violations[0].ToString());
            Assert.NotEmpty(report.History.Faults);
            var lasting = report.History.Faults.Where(fault => fault.Effect == FaultEffect.Lasts).ToArray();
            var ended =
                report.History.Faults.Where(fault => fault.Effect == FaultEffect.Heals).Select(fault => fault.Begin);
            Assert.Equal(lasting, ended.OfType<FaultRecord>().OrderBy(fault => fault.Seq));
        }
    }

    [Fact]
    public void An_execution_that_hangs_reports_its_pending_operations()
    {
        var scheduler = new Scheduler(new ChoiceStream(new RandomWalk(1)));
        var process = scheduler.NewProcess("server");
        var history = new HistoryRecorder(process.Clock);
        history.Invoke(2, new CompactRequest(4));
        history.StartWatch(1, new WatchRequest(KeyRange.All));
        var end = process.Spawn("never", () => new TaskCompletionSource().Task);
        process.Pause();
        Assert.False(scheduler.Run(end, 100));
        var text = Waiting.Describe(history.Finish(null, converged: false), [process]);
        Assert.Contains("client 2 waits for compact 4, called at 0 s", text, StringComparison.Ordinal);
        Assert.Contains("server, which is paused, runs never", text, StringComparison.Ordinal);
        Assert.Contains("watch 0 of client 1", text, StringComparison.Ordinal);
    }
}
