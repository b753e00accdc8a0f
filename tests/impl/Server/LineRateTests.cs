using Microsoft.Extensions.Time.Testing;
using Vigil.Replica;
using Xunit;

namespace Vigil.Tests.Impl.Server;

public sealed class LineRateTests
{
    [Fact]
    public void Lines_above_the_rate_are_dropped_and_counted_in_the_next_line()
    {
        var time = new FakeTimeProvider();
        var rate = new LineRate(time, maxLines: 2, TimeSpan.FromSeconds(10));
        Assert.Equal([0L, 0L, null, null, null], Take(5));
        time.Advance(TimeSpan.FromSeconds(9));
        Assert.Equal([null], Take(1));
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal([4L, 0L, null], Take(3));
        time.Advance(TimeSpan.FromSeconds(100));
        Assert.Equal([1L, 0L], Take(2));

        long?[] Take(int times) => [.. Enumerable.Range(0, times).Select(_ => rate.Take())];
    }
}
