using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>Tests of xunit 3, which are executables, are searched like those of xunit 2.</summary>
[Trait("Category", "Slow")]
public sealed class Xunit3Tests
{
    private const string Tests = "Vigil.Fixtures.Xunit3";

    private static readonly string Assembly = TestAssembly.PathOf(Tests);

    [Fact]
    [Trait("Category", "Long")]
    public async Task Every_row_of_an_xunit_3_theory_is_a_test()
    {
        var tests = await ControlledTests.OpenAsync(Assembly);
        Assert.Equal(
            [
                $"{Tests}.FixtureTests.Assembly_and_collection_fixtures_are_created",
                $"{Tests}.FormTests.A_conditional_theory_deadlocks(False)",
                $"{Tests}.FormTests.A_timeout_counts_virtual_time",
                $"{Tests}.SimulatedTests.A_process_cannot_be_searched",
                $"{Tests}.SimulatedTests.A_test_that_skips_itself_is_skipped",
                $"{Tests}.SimulatedTests.The_broken_lock_deadlocks",
                $"{Tests}.SimulatedTests.The_fixed_lock_passes",
                "Vigil.Samples.Unchanged.SimpleLockTests.Every_patient_user_gets_the_lock(False)",
                "Vigil.Samples.Unchanged.SimpleLockTests.Every_patient_user_gets_the_lock(True)",
            ],
            tests.Names.Where(static name => !name.Contains(".FeatureTests.", StringComparison.Ordinal)));
        Assert.NotNull((await tests.SearchAsync(tests.Names[^2])).Failure);
        Assert.Null((await tests.SearchAsync(tests.Names[^1])).Failure);
    }

    [Fact]
    public async Task A_mark_sets_the_budget_and_demands_a_search()
    {
        const string Marked = $"{Tests}.SimulatedTests";
        var tests = await ControlledTests.OpenAsync(Assembly);
        var refused = await tests.SearchAsync($"{Marked}.A_process_cannot_be_searched", new ScheduleOptions());
        var limited = await tests.SearchAsync($"{Marked}.The_fixed_lock_passes", new ScheduleOptions());

        Assert.Matches("but can't be searched", (await tests.RunUnsearchedAsync(refused, default)).Unchecked);
        Assert.Equal(50, limited.Executions);
    }

    [Fact]
    public void A_mark_keeps_conditions_explicit_tests_and_timeouts()
    {
        var (_, output, _) = Programs.Of("dotnet", Assembly, "-class", $"{Tests}.FormTests", "-explicit", "on").Run();

        Assert.Contains("Total: 3, Errors: 0, Failed: 2, Skipped: 0", output, StringComparison.Ordinal);
        Assert.Equal(2, output.Split("BROKEN    The test is deadlocked").Length - 1);
    }

    [Fact]
    public async Task Assembly_and_collection_fixtures_are_created()
    {
        var tests = await ControlledTests.OpenAsync(Assembly);
        var result = await tests.SearchAsync(
            $"{Tests}.FixtureTests.Assembly_and_collection_fixtures_are_created", executions: 5);
        Assert.Null(result.Failure?.Text);
    }

    /// <summary>xunit's own runner is the reference.</summary>
    [Fact]
    public async Task Rows_skips_contexts_and_cleanup_work_as_in_xunit_3()
    {
        var (_, output, _) = Programs.Of("dotnet", Assembly, "-class", $"{Tests}.FeatureTests").Run();
        Assert.Contains("Total: 9, Errors: 0, Failed: 0, Skipped: 2, Not Run: 1", output, StringComparison.Ordinal);
        var tests = await ControlledTests.OpenAsync(Assembly);
        var names =
            tests.Names.Where(static name => name.Contains(".FeatureTests.", StringComparison.Ordinal)).ToList();
        var conditional = $"{Tests}.FeatureTests.Skipped_since_its_condition_holds";
        Assert.True(names.Remove(conditional));
        Assert.Equal(
            "The test skips itself: It does not apply.",
            (await tests.SearchAsync(conditional, new ScheduleOptions())).NotSearched);
        Assert.Equal(6, names.Count);
        foreach (var name in names)
        {
            Assert.Null((await tests.SearchAsync(name, executions: 3)).Failure?.Text);
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_test_marked_Simulated_is_searched_by_the_xunit_3_runner()
    {
        var (exitCode, output, _) = Programs.Of("dotnet", Assembly, "-class", $"{Tests}.SimulatedTests").Run();
        Assert.Equal(1, exitCode);
        Assert.Contains("Total: 4, Errors: 0, Failed: 2, Skipped: 1", output, StringComparison.Ordinal);
        Assert.Contains("BROKEN    The test is deadlocked", output, StringComparison.Ordinal);
        Assert.Contains("VIGIL_TEST_SEED=", output, StringComparison.Ordinal);
    }
}
