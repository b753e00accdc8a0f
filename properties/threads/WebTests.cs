using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Vigil.Api;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Properties.Threads;

/// <summary>Kestrel and its clients over sockets, as applications use them.</summary>
public sealed class WebTests
{
    private static readonly X509Certificate2 Certificate =
        new CertificateRequest("CN=localhost", ECDsa.Create(ECCurve.NamedCurves.nistP256), HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_page_is_served(bool usesTls)
    {
        await using var app = Build(HttpProtocols.Http1, usesTls);
        app.MapGet("/", static () => "hello");
        await app.StartAsync();
        using var client = new HttpClient(Handler());
        Assert.Equal("hello", await client.GetStringAsync(new Uri(app.Urls.Single())));
        await app.StopAsync();
    }

    [Fact]
    public async Task A_call_of_gRPC_is_answered()
    {
        await using var app = Build(HttpProtocols.Http2, usesTls: true);
        app.MapVigil();
        await app.StartAsync();
        using (var channel = GrpcChannel.ForAddress(
            app.Urls.Single(), new GrpcChannelOptions { HttpHandler = Handler(), DisposeHttpClient = true }))
        {
            Assert.Equal(
                1, (await new Maintenance.MaintenanceClient(channel).StatusAsync(new StatusRequest())).Header.Revision);
        }

        await app.StopAsync();
    }

    private static WebApplication Build(HttpProtocols protocols, bool usesTls)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddRouting().AddVigil();
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listener =>
        {
            listener.Protocols = protocols;
            _ = usesTls ? listener.UseHttps(Certificate) : listener;
        }));
        return builder.Build();
    }

    private static SocketsHttpHandler Handler() => new()
    {
        UseProxy = false,
        SslOptions = { RemoteCertificateValidationCallback = static (_, shown, _, _) => Certificate.Equals(shown) },
    };
}
