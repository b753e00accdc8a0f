using Vigil.Sim.Harness.Suites.Client;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Client;

/// <summary>The client library keeps its documented guarantees, however badly servers behave.</summary>
public sealed class ClientLaws
{
    [Fact]
    public void The_client_keeps_its_documented_guarantees() => Simulation.Check(ClientTest.RunAsync, Budget.For(500));

    [Fact]
    [Trait("Category", "Long")]
    public void The_client_keeps_them_in_a_long_search() => Simulation.Check(ClientTest.RunAsync, Budget.For(5000));
}
