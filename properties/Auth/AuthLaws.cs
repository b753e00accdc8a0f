using Vigil.Properties.Support;
using Vigil.Sim.Harness.Suites.Auth;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Auth;

/// <summary>
/// Every request is permitted or refused according to its user's permissions at that moment, and all members have the
/// same users.
/// </summary>
public sealed class AuthLaws
{
    [Fact]
    public void Requests_are_served_exactly_if_the_user_has_permission() => Check(AuthTest.RunAsync, executions: 40);

    [Fact]
    [Trait("Category", "Long")]
    public void They_are_so_in_a_long_search() => Check(AuthTest.RunAsync, executions: 300);

    [Fact]
    public void Requests_from_the_schema_get_the_users_and_permissions_of_the_model() =>
        Check(UserTest.RunAsync, executions: 40);

    [Fact]
    [Trait("Category", "Long")]
    public void They_do_in_a_long_search() => Check(UserTest.RunAsync, executions: 500);

    private static void Check(Func<SimWorld, Task> test, int executions)
    {
        var result = Simulation.Check(test, Budget.For(executions));
        Assert.All(Enum.GetNames<AuthVerdict>(), verdict => result.MustReach(verdict, perExecution: 1));
    }
}
