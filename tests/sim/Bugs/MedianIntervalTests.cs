using Vigil.Sim.Sweeps;
using Xunit;

namespace Vigil.Tests.Sim.Bugs;

/// <summary>
/// Medians and their confidence intervals, compared with ranks from published tables of the binomial distribution.
/// </summary>
public sealed class MedianIntervalTests
{
    [Theory]
    [InlineData(1, 1, 1, 1)]
    [InlineData(5, 3, 1, 5)]
    [InlineData(6, 4, 1, 6)]
    [InlineData(10, 6, 2, 9)]
    [InlineData(30, 16, 10, 21)]
    [InlineData(100, 51, 40, 61)]
    public void Confidence_intervals_match_the_published_ranks(int count, int median, int low, int high)
    {
        var of = MedianInterval.Of(Enumerable.Range(1, count).Reverse().Select(value => (double)value));
        Assert.Equal(new MedianInterval(median, low, high, count), of);
    }

    [Fact]
    public void Searches_without_a_result_count_as_infinite()
    {
        var of = MedianInterval.Of([3, double.PositiveInfinity, 1]);
        Assert.Equal(3, of.Median);
        Assert.Equal(double.PositiveInfinity, of.Worst);
    }

    [Fact]
    public void The_median_of_no_values_is_refused() => Assert.Throws<ArgumentException>(() => MedianInterval.Of([]));
}
