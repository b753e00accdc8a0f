using Vigil.Properties.Support;
using Vigil.Sim.Harness.Suites;
using Xunit;

namespace Vigil.Properties.Clusters;

/// <summary>A cluster keeps its guarantees while a fault persists, and under more load than it can take.</summary>
public sealed class LastingFaultProperties
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Failover_repair_and_containment_do_not_wait_for_a_fault_to_heal() =>
        SuiteCatalog.LastingFaults.Check(executions: 25);

    [Fact]
    [Trait("Category", "Slow")]
    public void A_client_that_reads_is_served_under_overload() => SuiteCatalog.Overload.Check(executions: 15);

    [Fact]
    [Trait("Category", "Long")]
    public void Lasting_faults_in_a_long_search() => SuiteCatalog.LastingFaults.Check(executions: 600);

    [Fact]
    [Trait("Category", "Long")]
    public void Overload_in_a_long_search() => SuiteCatalog.Overload.Check(executions: 400);
}
