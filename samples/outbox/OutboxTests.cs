using Vigil.Sim.Testing;
using Vigil.Simulation.Xunit;
using Xunit;

namespace Vigil.Samples.Outbox;

public sealed class OutboxTests
{
    [Simulated]
    public Task Each_order_is_reserved_once(SimWorld world) => RunAsync(world, bug: "none");

    [Simulated]
    public Task A_kill_loses_an_order_that_is_marked_too_early(SimWorld world) => RunAsync(world, "marks-first");

    [Simulated]
    public Task A_retry_doubles_a_reservation(SimWorld world) => RunAsync(world, "not-idempotent");

    private static async Task RunAsync(SimWorld world, string bug)
    {
        string[] flags = ["--urls", "http://*:80", "--stock", "http://stock", "--bug", bug];
        world.Start("orders", _ => OrdersProgram.Main(flags));
        world.Start("stock", _ => StockProgram.Main(flags));
        var faults = world.Disturb(new() { Kinds = Disturbances.Restart | Disturbances.Partition });

        using var http = new HttpClient();
        await http.RetryAsync(HttpMethod.Put, "http://orders/orders/tea");
        await faults;
        await Task.Delay(TimeSpan.FromSeconds(10));
        Assert.Equal("tea", await http.RetryAsync(HttpMethod.Get, "http://stock/reservations"));
    }
}
