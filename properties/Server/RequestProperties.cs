using Vigil.Properties.Support;
using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Properties.Server;

/// <summary>Whatever etcd's schema lets a client say, a server answers as the model does.</summary>
public sealed class RequestProperties
{
    [Fact]
    public void Responses_match_the_model() =>
        SuiteCatalog.Requests.Check(150);

    [Fact]
    public void The_store_matches_the_model_with_calls_between_its_locks() =>
        SuiteCatalog.Store.Check(3000);

    [Fact]
    public void Each_limit_is_exact_and_rejected_requests_do_not_count() =>
        SuiteCatalog.Limits.Check(30);

    [Fact]
    [Trait("Category", "Long")]
    public void Responses_match_the_model_in_a_long_search() => SuiteCatalog.Requests.Check(3000);
}
