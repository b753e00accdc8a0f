using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>
/// The tests of NUnit, MSTest and TUnit are found, set up, skipped and cleaned up as by their runners.
/// </summary>
[Trait("Category", "Slow")]
public sealed class OtherFrameworksTests
{
    private const string Tests = "Vigil.Fixtures.Frameworks";

    private static readonly Lazy<Task<ControlledTests>> Opened = TestAssembly.Open(Tests);

    [Theory]
    [InlineData("Second_try", "[Retry]")]
    [InlineData("Context", "TestContext.Current")]
    public async Task A_test_that_needs_the_engine_of_TUnit_is_not_searched(string test, string what) => Assert.Equal(
        $"The test needs {what}, which only its test framework's runner provides.",
        (await (await Opened.Value).SearchAsync($"{Tests}.EngineTests.{test}", new ScheduleOptions())).NotSearched);

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_retry_of_TUnit_does_not_hide_a_race() => Assert.True(
        (await (await Opened.Value).SearchAsync($"{Tests}.EngineTests.Flaky", new ScheduleOptions())).IsRed);

    [Fact]
    public async Task A_matrix_of_TUnit_has_a_test_for_each_combination()
    {
        const string Matrix = $"{Tests}.EngineTests.Matrix";
        var tests = await Opened.Value;
        Assert.Equal(
            [$"{Matrix}(1, False)", $"{Matrix}(1, True)", $"{Matrix}(2, True)"],
            tests.Names.Where(static name => name.StartsWith(Matrix, StringComparison.Ordinal)));
        Assert.False((await tests.SearchAsync($"{Matrix}(2, True)", executions: 1)).IsRed);
    }

    [Theory]
    [InlineData("NUnitTests")]
    [InlineData("MSTestTests")]
    [InlineData("TUnitTests")]
    public async Task Each_test_has_the_outcome_that_it_should(string type)
    {
        var tests = await Opened.Value;
        var prefix = $"{Tests}.{type}.";
        List<(string, string)> outcomes = [];
        foreach (var name in tests.Names.Where(name => name.StartsWith(prefix, StringComparison.Ordinal)))
        {
            var result = await tests.SearchAsync(name, new ScheduleOptions());
            var output = result.Failure?.Text.Split('\n').Single(static line => line is ['o', 'u', 't', ..]);
            outcomes.Add(
                (name[prefix.Length..], output ?? result.NotSearched?.Split(':')[0] ?? result.Restart ?? "passed"));
        }

        Assert.Equal(
            [
                ("Lost_update", "output    after class test"), ("Row(1)", "passed"), ("Set_up", "passed"),
                ("Skips_itself", "The test skips itself"), ("Source(1)", "passed"), ("Source(2)", "passed"),
            ],
            outcomes);
    }
}
