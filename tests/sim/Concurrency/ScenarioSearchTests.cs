using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Concurrency;

/// <summary>Declared operations are enough to find, shrink and replay a race.</summary>
[Trait("Category", "Slow")]
public sealed class ScenarioSearchTests
{
    private const string Tests = "Vigil.Fixtures.Operations";

    private static readonly Lazy<Task<ControlledTests>> Opened = TestAssembly.Open(Tests);

    /// <summary>Shrinking ends by itself, so the result does not depend on the speed of the machine.</summary>
    private static readonly ScheduleOptions Options = new() { Executions = 2000, ShrinkTime = TimeSpan.FromHours(1) };

    [Fact]
    public async Task A_race_is_shrunk_to_three_calls_and_replays()
    {
        const string Test = $"{Tests}.BrokenTests.Stock_is_linearizable";
        var tests = await Opened.Value;
        var failure = (await tests.SearchAsync(Test, Options)).Failure;
        Assert.NotNull(failure);
        var documented = Path.Combine(Repository.Root, "tests", "fixtures", "operations", "output.txt");
        Assert.Equal((await File.ReadAllTextAsync(documented)).ReplaceLineEndings("\n"), failure.Text);

        var replay = await tests.ReplayAsync(Test, SimulationSchedule.Read(failure.Schedule), false, null, default);
        Assert.Equal((failure.Found.Hash, failure.Text), (replay?.Hash, replay?.Text));
    }

    [Fact]
    public async Task Calls_that_wait_for_each_other_or_are_canceled_pass()
    {
        var result = await (await Opened.Value).SearchAsync(
            $"{Tests}.CorrectTests.Semaphore", Options with { Executions = 300 });
        Assert.Null(result.Failure?.Text ?? result.NotSearched);
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("Window_in_a_loop")]
    [InlineData("Window_in_a_second_check")]
    public Task A_single_preemption_is_found_in_other_places(string name) =>
        A_single_preemption_is_found_among_the_pairs_and_again_from_its_seed(name);

    [Theory]
    [InlineData("Window_in_background_work")]
    public async Task A_single_preemption_is_found_among_the_pairs_and_again_from_its_seed(string name)
    {
        var (tests, test) = (await Opened.Value, $"{Tests}.PairTests.{name}");
        var options = new ScheduleOptions { Executions = 50, ShrinkTime = TimeSpan.Zero };

        var result = await tests.SearchAsync(test, options);

        Assert.NotNull(result.Failure);
        Assert.Contains(GeneratedInputs.PairSuffix, result.Failure.Schedule, StringComparison.Ordinal);
        Assert.Null(result.Failure.Doubt ?? result.Restart);
        var (first, last) = (result.Seeds!.First, result.Seeds.Last);
        var again = await tests.SearchAsync(test, options with { Seed = first, Executions = (int)(last - first + 1) });
        Assert.Equal(result.Failure.Found.Hash, again.Failure?.Found.Hash);
    }

    [Theory]
    [InlineData(2, @"6 pairs of operations from 3 states \(10 of 36 orders, no preemption\)")]
    [InlineData(100, @"6 pairs of operations from 3 states \((\d+) of \1 single preemptions\)")]
    public async Task A_pass_says_how_much_of_the_pairs_has_run(int executions, string pattern)
    {
        var result = await (await Opened.Value).SearchAsync(
            $"{Tests}.CorrectTests.Stock", Options with { Executions = executions });
        Assert.Matches(pattern, result.Explored);
        Assert.Equal(executions, result.Executions);
    }

    [Fact]
    public async Task A_schedule_of_a_sampled_scenario_from_an_earlier_release_is_found_again()
    {
        var path = Path.Combine(Repository.Root, "tests", "fixtures", "operations", "1effb062.schedule.json");
        var schedule = SimulationSchedule.Read(await File.ReadAllTextAsync(path));
        var replay = await (await Opened.Value).ReplayAsync(schedule.Test, schedule, false, null, default);
        Assert.NotNull(replay);
    }

    [Theory]
    [InlineData("Stock_is_never_negative", "The invariant `stock => stock.Count >= 0` is violated")]
    [InlineData("Unsynchronized_list", @"(?s)^RACE .*scenario .*Add\(1\) → running")]
    [InlineData("Unexpected_exception", @"(?s)Find\(\) → throws KeyNotFoundException.*BrokenTests.cs:line")]
    [InlineData("Assertion_that_always_fails", "An assertion failed in these calls")]
    [InlineData("Race_across_a_delay", @"NextAsync\(\) → 1 \| \S+ NextAsync\(\) → 1\n")]
    [InlineData("Stale_read", @"\[1-2\] AddLater\(\) → true \| \[3-4\] Count → 0\n")]
    [InlineData("Lost_wake_up", @"WaitAsync\(\) → does not return \| \S+ Open\(\)\n")]
    [InlineData("Permit_lost_on_cancellation", @"cancel AcquireAsync\(\)")]
    [InlineData("Deadlock", @"does not return \| .* does not return\n")]
    [InlineData("Differs_from_its_model", @"on the model: ToArray\(\) → \[\d, \d\]")]
    [InlineData("Nondeterministic", "not deterministic when they run sequentially")]
    [InlineData("Second_check", @"TryTake\(\) → true \| \S+ TryTake\(\) → true\n")]
    [Trait("Category", "Long")]
    public async Task A_failure_is_reported_with_its_shrunk_scenario(string test, string pattern)
    {
        var result = await (await Opened.Value).SearchAsync($"{Tests}.BrokenTests.{test}", Options);
        Assert.NotNull(result.Failure);
        Assert.Matches(pattern, result.Failure.Text);
        Assert.Null(result.Failure.Doubt ?? result.Restart);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Operations_whose_results_say_nothing_are_reported()
    {
        var result = await (await Opened.Value).SearchAsync(
            $"{Tests}.CorrectTests.Uninformative_operations", Options with { Executions = 100 });
        Assert.Contains("every call of `Always` threw (KeyNotFound", result.Explored, StringComparison.Ordinal);
        Assert.StartsWith("a returned Lock was compared only", Assert.Single(result.Advice), StringComparison.Ordinal);
        Assert.DoesNotContain("Sometimes", result.Explored, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Correct_classes_pass()
    {
        var tests = await Opened.Value;
        var correct = tests.Names.Where(static name => name.Contains(".Correct", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(correct);
        foreach (var name in correct)
        {
            var result = await tests.SearchAsync(name, Options);
            Assert.Null(result.Failure?.Text ?? result.NotSearched);
            Assert.Equal(Options.Executions, result.Executions);
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task An_exhaustive_search_does_not_claim_to_cover_generated_scenarios()
    {
        var result = await (await Opened.Value).ExhaustAsync($"{Tests}.CorrectTests.Stock", Options);
        Assert.Contains("--exhaust cannot enumerate", result.NotSearched, StringComparison.Ordinal);
    }
}
