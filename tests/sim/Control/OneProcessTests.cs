using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>
/// The real server and client under the controlled scheduler, as users run them: with ASP.NET Core's host, gRPC and
/// the thread pool. What is one atomic step in the cluster simulation can be interrupted here.
/// </summary>
[Trait("Category", "Slow")]
public sealed class OneProcessTests
{
    private const string Tests = "Vigil.Fixtures.Threads";
    private const int Executions = 300;
    private const int ExecutionsWithRaces = 50;

    private static readonly Lazy<Task<ControlledTests>> Opened = TestAssembly.Open(Tests);

    [Theory]
    [InlineData("A_watch_delivers_every_change")]
    [InlineData("Transactions_are_atomic")]
    [InlineData("A_stopping_server_ends_pending_calls")]
    [InlineData("A_stopping_server_tells_a_watch_why_it_ends")]
    [Trait("Category", "Long")]
    public async Task The_real_server_and_client_pass_under_random_schedules(string test)
    {
        var tests = await Opened.Value;
        var name = $"{Tests}.OneProcessTests.{test}";
        var result = await tests.SearchAsync(name, Executions);
        Assert.True(result.Failure is null, result.Failure?.Text);
        var races = await tests.SearchAsync(name, ExecutionsWithRaces, findsRaces: true);
        Assert.True(races.Failure is null, races.Failure?.Text);
        Assert.Empty(races.Races);
    }
}
