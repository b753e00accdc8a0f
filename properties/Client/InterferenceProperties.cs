using Vigil.Properties.Support;
using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Properties.Client;

/// <summary>An operation of the client library stays correct when something changes between two of its calls.</summary>
public sealed class InterferenceProperties
{
    [Fact]
    public void Each_operation_has_its_documented_result() => SuiteCatalog.Interference.Check(150);

    [Fact]
    [Trait("Category", "Long")]
    public void Each_operation_has_its_documented_result_in_a_long_search() => SuiteCatalog.Interference.Check(10_000);
}
