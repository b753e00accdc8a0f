using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>
/// What code may assume of locks holds under the simulated scheduler as on .NET, where <c>dotnet test</c> runs the same
/// tests.
/// </summary>
[Trait("Category", "Slow")]
public sealed class LockTests
{
    private const string Tests = "Vigil.Fixtures.Threads";
    private const int Executions = 100;

    private static readonly Lazy<Task<ControlledTests>> Opened = TestAssembly.Open(Tests);

    [Theory]
    [InlineData("A_thread_can_take_a_lock_that_it_has")]
    [InlineData("A_lock_that_is_not_held_can_not_be_released")]
    [InlineData("One_thread_at_a_time_is_inside")]
    [InlineData("A_wait_releases_the_lock_until_it_is_signaled")]
    [InlineData("A_signal_before_the_wait_is_lost")]
    [InlineData("A_signal_to_all_wakes_all")]
    [InlineData("An_interrupted_wait_throws_with_the_lock_held")]
    public async Task Locks_behave_as_on_NET(string test)
    {
        var result = await (await Opened.Value).SearchAsync($"{Tests}.LockTests.{test}", Executions);
        Assert.Null(result.Failure?.Text);
        Assert.NotEqual(0, result.Executions);
    }
}
