using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>A limit of the simulator is not reported as a bug of the test.</summary>
[Trait("Category", "Slow")]
public sealed class LimitTests
{
    private const string Tests = "Vigil.Fixtures.Kinds";

    private static readonly Lazy<Task<ControlledTests>> Opened = TestAssembly.Open(Tests);

    [Fact]
    public Task A_test_that_measures_its_work_is_not_searched() =>
        The_limit_is_named("Work_takes_time", "passes without the scheduler. Computation takes no virtual time.");

    [Fact]
    public async Task A_pass_that_depends_on_timing_does_not_hide_a_failure()
    {
        var result = await SearchAsync("Passes_by_timing_in_the_default_context", executions: 3);
        Assert.Null(result.NotSearched);
        Assert.NotNull(result.Failure);
    }

    [Theory]
    [InlineData("File_named_after_the_assembly", "passes without instrumentation")]
    [InlineData("Default_load_context", "only if its assemblies are in the default AssemblyLoadContext")]
    [InlineData("Many_steps", "The test takes more than 25,000 steps")]
    [InlineData("Watched_file", SimulationLimits.FileWatcher)]
    [InlineData("Long_loop(50000)", SimulationLimits.ClockJump)]
    [Trait("Category", "Long")]
    public async Task The_limit_is_named(string test, string expected)
    {
        var result = await SearchAsync(test, executions: 3);
        Assert.Null(result.Failure?.Text);
        Assert.Contains(expected, result.NotSearched, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Long_loop(12000)")]
    [InlineData(@"Row(two\nlines)")]
    [Trait("Category", "Long")]
    public async Task A_listed_test_passes(string test)
    {
        Assert.Contains($"{Tests}.LimitTests.{test}", (await Opened.Value).Names);
        var result = await SearchAsync(test, executions: 3);
        Assert.Null(result.Failure?.Text ?? result.NotSearched);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_test_that_shares_nothing_ends_when_its_orders_repeat() =>
        Assert.InRange((await SearchAsync("One_task", executions: null)).Executions, 1, 500);

    private static async Task<ControlledResult> SearchAsync(string test, int? executions) =>
        await (await Opened.Value).SearchAsync(
            $"{Tests}.LimitTests.{test}",
            new ScheduleOptions { GivenExecutions = executions, ShrinkTime = TimeSpan.Zero });
}
