using Vigil.Sim.Testing;
using Vigil.Simulation.Xunit;
using Xunit;

namespace Vigil.Samples.Configuration.Tests;

public sealed class ServiceTests
{
    [Simulated]
    public async Task An_acknowledged_setting_survives_power_cuts(SimWorld world)
    {
        world.Start("service", process => process.RunMainAsync(typeof(Program).Assembly, ["--urls", "http://*:80"]));
        var faults = world.Disturb(new() { Kinds = Disturbances.PowerCut });

        using var http = new HttpClient { BaseAddress = new("http://service"), Timeout = TimeSpan.FromSeconds(3) };
        await RetryAsync(() => http.PutAsync("config/Greeting", new StringContent("Grüß Gott")));
        await faults;
        Assert.Equal("Grüß Gott", await RetryAsync(() => http.GetAsync("config/Greeting")));
    }

    private static async Task<string> RetryAsync(Func<Task<HttpResponseMessage>> send)
    {
        while (true)
        {
            try
            {
                using var response = await send();
                return await response.Content.ReadAsStringAsync();
            }
            catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
            {
                await Task.Delay(TimeSpan.FromSeconds(1));
            }
        }
    }
}
