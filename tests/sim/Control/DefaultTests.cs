using Vigil.Sim.Cli;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>Neither an option, nor a limit of the search, nor an old schedule lets a failing test pass.</summary>
[Trait("Category", "Slow")]
public sealed class DefaultTests
{
    private const string Tests = "Vigil.Fixtures.Kinds.DefaultTests";

    private static readonly Lazy<Task<ControlledTests>> Opened = TestAssembly.Open("Vigil.Fixtures.Kinds");

    [Fact]
    public async Task A_fault_does_not_turn_preemption_off()
    {
        const Vigil.Sim.Control.Faults Http = Vigil.Sim.Control.Faults.Http;
        var options = new ScheduleOptions { Executions = 50, Faults = Http, ShrinkTime = TimeSpan.Zero };
        Assert.NotNull((await (await Opened.Value).SearchAsync($"{Tests}.Lost_update", options)).Failure);
    }

    [Fact]
    public async Task A_thread_stays_preempted_while_a_short_timer_fires()
    {
        var options = new ScheduleOptions { ShrinkTime = TimeSpan.Zero };
        var result = await (await Opened.Value).SearchAsync($"{Tests}.Entry_expires_after_its_check", options);
        Assert.Contains("PAUSED before", result.Failure?.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_search_that_is_incomplete_at_a_limit_that_nobody_set_fails()
    {
        var options = new ScheduleOptions { DefaultTime = TimeSpan.FromTicks(1) };
        var result = await (await Opened.Value).SearchAsync($"{Tests}.Lost_update", options);
        var verdict = TestVerdict.Of(result, TimeSpan.Zero);

        Assert.Equal((Outcome.Incomplete, 1), (verdict.Outcome, TestVerdict.ExitCodeOf([verdict], 1)));
        Assert.Contains("set Seconds or Executions", verdict.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_progress_shows_a_slow_execution() => Assert.Equal(
        "33 executions of Spins, and the next has run for 12 s",
        TestQueue.Describe("Tests.Spins", new WorkerProgress(33), TimeSpan.FromSeconds(12)));

    [Theory]
    [InlineData(0, false)]
    [InlineData(3, true)]
    public async Task A_test_that_cannot_be_searched_runs_once(int exitCode, bool fails)
    {
        var tests = await Opened.Value;
        var result = await tests.SearchAsync($"{Tests}.Process({exitCode})", new ScheduleOptions());
        var verdict = TestVerdict.Of(await tests.RunUnsearchedAsync(result, default), TimeSpan.Zero);

        Assert.Equal(fails ? Outcome.Broken : Outcome.NotSearched, verdict.Outcome);
        Assert.Contains("The test ran once without the search", verdict.Message, StringComparison.Ordinal);
    }

    /// <summary>Without its choices, the schedule names no place of the race, as after a wrong fix.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public async Task A_failure_is_not_gone_if_only_its_schedule_passes()
    {
        const string Test = $"{Tests}.Lost_update";
        var tests = await Opened.Value;
        var found = await tests.SearchAsync(Test, new ScheduleOptions());
        var schedule = SimulationSchedule.Read(found.Failure!.Schedule) with { Choices = [] };

        Assert.Null(await tests.ReplayAsync(Test, schedule, ranksCauses: false, onDebuggee: null, default));
        Assert.NotNull((await tests.SearchAgainAsync(schedule.Place!, schedule, default)).Failure);
    }
}
