using Vigil.Properties.Support;
using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Properties.Auth;

/// <summary>
/// Every request is permitted or refused according to its user's permissions at that moment, and all members have the
/// same users.
/// </summary>
public sealed class AuthProperties
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Requests_are_served_exactly_if_the_user_has_permission() => Check(SuiteCatalog.Auth, executions: 40);

    [Fact]
    [Trait("Category", "Long")]
    public void Permissions_are_enforced_in_a_long_search() => Check(SuiteCatalog.Auth, executions: 300);

    [Fact]
    [Trait("Category", "Slow")]
    public void Requests_from_the_schema_get_the_users_and_permissions_of_the_model() =>
        Check(SuiteCatalog.Users, executions: 40);

    [Fact]
    [Trait("Category", "Long")]
    public void Users_and_permissions_match_the_model_in_a_long_search() =>
        Check(SuiteCatalog.Users, executions: 500);

    [Fact]
    public void A_joining_member_serves_no_earlier_keys_or_permissions() => CheckJoins(executions: 40);

    [Fact]
    [Trait("Category", "Long")]
    public void A_joining_member_serves_nothing_stale_in_a_long_search() => CheckJoins(executions: 1_000);

    [Fact]
    public void No_method_serves_a_caller_without_permission() => SuiteCatalog.Auth.Check(12, OutsiderTest.Scope);

    private static void CheckJoins(int executions)
    {
        var result = SuiteCatalog.Auth.Check(executions, JoinTest.Scope);
        Assert.All(Enum.GetNames<JoinTest.Arrival>(), arrival => result.MustReach(arrival, perExecution: 0.01));
    }

    private static void Check(TestSuite suite, int executions)
    {
        var result = suite.Check(executions);
        Assert.All(Enum.GetNames<AuthVerdict>(), verdict => result.MustReach(verdict, perExecution: 1));
    }
}
