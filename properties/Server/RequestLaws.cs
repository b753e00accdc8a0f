using Vigil.Properties.Support;
using Vigil.Sim.Harness.Suites;
using Xunit;

namespace Vigil.Properties.Server;

/// <summary>Whatever etcd's schema lets a client say, a server answers as the model does.</summary>
public sealed class RequestLaws
{
    [Fact]
    public void Requests_from_the_schema_get_the_answers_of_the_model() =>
        SuiteCatalog.Requests.Check(150);

    [Fact]
    public void The_store_gives_them_with_other_calls_wherever_it_releases_its_lock() =>
        SuiteCatalog.Store.Check(3000);

    [Fact]
    public void Each_limit_is_exact_and_a_refusal_takes_nothing_from_it() =>
        SuiteCatalog.Limits.Check(30);

    [Fact]
    [Trait("Category", "Long")]
    public void They_do_in_a_long_search() => SuiteCatalog.Requests.Check(3000);
}
