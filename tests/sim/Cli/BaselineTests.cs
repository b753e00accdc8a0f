using Vigil.Sim.Cli;
using Vigil.Sim.RaceFinder;
using Xunit;

namespace Vigil.Tests.Sim.Cli;

/// <summary>A baseline line names its tests as users and test frameworks write them.</summary>
public sealed class BaselineTests
{
    private static readonly string[] Tests =
        ["Shop.Count", "Shop.Row(tea, 1)", "Shop.Row(tea, 1) #2", "Shop.Row(C# \"5\", 2)", @"Shop.Row(a\nb, 3)"];

    [Theory]
    [InlineData("Shop.Count  # issue 12", 0)]
    [InlineData("Shop.Row#flaky", 1, 2, 3, 4)]
    [InlineData("Shop.Row(tea, 1) #2", 2)]
    [InlineData("""Shop.Row(name: "tea", count: 1) # xunit""", 1)]
    [InlineData("""Shop.Row("tea",1)""", 1)]
    [InlineData("""Shop.Row(name: "C# \"5\"", count: 2)""", 3)]
    [InlineData("""Shop.Row(name: "a\nb", count: 3)""", 4)]
    [InlineData("Shop.Row(coffee, 1)")]
    public void A_line_matches_its_tests_or_is_reported(string line, params int[] expected)
    {
        var baseline = new Baseline([(line, "known.txt:1")], Tests);
        var known = Tests.Where(test => baseline.Apply(Failure(test)).Outcome == Outcome.Known);
        Assert.Equal(expected.Select(static index => Tests[index]), known);
        Assert.Equal(expected.Length == 0 ? 1 : 0, baseline.Warnings.Count);
    }

    private static TestVerdict Failure(string test) => new(new ControlledResult(test, 1, 1), Outcome.Broken, default);
}
