using Vigil.Sim.Cli;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Sim.Strategies;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Estimates;

/// <summary>The probabilistic guarantee of PCT is stated only for executions that it covers.</summary>
[Trait("Category", "Slow")]
public sealed class PctShareTests
{
    [SeededProperty]
    public void The_sum_of_shares_does_not_depend_on_their_order(byte[] sizes)
    {
        PctShare[] shares =
            [.. sizes.Select(size => size % 4 == 0 ? default : new PctShare(1, size, size + 2, size + 1))];
        var left = shares.Aggregate(default(PctShare), (sum, one) => sum.Plus(one));
        var right = shares.Reverse().Aggregate(default(PctShare), (sum, one) => one.Plus(sum));
        var halves = Sum(shares.Take(sizes.Length / 2)).Plus(Sum(shares.Skip(sizes.Length / 2)));
        Assert.Equal((left, left), (right, halves));
        var there = shares.Where(share => share.Executions > 0).ToArray();
        Assert.Equal(there.Length, left.Executions);
        if (there.Length > 0)
        {
            Assert.Equal(
                (there.Max(share => share.Lanes), there.Max(share => share.Choices), there.Min(share => share.Reach)),
                (left.Lanes, left.Choices, left.Reach));
        }

        static PctShare Sum(IEnumerable<PctShare> shares) =>
            shares.Aggregate(default(PctShare), (sum, one) => sum.Plus(one));
    }

    [Fact]
    public void Without_executions_nothing_is_guaranteed() => Assert.Equal(0, default(PctShare).Promise(3));

    /// <summary>
    /// One thread has many steps before the other's only step: a bug of depth 1. Set to depth 3, PCT changes
    /// priorities in between, more often than the guarantee for depth 1 allows. It keeps that for depth 3.
    /// </summary>
    [Fact]
    public void PCT_for_a_greater_depth_does_not_keep_the_guarantee_for_a_lesser_one()
    {
        const int Executions = 2000;
        var (choices, lanes) = Planted.Measure(Late);
        var failures = Planted.Failures(Late, seed => new PctChooser(seed, 3, choices, isFair: false), Executions);
        var asLesser = Planted.Failures(Late, seed => new PctChooser(seed, 1, choices, isFair: false), Executions);
        var chance = PctBound.OfOne(lanes, choices, 1);
        var least = (chance * Executions) - (3 * Math.Sqrt(Executions * chance * (1 - chance)));
        Assert.True(failures < least, $"{failures} of {Executions}; {least} are promised at depth 1.");
        Assert.True(asLesser >= least, $"{asLesser} of {Executions}; {least} are promised.");
        Assert.True(failures >= PctBound.OfOne(lanes, choices, 3) * Executions, $"{failures} of {Executions}");
    }

    /// <summary>The first execution of a search only collects a profile, so the guarantee doesn't cover it.</summary>
    [Theory]
    [InlineData(Strategy.Pct2, 2, 39)]
    [InlineData(Strategy.Pct3, 3, 39)]
    [InlineData(Strategy.FairPct3, 3, 39)]
    [InlineData(Strategy.Random, null, 0)]
    [InlineData(Strategy.Portfolio, null, 0)]
    public void A_sweep_states_the_guarantee_for_executions_chosen_by_PCT(Strategy strategy, int? depth, int executions)
    {
        var result = new SweepTotals();
        SuiteSearch.Of(new(SuiteCatalog.Server), executions: 40, strategy).Run(result.Add);
        var share = result.Counts.Pct;
        var pct = result.ToStop(strategy).Pct;
        Assert.Equal(depth, pct?.Depth);
        if (depth is { } d)
        {
            Assert.Equal(executions, share.Executions);
            Assert.InRange(share.Reach, 1, share.Choices - 1);
            Assert.Equal(PctBound.OfMany(share.Lanes, share.Choices, d, executions), pct?.Chance);
        }
    }

    [Fact]
    public void A_failed_sweep_states_no_guarantee_and_no_bound()
    {
        var counts = new SweepCounts(5, 5, 5, 5, 5, TimeSpan.Zero) { Pct = new PctShare(4, 3, 10, 9) };
        var kinds = new SpeciesCounts();
        kinds.Add(1, times: 5);
        var held = SweepStop.Of(counts, kinds, kinds, Strategy.Pct2, hasFailed: false);
        var broke = SweepStop.Of(counts, kinds, kinds, Strategy.Pct2, hasFailed: true);
        Assert.Equal((0.6, counts.Pct.Promise(2)), (held.FailureChanceMax, held.Pct?.Chance));
        Assert.Null(broke.FailureChanceMax);
        Assert.Null(broke.Pct);
    }

    [Theory]
    [InlineData(Strategy.Random, false)]
    [InlineData(Strategy.Pos, false)]
    [InlineData(Strategy.CoyoteRandom, false)]
    [InlineData(Strategy.Pct3, true)]
    [InlineData(Strategy.QLearning, true)]
    [InlineData(Strategy.Mutation, true)]
    [InlineData(Strategy.Portfolio, true)]
    public void Learning_strategies_are_marked_in_the_estimate(Strategy strategy, bool learns) =>
        Assert.Equal(learns, SweepStop.Of(default, new(), new(), strategy, hasFailed: false).Learns);

    private static async Task Late(Threads t)
    {
        var isLate = t.NewCell(false);
        await t.RunAll([("long", Long), ("short", Short)]);

        async Task Long()
        {
            var own = t.NewCell(0);
            for (var i = 0; i < 30; i++)
            {
                await own.Write(i);
            }

            await isLate.Write(true);
        }

        async Task Short() => t.Assert(!await isLate.Read(), "the long one is not there first");
    }
}
