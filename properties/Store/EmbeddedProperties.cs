using Vigil.Properties.Support;
using Vigil.Sim.Harness.Suites;
using Xunit;

namespace Vigil.Properties.Store;

/// <summary>The whole embedded API, including text, leases, snapshots, automatic compaction and disposal.</summary>
public sealed class EmbeddedProperties
{
    [Fact]
    public void The_embedded_store_matches_the_model() => SuiteCatalog.Embedded.Check(300);

    [Fact]
    [Trait("Category", "Long")]
    public void The_embedded_store_matches_the_model_in_a_long_search() =>
        SuiteCatalog.Embedded.Check(10_000);
}
