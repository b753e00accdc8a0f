using System.Reflection;
using Vigil.Embedded;
using Vigil.Properties.Support;
using Vigil.Sim.Suites;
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

    [Fact]
    public void A_full_store_reopens_and_recovers() => SuiteCatalog.Embedded.Check(20, "Full");

    [Fact]
    public void A_store_survives_a_disk_that_another_program_fills() => SuiteCatalog.Embedded.Check(50, "SharedDisk");

    [Fact]
    public void Retention_bounds_history_and_disk_use() => SuiteCatalog.Embedded.Check(20, "Retention");

    [Fact]
    public void A_lease_ends_at_its_deadline_across_restarts() => SuiteCatalog.Embedded.Check(100, "Leases");

    [Fact]
    public void Retention_waits_for_readers_within_a_bound() => SuiteCatalog.Embedded.Check(40, "Readers");

    [Fact]
    public void A_program_has_the_same_results_on_a_server() => SuiteCatalog.Embedded.Check(50, "Remote");

    [Fact]
    public void Telemetry_reports_a_failed_disk() => SuiteCatalog.Embedded.Check(10, "Telemetry");

    [Fact]
    public void A_store_stays_within_its_memory() => SuiteCatalog.Embedded.Check(10, "Memory");

    [Fact]
    public void Leases_survive_a_server_on_the_same_directory() => SuiteCatalog.Embedded.Check(4, "Takeover");

    [Fact]
    public void Each_public_method_overlaps_writes_and_gives_up_on_a_failed_disk()
    {
        // Telemetry changes no data, and the test disposes of the store after its disk has failed.
        string[] others = [nameof(VigilStore.EnableTelemetry), nameof(VigilStore.Dispose), "DisposeAsync"];
        var methods = typeof(VigilStore)
            .GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Where(method => !method.IsSpecialName).Select(method => method.Name).Except(others);

        var result = SuiteCatalog.Embedded.Check(200, "Overlaps");

        Assert.All(methods, method => result.MustReach(method, perExecution: 0.03));
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("Full")]
    [InlineData("SharedDisk")]
    [InlineData("Retention")]
    [InlineData("Leases")]
    [InlineData("Readers")]
    [InlineData("Overlaps")]
    [InlineData("Remote")]
    public void The_scope_passes_a_long_search(string scope) => SuiteCatalog.Embedded.Check(3_000, scope);
}
