using System.Net;
using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Kestrel reuses the objects of an HTTP/2 stream. An earlier call must not affect a later call.</summary>
public sealed class StreamReuseTests
{
    [Fact]
    public async Task A_call_is_answered_if_its_stream_was_scheduled_after_the_previous_response()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        var streams = new List<object>();
        await using var app = BuildHost(onRequest: context =>
        {
            lock (streams)
            {
                streams.Add(context.Features.GetRequiredFeature<IHttpResetFeature>());
            }
        });
        await app.StartAsync(timeout.Token);
        await using var client = VigilChannel.Connect(app.Urls.Single());

        // Kestrel reuses a stream only if its cleanup has finished before the next request arrives.
        for (var reuses = 0; reuses < 10;)
        {
            Assert.Equal(0, (await client.GetAsync("key", timeout.Token)).Count);
            lock (streams)
            {
                MarkAsScheduled(streams[^1]);
                reuses = streams.Count - streams.Distinct().Count();
            }
        }

        await app.StopAsync(timeout.Token);
    }

    /// <remarks>
    /// The client's window update arrives while the server writes the end of the response. A race between the two
    /// occurs in about one of 10,000 reads.
    /// </remarks>
    [Fact]
    [Trait("Category", "Long")]
    public async Task Every_read_that_slightly_exceeds_the_window_of_its_stream_is_answered()
    {
        const int Keys = 750;
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(20));
        await using var host = await VigilHost.StartForTestAsync(timeout.Token);
        await using var client = VigilChannel.Connect(host.Urls[0]);
        for (var key = 0; key < Keys; key++)
        {
            await client.PutAsync($"k{key:000}", new string('x', 90), timeout.Token);
        }

        for (var read = 0; read < 100_000; read++)
        {
            Assert.Equal(Keys, (await client.GetAsync(KeySelector.All, timeout.Token)).Kvs.Count);
        }
    }

    private static WebApplication BuildHost(Action<HttpContext> onRequest)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddVigil(options => options.InMemory = true);
        var app = builder.Build();
        app.Use(next => context =>
        {
            onRequest(context);
            return next(context);
        });
        app.MapVigil();
        return app;
    }

    /// <summary>Leaves a stream in the state that a late window update causes. Fails if Kestrel has changed.</summary>
    private static void MarkAsScheduled(object stream)
    {
        var output = stream.GetType().GetProperty("Output")?.GetValue(stream);
        var isScheduled = output?.GetType().GetField("_isScheduled", BindingFlags.Instance | BindingFlags.NonPublic);
        Assert.NotNull(isScheduled);
        isScheduled.SetValue(output, true);
    }
}
