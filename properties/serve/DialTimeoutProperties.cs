using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Sim.Testing;
using Vigil.Simulation.Xunit;
using Xunit;

namespace Vigil.Properties.Serve;

/// <summary>A request that can't connect in time was never sent, so the client tries the next endpoint.</summary>
[Trait("Category", "Long")]
public sealed class DialTimeoutProperties
{
    [Simulated(Escalates = false, Executions = 3)]
    public async Task A_write_fails_over_if_the_TLS_handshake_times_out(SimWorld world)
    {
        var paused = world.Start("paused", ServeAsync);
        world.Start("healthy", ServeAsync);
        await Task.Delay(TimeSpan.FromSeconds(5));
        paused.Pause();
        await using var client = VigilChannel.Connect(
            ["https://paused:2379", "https://healthy:2379"],
            new VigilClientOptions(),
            new VigilChannelOptions { Tls = new VigilTlsOptions { SkipVerification = true } });

        var response = await client.PutAsync("key", "value", default);

        Assert.Equal(2, response.Header.Revision);
    }

    private static Task ServeAsync(MachineProcess process) => ServeMember.VigilAsync(
        process, "serve", "--data-dir=data", "--auto-tls", "--listen-client-urls=https://0.0.0.0:2379");
}
