using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Determinism;

/// <summary>
/// Two runs of an execution must be identical; a difference caused from outside is reported with its step.
/// </summary>
public sealed class DeterminismTests
{
    [Fact]
    public void Every_execution_is_identical_when_repeated()
    {
        var result = (SuiteSearch.Of(new(SuiteCatalog.Server), 150, seed: 400) with { CheckEvery = 1 }).Run();
        Assert.Null(result.Failure);
    }

    [Fact]
    public void A_trace_contains_every_step()
    {
        var trace = new StepTrace();
        var report = Execution.Run(
            FixedWorkloads.Reconnects, new ChoiceStream(new RandomWalk(1)), default, log: null, trace);
        Assert.Equal(report.Steps, trace.Count);
    }

    /// <summary>The service reads the real clock in its fourth step.</summary>
    [Fact]
    public void Use_of_the_real_clock_is_reported_with_the_first_different_step()
    {
        long last = 0;
        var leak = Assert.Throws<NotDeterministicException>(() => DeterminismCheck.Run(
            (choices, trace) =>
            {
                var scheduler = new Scheduler(choices) { OnStep = lane => trace.Add(lane, choices.Hash) };
                var service = scheduler.NewProcess("service");
                var end = service.Spawn("work", async () =>
                {
                    await Task.Yield();
                    await Task.Yield();
                    await Task.Yield();

                    // Waits until the clock has advanced, so that the two runs see different times however fast they
                    // are.
                    long now;
                    do
                    {
                        now = TimeProvider.System.GetTimestamp();
                    }
                    while (now == last);
                    last = now;
                    choices.Note((ulong)now);
                    await Task.Yield();
                });
                return scheduler.Run(end, 100);
            },
            new RandomWalk(1),
            seed: 0x2a));
        Assert.Equal(0x2aUL, leak.Seed);
        Assert.StartsWith("at step 3 both runs took service/work", leak.Difference, StringComparison.Ordinal);
        Assert.Contains("0x2a", leak.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_different_order_of_steps_is_reported_with_both_steps()
    {
        var isSecond = false;
        var leak = Assert.Throws<NotDeterministicException>(() => DeterminismCheck.Run(
            (choices, trace) =>
            {
                var scheduler = new Scheduler(choices) { OnStep = lane => trace.Add(lane, 0) };
                var service = scheduler.NewProcess("service");
                var end = service.Spawn(isSecond ? "other" : "work", () => Task.CompletedTask);
                isSecond = true;
                return scheduler.Run(end, 100);
            },
            new RandomWalk(1),
            seed: 1));
        Assert.Equal("at step 0 the first run took service/work, the second service/other", leak.Difference);
    }

    /// <summary>A static variable survives in the real system: the second run has a different buffer size.</summary>
    [Fact]
    public void Leaked_static_state_is_reported_at_the_first_different_step()
    {
        var buffer = 2;
        var leak = Assert.Throws<NotDeterministicException>(() => DeterminismCheck.Run(
            (choices, trace) =>
            {
                var workload = FixedWorkloads.Reconnects;
                buffer--;
                return Execution.Run(
                    workload with { World = workload.World with { BufferEventsMax = 1 + (7 * buffer) } },
                    choices,
                    default,
                    log: null,
                    trace);
            },
            new RandomWalk(5),
            seed: 5));
        Assert.Matches("^at step [1-9][0-9]+ ", leak.Difference);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void The_run_command_repeats_the_requested_share_of_executions()
    {
        var (code, output, _) = SimProcessRun.Run("run", "--suite", "Server", "-n", "11", "--check-every", "5");
        Assert.Equal(0, code);
        Assert.Contains("3 were run twice, with the same result", output, StringComparison.Ordinal);
    }
}
