using Vigil.Sim.Harness.Workloads;
using Xunit;

namespace Vigil.Tests.Sim.Sweeps;

/// <summary>Shrinking resets one option at a time, without a list of them.</summary>
public sealed class WorkloadShrinkTests
{
    [Fact]
    public void Options_are_reset_together_and_alone_except_those_that_scripts_depend_on()
    {
        var plain = new WorldOptions { Keys = 2, MemberDrifts = new List<int>() };
        var workload = new Workload(plain with { GivesUpAfter = 3, ProbesClient = true }, [new ClientScript([])], []);
        Assert.Equal(
            [plain, plain with { GivesUpAfter = 3 }, plain with { ProbesClient = true }],
            WorkloadShrinks.Of(workload).Select(smaller => smaller.World));
    }

    [Fact]
    public void A_step_loses_one_option_and_keeps_the_others()
    {
        var watch = new WatchStep(2, 1, 0);
        Assert.Equal(
            [watch with { Fragments = true }, watch with { Pace = 4 }],
            WorkloadShrinks.Simpler(watch with { Pace = 4, Fragments = true }));
    }
}
