using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing.Hosting;
using Xunit;

namespace Vigil.Tests.Sim.Workers;

/// <summary>Of the executions on several workers, exactly the one whose step hangs is reported.</summary>
public sealed class HangTests
{
    [Fact]
    public async Task A_hanging_step_is_reported_with_its_execution_and_task()
    {
        var (released, ended) = (new TaskCompletionSource(), new TaskCompletionSource<int[]>());
        var hung = Watchdog.Run(
            TimeSpan.FromMilliseconds(400),
            () => ended.SetResult(
                [.. ThreadWorkers.Of(2).InOrder(4, place => Run(place, place == 2 ? released.Task : null))]));
        Assert.Equal((2UL, 1, "server, loop"), (hung?.Seed, hung?.Scheduler.Steps, hung?.Scheduler.DescribeStep()));
        released.SetResult();
        var places = await ended.Task;
        Assert.Equal([0, 1, 2, 3], places);
    }

    private static int Run(int place, Task? released)
    {
        var scheduler = new Scheduler(new ChoiceStream(new RandomWalk(1)));
        Watchdog.Watch(scheduler, (ulong)place);
        var end = scheduler.NewProcess("server").Spawn("loop", () =>
        {
            released?.Wait();
            return Task.CompletedTask;
        });
        Assert.True(scheduler.Run(end, maxSteps: 10));
        return place;
    }
}
