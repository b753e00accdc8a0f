using Vigil.Properties.Support;
using Vigil.Sim.Suites;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Client;

/// <summary>An operation of the client library stays correct when something changes between two of its calls.</summary>
public sealed class InterferenceProperties
{
    [Fact]
    public void Each_operation_has_its_documented_result() => SuiteCatalog.Interference.Check(150);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Slow")]
    public void The_calls_for_an_item_do_not_grow_with_32_consumers(bool hasBacklog) => Simulation.Check(
        world => InterferenceTest.RunAsync(world, async test =>
        {
            // A single consumer needs up to 5.
            var calls = await QueueInterference.CrowdAsync(test, consumers: 32, items: 160, hasBacklog);
            world.Check(calls <= 12, $"The consumers made {calls} calls for each item.");
        }),
        Budget.For(1) with { ShrinkExecutionsMax = 0 });

    [Fact]
    [Trait("Category", "Long")]
    public void Each_operation_has_its_documented_result_in_a_long_search() => SuiteCatalog.Interference.Check(10_000);
}
