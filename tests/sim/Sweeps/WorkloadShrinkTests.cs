using Vigil.Sim.Harness;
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
    public void A_sleep_replaces_steps_and_takes_as_long()
    {
        var (put, get) = (new PutStep(0, false), new GetStep(0, 1, 0, 0));
        var script = new ClientScript([put, new SleepStep(40), put, get]);
        var workload = new Workload(new WorldOptions { ThinksMs = 100 }, [script], []);

        Assert.Equal(
            [[new SleepStep(240), get], [new SleepStep(140), put, get], [put, new SleepStep(140), get]],
            WorkloadShrinks.WithSleep(workload, client: 0).Select(smaller => smaller.Clients[0].Steps.ToArray()));
        Assert.Empty(WorkloadShrinks.WithSleep(workload with { World = new WorldOptions() }, client: 0));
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
