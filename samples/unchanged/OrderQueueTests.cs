using Xunit;

namespace Vigil.Samples.Unchanged;

/// <summary>Orders arrive while the shop closes.</summary>
public class OrderQueueTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Every_accepted_order_is_shipped(bool isFixed)
    {
        var queue = new OrderQueue(isFixed);
        queue.Start();
        var orders = Enumerable.Range(1, 3).Select(
            order => Task.Run(async () => await queue.OrderAsync(order) ? order : 0));
        var taken = Task.WhenAll(orders);
        await Task.Delay(3);
        await queue.CloseAsync();
        Assert.Equal((await taken).Where(order => order > 0).Order(), queue.Shipped.Order());
    }
}
