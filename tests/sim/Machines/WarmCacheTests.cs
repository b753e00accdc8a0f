using Vigil.Sim.Control;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Machines;

/// <summary>A failure is shrunk even if its first execution has done work that no later execution repeats.</summary>
[Trait("Category", "Slow")]
public sealed class WarmCacheTests
{
    private const int SmallestFailing = 900;

    private static bool s_isWarm;

    [Fact]
    public async Task A_failure_that_has_filled_a_cache_is_shrunk()
    {
        var failure = await Assert.ThrowsAsync<ControlledTestFailedException>(
            () => Schedules.CheckMachinesAsync(FailIfLargeAsync, new() { Escalates = false, Executions = 200 }));

        Assert.Contains($"The size is {SmallestFailing}.", failure.Message, StringComparison.Ordinal);
    }

    private static async Task FailIfLargeAsync(SimWorld world)
    {
        var size = world.Choose("size", 1000);
        if (size < SmallestFailing)
        {
            return;
        }

        if (!s_isWarm)
        {
            await Task.Run(static () => s_isWarm = true);
        }

        throw new InvalidOperationException($"The size is {size}.");
    }
}
