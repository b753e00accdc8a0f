using Vigil.Sim.Harness.Suites.Embedded;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Store;

/// <summary>The whole embedded API, including text, leases, snapshots, automatic compaction and disposal.</summary>
public sealed class EmbeddedProperties
{
    [Fact]
    public void The_embedded_store_matches_the_model() => Simulation.Check(EmbeddedTest.RunAsync, Budget.For(300));

    [Fact]
    [Trait("Category", "Long")]
    public void The_embedded_store_matches_the_model_in_a_long_search() =>
        Simulation.Check(EmbeddedTest.RunAsync, Budget.For(10_000));
}
