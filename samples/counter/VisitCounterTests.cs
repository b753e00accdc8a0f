using Xunit;

namespace Vigil.Samples.Counter;

public sealed class VisitCounterTests
{
    [Fact]
    public async Task Every_visit_is_counted()
    {
        var counter = new VisitCounter();
        await Task.WhenAll(Task.Run(counter.Add), Task.Run(counter.Add));
        Assert.Equal(2, counter.Total);
    }
}
