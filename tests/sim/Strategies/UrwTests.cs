using Vigil.Sim.Engine;
using Xunit;

namespace Vigil.Tests.Sim.Strategies;

/// <summary>The uniform random walk is uniform over interleavings.</summary>
public sealed class UrwTests
{
    [Theory]
    [InlineData(2, 6)]
    [InlineData(1, 9)]
    [InlineData(2, 2, 2)]
    [Trait("Category", "Long")]
    public void All_interleavings_are_equally_likely(params int[] writes)
    {
        var program = Planted.Writers(writes);
        var profile = Planted.Profile(program);
        var (kinds, tooMuch, spread) = Spread(writes, seed => new UrwChooser(seed, profile, interesting: null));
        Assert.True(spread < tooMuch, $"{spread:0} of at most {tooMuch:0} over {kinds} interleavings");
    }

    /// <summary>
    /// The chi-square statistic of the interleavings against a uniform distribution, and the value exceeded in one of
    /// a billion cases.
    /// </summary>
    private static (int Kinds, double TooMuch, double Spread) Spread(int[] writes, Func<ulong, IChooser> chooser)
    {
        var program = Planted.Writers(writes);
        var kinds = Interleavings(writes);
        var executions = kinds * 60;
        var times = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var seed = 0; seed < executions; seed++)
        {
            var order = Planted.OrderOf(program, chooser((ulong)seed));
            times[order] = times.GetValueOrDefault(order) + 1;
        }

        Assert.True(times.Count <= kinds, $"{times.Count} interleavings where there are {kinds}.");
        var expected = (double)executions / kinds;
        var spread = times.Values.Sum(count => (count - expected) * (count - expected) / expected)
            + ((kinds - times.Count) * expected);

        // Wilson and Hilferty's approximation of that quantile.
        var freedom = kinds - 1.0;
        var tooMuch = freedom * Math.Pow(1 - (2 / (9 * freedom)) + (6 * Math.Sqrt(2 / (9 * freedom))), 3);
        return (kinds, tooMuch, spread);
    }

    /// <summary>Each thread has one step for its start besides its writes.</summary>
    private static int Interleavings(int[] writes)
    {
        var (ways, steps) = (1.0, 0);
        foreach (var count in writes)
        {
            for (var i = 1; i <= count + 1; i++)
            {
                ways = ways * ++steps / i;
            }
        }

        return (int)Math.Round(ways);
    }
}
