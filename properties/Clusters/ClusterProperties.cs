using FsCheck;
using FsCheck.Fluent;
using Vigil.Properties.Support;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Tests.Support;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Clusters;

/// <summary>
/// The laws of the whole system for clusters of 1, 3 and 5 members with disks, and with all kinds of faults.
/// </summary>
public sealed class ClusterProperties(ITestOutputHelper output)
{
    private const int Cases = 25;
    private const int Schedules = 3;

    [Fact]
    [Trait("Category", "Long")]
    public void Every_property_holds_on_clusters_in_a_long_search() => CheckSweep(900, Strategy.Random);

    [Fact]
    [Trait("Category", "Slow")]
    public void Every_property_holds_on_clusters_under_Coyote() => CheckSweep(20, Strategy.CoyoteRandom);

    [Fact]
    [Trait("Category", "Long")]
    public void Every_property_holds_on_clusters_under_Coyote_in_a_long_search() =>
        CheckSweep(150, Strategy.CoyoteRandom);

    /// <summary>Ordered, Unique, Reliable, Resumable, Bookmarkable: whichever member serves or leads.</summary>
    [SeededProperty(MaxTest = Cases)]
    [Trait("Category", "Slow")]
    public static Property A_watch_that_moves_between_members_has_no_gap_and_no_duplicate() =>
        AllLawsHold(ClusterWorkloads.LeaderChanges);

    /// <summary>No acknowledged write is lost, whatever part of the unsynced data a crash leaves.</summary>
    [SeededProperty(MaxTest = Cases)]
    [Trait("Category", "Slow")]
    public static Property Acknowledged_writes_survive_power_failures() => AllLawsHold(ClusterWorkloads.PowerCuts);

    /// <summary>Members that join and leave have the same data, including those that received a snapshot.</summary>
    [SeededProperty(MaxTest = Cases)]
    [Trait("Category", "Slow")]
    public static Property Members_agree_during_membership_changes() => AllLawsHold(ClusterWorkloads.MemberChanges);

    private static Property AllLawsHold(Gen<Workload> workloads) => Prop.ForAll(
        workloads.Select(workload => new Case(workload)).WithShrinking(),
        test => test.Simulate([Strategy.Random], Schedules).CheckAgainstModel());

    private void CheckSweep(int executions, Strategy strategy) => LawAsserts.CheckSweep(
        SuiteCatalog.Clusters,
        executions,
        strategy,
        CoverageCounts.OfClusters, reachesAllFrom: 500, output);
}
