using Vigil.Properties.Support;
using Vigil.Sim.Suites;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Properties.Client;

/// <summary>Caches, recipes and watches never stay stale in silence.</summary>
public sealed class FreshnessProperties
{
    [Fact]
    public void Consumers_of_a_partitioned_member_catch_up_or_are_notified() =>
        MustReachBothOutcomes(SuiteCatalog.Freshness.Check(40, "Partition"));

    [Fact]
    public void Consumers_of_a_store_that_was_reset_catch_up_or_are_notified() =>
        MustReachBothOutcomes(SuiteCatalog.Freshness.Check(200, "Reset"));

    [Fact]
    public void Progress_hides_no_reset_of_etcd() => SuiteCatalog.Freshness.Check(100, "QuietReset");

    [Fact]
    public void A_lagging_member_or_a_future_start_revision_is_not_a_reset() =>
        SuiteCatalog.Freshness.Check(15, "Lag");

    [Fact]
    [Trait("Category", "Long")]
    public void No_consumer_stays_stale_in_a_long_search() =>
        MustReachBothOutcomes(SuiteCatalog.Freshness.Check(5000));

    private static void MustReachBothOutcomes(SimulationResult? result)
    {
        result.MustReach(FreshnessTest.CaughtUp, perExecution: 0.5);
        result.MustReach(FreshnessTest.Notified, perExecution: 0.3);
    }
}
