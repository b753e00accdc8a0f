using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>
/// Exhaustive search of small tests: schedules skipped as equivalent never have an outcome of their own.
/// </summary>
[Trait("Category", "Slow")]
public sealed class ExhaustTests
{
    private const string Programs = "Vigil.Fixtures.Threads";
    private const int MaxExecutions = 3000;

    /// <summary>
    /// One-time work of the runtime, such as initializing a static field, may touch anything, so an execution that
    /// does it forms a class of its own. There may be up to this many, at any time.
    /// </summary>
    private const int FirstTimes = 2;

    private static readonly ScheduleOptions Options = new() { Executions = MaxExecutions };

    private static readonly Lazy<Task<ControlledTests>> Small = TestAssembly.Open(Programs);

    private static readonly Lazy<Task<ControlledTests>> Samples =
        TestAssembly.Open("Vigil.Samples.Unchanged");

    /// <summary>
    /// Runs every order of steps, and then one of each class: both find the same outcomes, and the same number of
    /// classes.
    /// </summary>
    /// <param name="program">The name of a method of <c>SmallPrograms</c>.</param>
    /// <param name="ends">The number of different outcomes.</param>
    /// <param name="most">The maximum number of executions with reduction.</param>
    [Theory]
    [InlineData("Field", 2, 20)]
    [InlineData("StaticField", 2, 20)]
    [InlineData("SeparateFields", 1, 10)]
    [InlineData("TwoFields", 3, 30)]
    [InlineData("OneLock", 2, 30)]
    [InlineData("TwoLocks", 2, 20)]
    [InlineData("TryEnterLock", 2, 60)]
    [InlineData("Pulse", 2, 20)]
    [InlineData("Event", 3, 120)]
    [InlineData("UnjoinedThread", 3, 50)]
    [InlineData("Element", 2, 20)]
    [InlineData("Address", 2, 150)]
    [InlineData("ThreadLocalData", 2, 8)]
    [InlineData("Answer", 2, 8)]
    [InlineData("Dictionary", 2, 9)]
    [InlineData("Semaphore", 2, 700)]
    [InlineData("Constructor", 2, 20)]
    [InlineData("Copy", 2, 20)]
    [InlineData("Chance", 2, 8)]
    [InlineData("InlinedTask", 3, 40)]
    [Trait("Category", "Long")]
    public async Task The_reduction_loses_no_outcome(string program, int ends, int most)
    {
        var programs = await Small.Value;
        var name = $"{Programs}.SmallPrograms.{program}";
        var all = await programs.CountAsync(name, reduces: false, MaxExecutions);
        var some = await programs.CountAsync(name, reduces: true, MaxExecutions);
        Assert.True(all.IsComplete && some.IsComplete);
        Assert.Equal(ends, all.Ends.Count);
        Assert.Equal(all.Ends, some.Ends);
        Assert.InRange(all.Classes - some.Classes, -FirstTimes, FirstTimes);
        Assert.InRange(some.Executions, some.Classes, most);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_fixed_sample_passes_under_all_schedules()
    {
        var held = await (await Samples.Value).ExhaustAsync(NameOf(isFixed: true), Options);
        Assert.Null(held.Failure?.Text);
        Assert.True(held.All?.IsComplete);
    }

    [Fact]
    public async Task An_exhaustive_search_finds_a_bug_that_replays()
    {
        var broken = await (await Samples.Value).ExhaustAsync(NameOf(isFixed: false), Options);
        Assert.Contains("Assert.Single() Failure", broken.Failure?.Message, StringComparison.Ordinal);
        Assert.Null(broken.Failure?.Doubt);
        Assert.False(broken.All?.IsComplete);
    }

    private static string NameOf(bool isFixed) =>
        $"Vigil.Samples.Unchanged.StockTests.The_last_item_is_sold_once({isFixed})";
}
