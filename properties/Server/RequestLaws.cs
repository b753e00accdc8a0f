using Vigil.Sim.Harness.Suites.Requests;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Server;

/// <summary>Whatever etcd's schema lets a client say, a server answers as the model does.</summary>
public sealed class RequestLaws
{
    [Fact]
    public void Requests_from_the_schema_get_the_answers_of_the_model() =>
        Simulation.Check(RequestTest.RunAsync, Budget.For(150));

    [Fact]
    public void The_store_gives_them_with_other_calls_wherever_it_releases_its_lock() =>
        Simulation.Check(StoreTest.RunAsync, Budget.For(500));

    [Fact]
    public void Each_limit_is_exact_and_a_refusal_takes_nothing_from_it() =>
        Simulation.Check(LimitTest.RunAsync, Budget.For(30));

    [Fact]
    [Trait("Category", "Long")]
    public void They_do_in_a_long_search() => Simulation.Check(RequestTest.RunAsync, Budget.For(3000));
}
