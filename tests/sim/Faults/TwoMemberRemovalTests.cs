using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Faults;

/// <summary>One of two members is removed. The other member must keep serving.</summary>
[Trait("Category", "Slow")]
public sealed class TwoMemberRemovalTests
{
    private const int Executions = 100;

    /// <summary>The leader's machine is switched off as soon as the removal is acknowledged.</summary>
    [Fact]
    public void The_remaining_member_serves_after_the_leader_of_two_was_removed() =>
        Assert.Equal(0, CountBroken());

    /// <summary>The seed decides which member leads, and which one is asked.</summary>
    [Fact]
    public void The_remaining_member_serves_after_it_has_crashed_during_the_removal() =>
        Assert.True(SurvivesCrashes(Executions));

    /// <summary>The remaining member crashes at many times after the removal of the other has begun.</summary>
    internal static bool SurvivesCrashes(int executions) => Enumerable.Range(1, executions).All(seed =>
    {
        var world = new WorldOptions { Members = 2, MemberSyncsMs = [100, 0], ThinksMs = 300 };
        var removal = new FaultStep(FaultKind.MemberReturn, FaultStep.Server, After: 0, LastsMs: 500)
        {
            Member = 1,
            WaitsMs = 8_000,
            Overlaps = true,
        };
        var crash = new FaultStep(FaultKind.Restart, FaultStep.Server, After: 0, LastsMs: 1_000)
        {
            WaitsMs = 25 * (1 + ((seed - 1) % 20)),
        };
        var client = new ClientScript([new PutStep(0, PrevKv: false), new SleepStep(12_000)]);
        var workload = new Workload(world, [client], [removal, crash]);
        return Execution.Run(workload, new ChoiceStream(new RandomWalk((ulong)seed)), default).Holds;
    });

    internal static int CountBroken()
    {
        var world = new WorldOptions { Members = 2, ThinksMs = 300, RestsMs = 300 };
        var removal = new FaultStep(FaultKind.MemberReturn, FaultStep.Server, 0, 0)
        {
            Member = FaultStep.Leader,
            WaitsMs = 4_000,
        };
        var client = new ClientScript([.. Enumerable.Range(0, 30).Select(_ => new PutStep(0, PrevKv: false))]);
        var broken = 0;
        for (ulong seed = 1; seed <= Executions; seed++)
        {
            var report = Execution.Run(
                new Workload(world, [client], [removal]),
                new ChoiceStream(new RandomWalk(seed)),
                default);
            broken += report.Holds ? 0 : 1;
        }

        return broken;
    }
}
