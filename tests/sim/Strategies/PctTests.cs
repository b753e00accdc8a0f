using Vigil.Sim.Engine;
using Xunit;

namespace Vigil.Tests.Sim.Strategies;

/// <summary>
/// PCT keeps its probabilistic guarantee (Burckhardt et al. 2010), and an almost correct variant doesn't.
/// </summary>
[Trait("Category", "Slow")]
public sealed class PctTests
{
    private const int Executions = 4000;

    /// <summary>The guaranteed number of failures, less five standard deviations.</summary>
    [Theory]
    [InlineData(1, 2, 0)]
    [InlineData(1, 5, 3)]
    [InlineData(2, 2, 0)]
    [InlineData(2, 2, 6)]
    [InlineData(2, 4, 4)]
    [InlineData(3, 2, 0)]
    [InlineData(3, 2, 3)]
    [InlineData(3, 3, 1)]
    public void PCT_finds_bugs_of_a_given_depth_with_the_guaranteed_probability(int depth, int threads, int padding)
    {
        var program = Planted.Alternation(depth, threads, padding);
        var (choices, lanes) = Planted.Measure(program);
        var failures = Planted.Failures(
            program, seed => new PctChooser(seed, depth, choices, isFair: false), Executions);
        Assert.True(
            failures >= Least(lanes, choices, depth),
            $"{failures} of {Executions}, {Least(lanes, choices, depth):0.0} were promised: {lanes} lanes, "
                + $"{choices} choices.");
    }

    /// <summary>
    /// With one priority change point too few, PCT can't find deeper bugs, and the test above would fail.
    /// </summary>
    [Theory]
    [InlineData(2, 2, 0)]
    [InlineData(2, 4, 4)]
    [InlineData(3, 2, 0)]
    public void PCT_with_one_change_point_too_few_misses_the_guarantee(int depth, int threads, int padding)
    {
        var program = Planted.Alternation(depth, threads, padding);
        var (choices, lanes) = Planted.Measure(program);
        var failures = Planted.Failures(
            program, seed => new PctChooser(seed, depth - 1, choices, isFair: false), Executions);
        Assert.True(failures < Least(lanes, choices, depth), $"{failures} of {Executions} all the same.");
    }

    [Fact]
    public void Fair_PCT_eventually_runs_every_thread()
    {
        var (choices, _) = Planted.Measure(Planted.Spinning);
        Assert.Equal(
            0, Planted.Failures(Planted.Spinning, seed => new PctChooser(seed, 3, choices, isFair: true), 300));
        Assert.True(
            Planted.Failures(Planted.Spinning, seed => new PctChooser(seed, 3, choices, isFair: false), 30) > 0,
            "The unfair kind always ended too, so the program proves nothing.");
    }

    private static double Least(int lanes, int choices, int depth)
    {
        var chance = PctBound.OfOne(lanes, choices, depth);
        return (Executions * chance) - (5 * Math.Sqrt(Executions * chance * (1 - chance)));
    }
}
