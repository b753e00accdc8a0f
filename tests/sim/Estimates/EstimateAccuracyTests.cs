using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Suites;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Estimates;

/// <summary>Estimates compared with scopes whose classes are all known.</summary>
[Trait("Category", "Long")]
public sealed class EstimateAccuracyTests
{
    /// <summary>The number of executions; those after an estimate measure how good it was.</summary>
    private const int Measured = 40_000;

    /// <summary>
    /// The estimated chance of a new class may deviate by three standard deviations, both of the estimate (Esty 1983)
    /// and of its measurement. The estimated total and the remaining effort are lower bounds on average; this far
    /// from the end they are always below the true values.
    /// </summary>
    [Theory]
    [InlineData("put", 41_400)]
    [InlineData("compact", 51_864)]
    [InlineData("blocked", 13_210)]
    public void The_estimated_chance_is_accurate_and_the_total_is_a_lower_bound(string name, int truth)
    {
        var scope = Scope.Find(name) ?? throw Invariant.Unreachable($"{name} is a scope.");
        var classes = Enumerable.Range(0, Measured)
            .Select(seed => scope.Run(new ChoiceStream(new RandomOrder((ulong)seed)), default).Class).ToArray();
        var later = new HeldOut(classes);
        var counts = new SpeciesCounts();
        var checkedAt = 0;
        foreach (var one in classes)
        {
            counts.Add(one);
            if (counts.Executions is not (300 or 1000 or 3000 or 10_000))
            {
                continue;
            }

            checkedAt++;
            var answer = CoverageEstimate.Of(counts);
            var newChance = later.NewChance((int)answer.Executions);
            var noise = 3 * Math.Sqrt(
                ((answer.Singletons + (2.0 * answer.Doubletons)) / Math.Pow(answer.Executions, 2))
                + (newChance * (1 - newChance) / (Measured - answer.Executions)));
            Assert.InRange(answer.NewChance, newChance - noise, newChance + noise);
            Assert.InRange(answer.Total, answer.Seen, truth);
            if (counts.Executions <= 3000)
            {
                // Later estimates exceed the executions run here, which then can't show whether they are too high.
                Assert.True(
                    answer.ExecutionsTo(0.99) < Measured - counts.Executions,
                    $"{answer.ExecutionsTo(0.99)} more executions were thought to be enough, which is no lower bound.");
            }
        }

        Assert.Equal(4, checkedAt);
        Assert.True(counts.Seen < truth * 0.99, "Then the last claim above is not one.");
    }
}
