using Vigil.Properties.Support;
using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Properties.Client;

/// <summary>The client library keeps its documented guarantees, however badly servers behave.</summary>
public sealed class ClientProperties
{
    [Fact]
    public void The_client_keeps_its_documented_guarantees() => SuiteCatalog.Client.Check(500);

    [Fact]
    [Trait("Category", "Long")]
    public void The_client_keeps_its_documented_guarantees_in_a_long_search() => SuiteCatalog.Client.Check(5000);
}
