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
    public void Requests_are_served_exactly_if_the_user_has_permission() => Check(executions: 40);

    [Fact]
    [Trait("Category", "Long")]
    public void They_are_so_in_a_long_search() => Check(executions: 300);

    private static void Check(int executions)
    {
        var result = Simulation.Check(AuthTest.RunAsync, Budget.For(executions));
        Assert.All(Enum.GetNames<AuthVerdict>(), verdict => result.MustReach(verdict, perExecution: 1));
    }
}
