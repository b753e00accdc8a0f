using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Vigil.Core;
using Vigil.Server;
using Vigil.Server.Hosting;

namespace Vigil.Tests.Impl.Server;

/// <summary>A generic host with a durable member and without a port.</summary>
internal static class DurableHost
{
    /// <summary>Starts the host, passes its services to <paramref name="use"/>, and disposes it.</summary>
    public static async Task UseAsync(string directory, Func<WatchableStore, ICluster, Task> use)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddVigil(options => options.DataDir = directory);
        using var host = builder.Build();
        await host.StartAsync();
        await use(host.Services.GetRequiredService<WatchableStore>(), host.Services.GetRequiredService<ICluster>());
        await host.StopAsync();
    }
}
