using Vigil.Server;
using Vigil.Tests.Impl.Node;
using Xunit;

namespace Vigil.Tests.Impl.Server;

public sealed class LineRateTests
{
    [Fact]
    public void Lines_above_the_rate_are_dropped_and_counted_in_the_next_line()
    {
        var time = new ManualTime();
        var rate = new LineRate(time, linesMax: 2, TimeSpan.FromSeconds(10));
        Assert.Equal([0L, 0L, null, null, null], Take(5));
        time.Pass(seconds: 9);
        Assert.Equal([null], Take(1));
        time.Pass(seconds: 1);
        Assert.Equal([4L, 0L, null], Take(3));
        time.Pass(seconds: 100);
        Assert.Equal([1L, 0L], Take(2));

        long?[] Take(int times) => [.. Enumerable.Range(0, times).Select(_ => rate.Take())];
    }
}
