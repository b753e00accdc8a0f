using Vigil.Seams;
using Vigil.Seams.Hosting;
using Vigil.Sim.Engine;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Contracts;

/// <summary>What one side offers to a process: a clock, a way to start work, and random numbers.</summary>
internal sealed record Machine(TimeProvider Clock, ISpawner Spawner, IEntropy Entropy)
{
    private const int StepsMax = 100_000;

    /// <summary>Runs a test on one side; on the simulated one under several schedules.</summary>
    public static async Task RunAsync(Side side, Func<Machine, Task> test)
    {
        if (side == Side.Real)
        {
            await test(new Machine(TimeProvider.System, new PoolSpawner(), new OsEntropy())).WaitAsync(Hang.Timeout);
            return;
        }

        for (var seed = 1UL; seed <= 20; seed++)
        {
            var scheduler = new Scheduler(new ChoiceStream(new RandomWalk(seed)));
            var process = scheduler.NewProcess("process");
            var end = process.Spawn("test", () => test(new Machine(process.Clock, process, process)));
            Assert.True(scheduler.Run(end, StepsMax), $"The test does not end with seed {seed}.");
            await end;
        }
    }
}
