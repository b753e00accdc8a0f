using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Machines;

/// <summary>Stops and faults of disks reach the programs of the fast mode too.</summary>
public sealed class DisturbanceTests
{
    [Theory]
    [InlineData(Disturbances.Stop, "The program starts again.")]
    [InlineData(Disturbances.FullDisk, "No space left on device")]
    [InlineData(Disturbances.SlowDisk, "A sync takes time.")]
    public void A_fault_has_its_effect(Disturbances kind, string failure)
    {
        var options = new SimulationOptions { Executions = 50, ShrinkExecutionsMax = 0 };
        var result = Vigil.Sim.Testing.Simulation.Search(options, async world =>
        {
            world.Start("machine", async process =>
            {
                using var file = await process.Disk.OpenAsync("log", create: true);
                world.Check(file.Length == 0, "The program starts again.");
                while (true)
                {
                    var begin = process.Clock.GetUtcNow();
                    await file.WriteAsync(file.Length, new byte[1]);
                    await file.SyncAsync();
                    world.Check(process.Clock.GetUtcNow() == begin, "A sync takes time.");
                    await process.Delay(TimeSpan.FromSeconds(1));
                }
            });
            await world.Disturb(new DisturbanceOptions { Kinds = kind });
        });

        Assert.Contains(failure, result.Failure?.Message, StringComparison.Ordinal);
    }
}
