using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Concurrency;

/// <summary>A pass of declared operations means that their results were compared, in the same environment.</summary>
[Trait("Category", "Slow")]
public sealed class VerdictTests
{
    private const string Tests = "Vigil.Fixtures.Operations";

    private static readonly Lazy<Task<ControlledTests>> Opened = TestAssembly.Open(Tests);

    [Theory]
    [InlineData("ResultTests.Lost_update_behind_a_property", @"Read\(\) → Receipt \{ Total = \d")]
    [InlineData("EnvironmentTests.Flush_that_loses_items", @"time passes \(1 s\)")]
    [InlineData("LockFreeTests.Retry_with_a_stale_value", @"Increment\(\) loops in .*LockFreeTests.cs:\d+")]
    public async Task A_bug_is_reported(string test, string pattern) =>
        Assert.Matches(pattern, (await SearchAsync(test, executions: 2000)).Failure?.Text);

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("ResultTests.Lost_update_in_an_async_sequence", @"closest order: Read\(\) → \[")]
    [InlineData("ResultTests.View_that_escapes_its_lock", "(?s)throws InvalidOperation.*PAUSED before the next item")]
    [InlineData("ResultTests.Second_instance", "(?s)#1 .*#2.*shares other objects")]
    [InlineData("ResultTests.Result_that_is_taken_later", @"Add\(Next\(\)\)")]
    [InlineData("ResultTests.Long_lambda", @"(?s)op1\(\) → .*where +\| op1 is cart => \{")]
    public Task A_further_bug_is_reported(string test, string pattern) => A_bug_is_reported(test, pattern);

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(1UL)]
    [InlineData(100_000UL)]
    [InlineData(200_000UL)]
    [InlineData(300_000UL)]
    [InlineData(400_000UL)]
    public async Task The_default_budget_finds_an_ABA_bug(ulong seed)
    {
        var options = new ScheduleOptions { Seed = seed, Time = TimeSpan.FromHours(1), ShrinkTime = TimeSpan.Zero };
        var result = await (await Opened.Value).SearchAsync($"{Tests}.LockFreeTests.Stack_that_reuses_nodes", options);
        Assert.Contains("No sequential order", result.Failure?.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("EnvironmentTests.Rate_limiter")]
    [InlineData("EnvironmentTests.Random_and_timed_results")]
    [InlineData("ResultTests.Equal_values_with_other_fields")]
    public Task A_correct_class_passes(string test) => AssertCleanPassAsync(test, executions: 200);

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("EnvironmentTests.Rate_limiter")]
    [InlineData("EnvironmentTests.Random_and_timed_results")]
    [InlineData("EnvironmentTests.Atomic_flush")]
    [InlineData("EnvironmentTests.Refill_timer")]
    [InlineData("EnvironmentTests.Timeout_of_the_whole_test")]
    [InlineData("ResultTests.No_value_on_purpose")]
    public Task A_correct_class_passes_a_long_search(string test) => AssertCleanPassAsync(test, executions: 2000);

    [Theory]
    [InlineData("ResultTests.No_value", "no value was compared")]
    [InlineData("ResultTests.Constant_value", "always had the same result")]
    public async Task A_test_that_compares_nothing_fails(string test, string expected) =>
        Assert.Contains(expected, (await SearchAsync(test, executions: 30)).Unchecked, StringComparison.Ordinal);

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("ResultTests.Second_instance", "Instances")]
    [InlineData("ResultTests.Weakly_consistent_sequence", "ChangingSequences")]
    [InlineData("ResultTests.Live_object", "LiveObjects")]
    public async Task A_difference_fails_until_the_test_allows_it(string test, string difference)
    {
        await A_bug_is_reported(test, $@"call Allow\(Differences\.{difference}\)");
        await AssertCleanPassAsync($"{test}_that_is_allowed", executions: 2000);
    }

    private static async Task AssertCleanPassAsync(string test, int executions)
    {
        var result = await SearchAsync(test, executions);
        Assert.Null(result.Failure?.Text ?? result.NotSearched ?? result.Unchecked);
        Assert.Empty(result.Advice);
    }

    private static async Task<ControlledResult> SearchAsync(string test, int executions) =>
        await (await Opened.Value).SearchAsync(
            $"{Tests}.{test}", new ScheduleOptions { Executions = executions, ShrinkTime = TimeSpan.Zero });
}
