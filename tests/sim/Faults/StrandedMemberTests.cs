using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Faults;

/// <summary>
/// A member that is offline while others are replaced must still know one member when it returns, as it accepts no
/// messages from unknown senders. Like an operator, the simulation leaves that one in place.
/// </summary>
[Trait("Category", "Slow")]
public sealed class StrandedMemberTests
{
    private const int Executions = 30;

    [Fact]
    public void A_returning_member_still_knows_another_member()
    {
        var client = new ClientScript([.. Enumerable.Range(0, 20).Select(_ => new PutStep(0, PrevKv: false))]);
        FaultStep[] faults =
        [
            Fault(FaultKind.Restart, member: 0, waitsMs: 6_000, lastsMs: 60_000),
            Fault(FaultKind.MemberChange, member: 1, waitsMs: 4_000, lastsMs: 0),
            Fault(FaultKind.MemberChange, member: 2, waitsMs: 12_000, lastsMs: 0),
        ];
        var world = new WorldOptions { Members = 3, ThinksMs = 3_000, RestsMs = 300 };
        for (ulong seed = 1; seed <= Executions; seed++)
        {
            var report = Execution.Run(
                new Workload(world, [client], faults), new ChoiceStream(new RandomWalk(seed)), default);
            Assert.True(report.Holds, $"Seed {seed}: {string.Join("\n", report.Violations)}");
        }
    }

    private static FaultStep Fault(FaultKind kind, int member, int waitsMs, int lastsMs) =>
        new(kind, FaultStep.Server, 0, lastsMs) { Member = member, WaitsMs = waitsMs, Overlaps = true };
}
