using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>Every kind of test that xunit supports has the same result under simulation.</summary>
[Trait("Category", "Slow")]
public sealed class XunitFeatureTests
{
    private const string Tests = "Vigil.Fixtures.Kinds";
    private const int Executions = 5;

    private static readonly string Assembly = Support.TestAssembly.PathOf(Tests);

    private static readonly Lazy<Task<ControlledTests>> Opened = new(() => ControlledTests.OpenAsync(Assembly));

    [Theory]
    [InlineData("TheoryTests.Array_argument([1])")]
    [InlineData("TheoryTests.Row_with_a_different_text_in_each_process(row 1)")]
    [InlineData("TheoryTests.Number_converted_to_decimal(9.99)")]
    [InlineData("TheoryTests.Text_converted_to_Guid_and_DateTime(6f9619ff-8b86-d011-b42d-00c04fc964ff, 2026-01-31)")]
    [InlineData("TheoryTests.Params_array(3, [1, 2])")]
    [InlineData("TheoryTests.Optional_parameter(1, 7)")]
    [InlineData("TheoryTests.Inferred_type_argument(a)")]
    [InlineData("FixtureTests.Collection_and_class_fixtures_are_created")]
    [InlineData("TheoryTests.Row_that_the_test_changes")]
    [InlineData("LifetimeTests.Private_fact")]
    [InlineData("LifetimeTests.Attribute_runs_before_the_test")]
    [InlineData("AsyncTests.Async_void_passes")]
    [InlineData("ProcessTests.Files_next_to_the_test_assembly_are_found")]
    [InlineData("ProcessTests.Stdout_can_be_written_to")]
    [Trait("Category", "Long")]
    public async Task A_passing_test_of_each_kind_passes_under_simulation(string test)
    {
        var result = await SearchAsync(test);
        Assert.Null(result.Failure?.Text);
        Assert.Equal(Executions, result.Executions);
    }

    [Theory]
    [InlineData("TheoryTests.Array_argument([2])", "Assert.Equal() Failure")]
    [InlineData("TheoryTests.Rows_with_the_same_text", "Assert.Equal() Failure")]
    [InlineData("TheoryTests.Row_source_that_throws", "There are no rows.")]
    [InlineData("LifetimeTests.Assertion_is_not_hidden_by_the_cleanup", "Assert.Equal() Failure")]
    [InlineData("AsyncTests.Async_void_fails", "It is late.")]
    [InlineData("AsyncTests.FSharp_async_fails", "It is late.")]
    [Trait("Category", "Long")]
    public async Task A_failing_test_of_each_kind_fails_under_simulation(string test, string message)
    {
        var failure = (await SearchAsync(test)).Failure;
        Assert.Contains(message, failure?.Message, StringComparison.Ordinal);
        Assert.Null(failure?.Doubt);
    }

    [Fact]
    public async Task A_fact_in_an_internal_class_is_no_test() =>
        Assert.DoesNotContain((await Opened.Value).Names, name => name.Contains("Internal", StringComparison.Ordinal));

    [Fact]
    public void Theory_arguments_are_converted_to_the_parameter_types()
    {
        var (_, arguments) = TheoryArguments.Fit(((Delegate)Take).Method, ["2026-01-31", "Friday", 5, 7, "none"]);
        Assert.Equal([new DateTime(2026, 1, 31), DayOfWeek.Friday, DayOfWeek.Friday, 7L, "none"], arguments);

        static void Take(DateTime? day, DayOfWeek name, DayOfWeek? number, long? count, int other) =>
            Assert.Fail($"{day} {name} {number} {count} {other}");
    }

    /// <summary>Otherwise a search of thousands of executions would run out of memory.</summary>
    [Fact]
    public async Task Assemblies_loaded_for_an_execution_are_unloaded_after_it()
    {
        var result = await (await Opened.Value).SearchAsync(
            $"{Tests}.ProcessTests.Few_copies_of_the_assembly_are_loaded", executions: 60, resetsStatics: true);
        Assert.Null(result.Failure?.Text);
    }

    [Fact]
    public void A_test_that_exits_its_process_does_not_stop_the_others()
    {
        var (exitCode, output) = Run("ProcessTests.");
        Assert.Contains($"UNFINISHED  {Tests}.ProcessTests.Exits_the_process: ", output, StringComparison.Ordinal);
        Assert.Contains($"passed  {Tests}.ProcessTests.Stdout_can_be_written_to", output, StringComparison.Ordinal);
        Assert.Contains("1 could not be run to the end", output, StringComparison.Ordinal);
        Assert.Equal(2, exitCode);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Failures_of_tests_with_long_names_are_saved_to_separate_files()
    {
        var folder = Directory.CreateTempSubdirectory("vigil-kinds-");
        try
        {
            var (exitCode, output) = Run("Very_long_text", folder.FullName);
            Assert.Equal(1, exitCode);
            Assert.Contains("2 of 2 tests failed", output, StringComparison.Ordinal);
            Assert.Equal(2, folder.GetFiles("failures/*.schedule.json").Length);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<ControlledResult> SearchAsync(string test)
    {
        var tests = await Opened.Value;
        Assert.Contains($"{Tests}.{test}", tests.Names);
        return await tests.SearchAsync($"{Tests}.{test}", Executions);
    }

    private static (int ExitCode, string Output) Run(string filter, string? folder = null)
    {
        var (exitCode, output, _) = SimProcessRun.Of("run", Assembly, "--filter", filter, "-n", $"{Executions}")
            .WithWorkingDirectory(folder ?? Repository.Root)
            .Run();
        return (exitCode, output);
    }
}
