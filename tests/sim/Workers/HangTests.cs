using Vigil.Sim.Engine;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Workers;

/// <summary>Of the executions on several workers, exactly the one whose step hangs is abandoned.</summary>
public sealed class HangTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public void A_hanging_step_is_reported_with_its_execution_and_task()
    {
        string[] results = [];
        Watchdog.Within(new(Hang.StepTime), () => results = [.. ThreadWorkers.Of(2).InOrder(4, Run)]);
        Assert.Equal(["ended", "ended", "2: Step 1 does not end: server, loop", "ended"], results);
    }

    private static string Run(int place)
    {
        var scheduler = new Scheduler(new ChoiceStream(new RandomWalk(1)));
        var end = scheduler.NewProcess("server").Spawn("loop", () =>
        {
            (place == 2 ? new TaskCompletionSource().Task : Task.CompletedTask).Wait();
            return Task.CompletedTask;
        });
        try
        {
            Watchdog.Guard(() => scheduler.Run(end, maxSteps: 10), scheduler.Choices, (ulong)place, scheduler);
            return "ended";
        }
        catch (RunawayException runaway)
        {
            return $"{runaway.Seed}: {runaway.Message.Split('.')[0]}";
        }
    }
}
