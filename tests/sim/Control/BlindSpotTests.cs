using System.Text.RegularExpressions;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;
using FaultKinds = Vigil.Sim.Control.Faults;

namespace Vigil.Tests.Sim.Control;

/// <summary>The search finds bugs outside the fields of classes, and throws no failure away.</summary>
[Trait("Category", "Slow")]
public sealed class BlindSpotTests
{
    private const string Tests = "Vigil.Fixtures.Kinds";

    private static readonly Lazy<Task<ControlledTests>> Opened = TestAssembly.Open(Tests);

    /// <summary>The probes and the shrinking of a failure get little time, since only its kind is checked.</summary>
    private static readonly ScheduleOptions Options = new() { Executions = 300, ShrinkTime = TimeSpan.FromSeconds(1) };

    [Theory]
    [InlineData("Reference", "PAUSED before a reference is written")]
    [InlineData("Lock_that_is_held_over_an_await", "MOVED to another thread")]
    [InlineData("Forgets_to_wait", "is ready, but has not run when the test fails")]
    [InlineData("Check_then_insert", @"PAUSED before the response to SELECT COUNT\(\*\) FROM Customers")]
    public Task A_bug_is_found_without_options(string test, string line) => FindAsync(test, line, Options);

    [Theory]
    [InlineData("Element_of_an_array", "PAUSED before a reference is written")]
    [InlineData("Field_of_a_struct", "PAUSED before Totals.Visits is written")]
    [InlineData("List_behind_an_interface", "data race: a List is written")]
    [InlineData("File_that_is_created_if_missing", "PAUSED before File.Open is called")]
    [InlineData("Starved_pool", "a thread waits in CountdownEvent.Wait")]
    [InlineData("Writing_more_than_the_buffers_hold", "The test is deadlocked")]
    [InlineData("First_use_of_a_static_cache", "PAUSED before a List is written")]
    [Trait("Category", "Long")]
    public Task A_rarer_bug_is_found_without_options(string test, string line) => FindAsync(test, line, Options);

    [Theory]
    [InlineData("Semaphore_that_a_cancelled_caller_keeps", FaultKinds.Cancel, "FAULT cancels the test's token 1")]
    [InlineData("Semaphore_that_is_disposed_under_a_waiter", FaultKinds.Dispose, "FAULT disposes the test's Semaphore")]
    [Trait("Category", "Long")]
    public Task A_fault_finds_what_a_caller_may_cause(string test, FaultKinds fault, string line) =>
        FindAsync(test, $"(?s)deadlocked.*{line}", Options with { Faults = fault });

    [Theory]
    [InlineData("Element_of_an_array")]
    [InlineData("Field_of_a_struct")]
    [InlineData("Reference")]
    [InlineData("List_behind_an_interface")]
    [InlineData("First_run")]
    [Trait("Category", "Long")]
    public async Task All_schedules_include_the_failing_one(string test)
    {
        var result = await (await Opened.Value).ExhaustAsync($"{Tests}.BlindSpotTests.{test}", Options);
        Assert.True(result.IsRed, result.NotSearched);
    }

    [Fact]
    public async Task The_end_of_an_execution_leaves_no_exception_for_the_next()
    {
        var result = await (await Opened.Value).SearchAsync($"{Tests}.CorrectTests.Thread_that_outlives_the_test", 5);
        Assert.Null(result.Failure?.Text);
    }

    private static async Task FindAsync(string test, string line, ScheduleOptions options)
    {
        var result = await (await Opened.Value).SearchAsync($"{Tests}.BlindSpotTests.{test}", options);
        Assert.Matches(new Regex(line), result.Failure?.Text ?? result.NotSearched ?? "It passed.");
        Assert.Null(result.Failure?.Doubt);
    }
}
