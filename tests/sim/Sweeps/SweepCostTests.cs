using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Tests.Sim.Sweeps;

/// <summary>Limits the steps and bytes of an execution. Unlike its time, they are the same everywhere.</summary>
/// <remarks>Each limit is about 25% above the cost. Raise it only for work that finds bugs.</remarks>
[Trait("Category", "Slow")]
public sealed class SweepCostTests
{
    [Theory]
    [InlineData("Server", 400, 640, 1_220)]
    [InlineData("Clusters", 20, 9_550, 14_300)]
    public void The_average_execution_stays_within_its_steps_and_bytes(
        string suite, int executions, int maxSteps, int maxKilobytes)
    {
        // The seed fixes the workload, so a change of the product or of a check doesn't make this a new sample.
        var setup = new Setup(SuiteCatalog.Find(suite)!);
        var (steps, bytes) = (0L, 0L);

        // Without limits, the executions run on this thread.
        Watchdog.Within(new(StepTime: TimeSpan.Zero), () =>
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var seed = 1; seed <= executions; seed++)
            {
                var run = setup.Run(new RandomWalk((ulong)seed));
                Assert.Empty(run.Findings);
                steps += Assert.IsType<ExecutionReport>(run.Report).Steps;
            }

            bytes = GC.GetAllocatedBytesForCurrentThread() - before;
        });

        Assert.Multiple(
            () => Assert.InRange(steps / executions, 1, maxSteps),
            () => Assert.InRange(bytes / executions / 1024, 1, maxKilobytes));
    }
}
