using System.Text.RegularExpressions;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>A search without options finds everyday bugs, says where they are, and lets correct tests pass.</summary>
[Trait("Category", "Slow")]
public sealed class EscalationTests
{
    private const string Tests = "Vigil.Fixtures.Kinds";

    private static readonly Lazy<Task<ControlledTests>> Opened = TestAssembly.Open(Tests);

    /// <param name="test">A method of <c>BugTests</c>.</param>
    /// <param name="lines">Patterns that the report must match.</param>
    [Theory]
    [InlineData(
        "Null_in_a_helper",
        @"^BROKEN +NullReferenceException: .*\n +at .*BugTests.LengthOfName\(\) in .*BugTests.cs:line \d+$",
        @"^output +to the console\n +to xunit$",
        @"^  > +\d .*the test: resumes in BugTests.cs:\d+$")]
    [InlineData(
        "Two_semaphores_in_either_order",
        @"(lambda at .* waits in .*TakeBothAsync \(BugTests.cs:\d+\) for SemaphoreSlim.WaitAsync\n.*){2}")]
    [InlineData(
        "Lost_update", @"_count → 0\n  > .*PAUSED before BugTests._count is written in BugTests.cs:\d+$", "_count = 1")]
    [InlineData(
        "Lost_update_that_ends_the_process",
        @"^BROKEN .*Environment.FailFast is called, in .*\(BugTests.cs:\d+\): An update is lost.$")]
    [InlineData("Lost_update_in_a_database_with_a_random_name", @"^  > .*PAUSED before BugTests._count is written")]
    [InlineData(
        "Check_then_act_on_a_concurrent_dictionary", @"^  > .*PAUSED before ConcurrentDictionary.Item is called")]
    [InlineData("List_written_by_two_tasks", @"^RACE +data race: a List is written in .*, by two threads at once$")]
    [InlineData("Sleep_that_is_too_short", @"^  > .*PAUSED before BugTests._count is used")]
    [InlineData("Timeout_that_is_too_short", @"^  > .*the machine: FAULT is busy for 50 ms")]
    [InlineData("Stack_that_hands_out_an_item_twice", @"^  > .*PAUSED before Interlocked.CompareExchange is called")]
    [InlineData(
        "Registration_disposed_under_the_lock_of_its_callback",
        "The test is deadlocked",
        @"^ +a thread waits for a lock, in BugTests.Locked \(BugTests.cs:\d+\).*; it wants lock 1$",
        @"^ +a thread waits in CancellationTokenRegistration.Dispose, in BugTests.Locked .*; it holds lock 1$",
        @"more similar steps$")]
    [Trait("Category", "Long")]
    public async Task A_bug_is_found_and_told_in_the_names_of_the_test(string test, params string[] lines)
    {
        var tests = await Opened.Value;
        var name = $"{Tests}.BugTests.{test}";
        var result = await tests.SearchAsync(name, new ScheduleOptions { Executions = 5000 });
        Assert.NotNull(result.Failure);
        Assert.Equal((null, null), (result.Restart, result.Failure.Doubt));
        Assert.All(lines, line => Assert.Matches(new Regex(line, RegexOptions.Multiline), result.Failure.Text));
        Assert.DoesNotMatch("<>|d__|b__|TimerQueue|WorkItem", result.Failure.Text);
        var again =
            await tests.ReplayAsync(name, SimulationSchedule.Read(result.Failure.Schedule), false, null, default);
        Assert.Equal(result.Failure.Text, again?.Text);
    }

    [Theory]
    [InlineData("Database_with_a_random_name")]
    [InlineData("New_file_with_a_random_name")]
    [InlineData("New_file_is_not_from_the_future")]
    [InlineData("Data_is_found_beside_the_assembly")]
    [InlineData("Spin_until_another_thread_is_ready")]
    [InlineData("Spin_lock")]
    [InlineData("Library_that_polls_under_a_lock")]
    [InlineData("Static_worker_that_is_replaced")]
    [InlineData("Worker_that_ends_the_process_on_any_exception")]
    [InlineData("Abandoned_mutex")]
    [InlineData("Sleep_never_ends_early_and_code_takes_time")]
    [InlineData("Generous_time_limit")]
    [Trait("Category", "Long")]
    public async Task A_correct_test_passes(string test)
    {
        var result = await SearchAsync(test);
        Assert.Null(result.Failure?.Text ?? result.NotSearched);
        Assert.Empty(result.Remarks);
    }

    [Fact]
    public async Task The_pauses_of_an_unshrunk_failure_are_not_called_its_cause()
    {
        const string Name = $"{Tests}.BugTests.Lost_update";
        var tests = await Opened.Value;

        var found = (await tests.SearchAsync(Name, new ScheduleOptions { ShrinkTime = TimeSpan.Zero })).Failure;

        Assert.NotNull(found);
        Assert.Contains("> marks pauses and faults, which might be unrelated", found.Text, StringComparison.Ordinal);
        var again = await tests.ReplayAsync(Name, SimulationSchedule.Read(found.Schedule), false, null, default);
        Assert.Equal(found.Text, again?.Text);
    }

    [Fact]
    public async Task A_race_on_a_field_that_does_no_harm_is_only_a_warning()
    {
        var result = await SearchAsync("Flag_that_is_polled");
        Assert.False(result.IsRed);
        Assert.StartsWith(
            "CorrectTests._isReady is read in ", Assert.Single(result.Warnings), StringComparison.Ordinal);
        Assert.Equal(
            "explored waits, locks, 2 shared-memory accesses, stalls up to 50 ms; not explored: --faults",
            result.Explored);
    }

    [Fact]
    public async Task A_test_that_passes_only_once_in_a_process_is_searched_with_fresh_static_fields()
    {
        var result = await SearchAsync("Static_counter");
        Assert.Null(result.Failure?.Text ?? result.NotSearched);
        Assert.StartsWith("the test passes only once", result.Restart, StringComparison.Ordinal);
        Assert.Equal("nothing in the test runs concurrently", result.Explored);
    }

    [Fact]
    public async Task A_sequential_test_that_draws_random_numbers_gets_all_executions() =>
        Assert.Equal(200, (await SearchAsync("Random_number")).Executions);

    private static async Task<ControlledResult> SearchAsync(string test) => await (await Opened.Value).SearchAsync(
        $"{Tests}.CorrectTests.{test}", new ScheduleOptions { Executions = 200 });
}
