using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Faults;

/// <summary>
/// The leader of two members is removed, and its machine is switched off as soon as the removal is acknowledged: the
/// other member must keep serving.
/// </summary>
[Trait("Category", "Slow")]
public sealed class TwoMemberRemovalTests
{
    private const int Executions = 100;

    [Fact]
    public void The_remaining_member_serves_after_the_leader_of_two_was_removed() =>
        Assert.Equal(0, CountBroken());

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
