using Vigil.Sim.Engine;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Estimates;

/// <summary>Estimates of what a sweep has not seen yet, compared with known numbers.</summary>
public sealed class CoverageEstimateTests
{
    [Fact]
    public void Kinds_are_counted_separately()
    {
        var counts = new SpeciesCounts();
        Assert.True(counts.Add(7));
        Assert.False(counts.Add(7));
        Assert.True(counts.Add(8));
        Assert.True(counts.Add(9, times: 3));
        Assert.Equal((6L, 3, 1, 1), (counts.Executions, counts.Seen, counts.Singletons, counts.Doubletons));
    }

    [SeededProperty]
    public void Counts_do_not_depend_on_the_order_of_additions(byte[] kinds)
    {
        var one = new SpeciesCounts();
        foreach (var kind in kinds)
        {
            one.Add(kind);
        }

        var grouped = new SpeciesCounts();
        foreach (var (kind, times) in kinds.CountBy(kind => kind))
        {
            grouped.Add(kind, times);
        }

        Assert.Equal(CoverageEstimate.Of(one), CoverageEstimate.Of(grouped));
        Assert.Equal(kinds.Distinct().Count(), one.Seen);
        Assert.Equal(kinds.GroupBy(kind => kind).Count(group => group.Count() == 2), one.Doubletons);
    }

    /// <summary>A worked example: 100 executions and 40 kinds, of which 20 were seen once and 10 twice.</summary>
    [Fact]
    public void The_estimates_follow_the_published_formulas()
    {
        var answer = new CoverageEstimate(100, 40, 20, 10);
        Assert.Equal(0.2, answer.NewChance, 12);
        Assert.Equal(40 + (0.99 * 20 * 20 / 20), answer.Total, 12);
        Assert.Equal(0.03, answer.FailureChanceMax, 12);
        var more = answer.ExecutionsTo(0.99);
        Assert.NotNull(more);
        Assert.Equal(100 * 20 / 20.0 * Math.Log(19.8 / (0.01 * 59.8)), more.Value, 9);
        var rare = answer.ExecutionsToNewChance(0.01);
        Assert.NotNull(rare);
        Assert.Equal((Math.Log(0.05) / Math.Log(1980.0 / 2000)) - 1, rare.Value, 9);
    }

    [Fact]
    public void If_every_kind_was_seen_often_nothing_new_is_expected()
    {
        var answer = new CoverageEstimate(1000, 12, 0, 0);
        Assert.Equal((0.0, 12.0), (answer.NewChance, answer.Total));
        Assert.Equal((0.0, 0.0), (answer.ExecutionsTo(0.99), answer.ExecutionsToNewChance(0.01)));
    }

    [Fact]
    public void Without_repeated_kinds_no_remaining_effort_is_estimated()
    {
        var answer = new CoverageEstimate(50, 50, 50, 0);
        Assert.Equal(1.0, answer.NewChance);
        Assert.Null(answer.ExecutionsTo(0.99));
        Assert.Null(answer.ExecutionsToNewChance(0.01));
    }

    [SeededProperty]
    public void No_estimate_is_below_the_number_of_kinds_seen(ushort once, ushort twice, ushort often)
    {
        var executions = once + (2L * twice) + (3L * often);
        var answer = new CoverageEstimate(executions, once + twice + often, once, twice);
        Assert.True(answer.Total >= answer.Seen);
        Assert.InRange(answer.NewChance, 0, 1);
        Assert.True(answer.ExecutionsTo(0.99) is null or >= 0);
        Assert.True(answer.ExecutionsToNewChance(0.01) is null or >= 0);
    }

    [Fact]
    public void The_PCT_bound_is_the_one_proven_in_its_paper()
    {
        Assert.Equal(1.0 / 4, PctBound.OfOne(4, 100, 1), 12);
        Assert.Equal(1.0 / 40_000, PctBound.OfOne(4, 100, 3), 12);
        Assert.Equal(0, PctBound.OfMany(4, 100, 2, 0));
        Assert.Equal(1 - Math.Pow(1 - (1.0 / 400), 1000), PctBound.OfMany(4, 100, 2, 1000), 12);
    }
}
