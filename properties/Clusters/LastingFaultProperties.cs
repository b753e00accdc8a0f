using Vigil.Properties.Support;
using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Properties.Clusters;

/// <summary>A cluster keeps its guarantees while a fault persists, and under more load than it can take.</summary>
public sealed class LastingFaultProperties
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Failover_repair_and_containment_do_not_wait_for_a_fault_to_heal() =>
        SuiteCatalog.LastingFaults.Check(executions: 25);

    public static TheoryData<string> Overloads => [.. SuiteCatalog.Overload.Scopes];

    [Theory]
    [MemberData(nameof(Overloads))]
    [Trait("Category", "Slow")]
    public void A_healthy_client_is_served_in_time(string scope) => SuiteCatalog.Overload.Check(executions: 15, scope);

    [Fact]
    [Trait("Category", "Slow")]
    public void No_call_leaks_wherever_it_is_canceled() => Assert.All(CancellationScenario.Methods, method =>
        (SuiteCatalog.Overload with { Test = world => CancellationScenario.RunAsync(world, method) }).Check(2));

    [Fact]
    [Trait("Category", "Long")]
    public void Failover_is_timely_in_a_long_search() => SuiteCatalog.LastingFaults.Check(executions: 600);

    [Fact]
    [Trait("Category", "Long")]
    public void A_healthy_client_is_served_in_a_long_search() => SuiteCatalog.Overload.Check(executions: 1_000);
}
