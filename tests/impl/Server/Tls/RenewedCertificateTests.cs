using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Tls;
using Xunit;

namespace Vigil.Tests.Impl.Server.Tls;

/// <summary>Replaced certificates are used for new connections, and open connections go on.</summary>
public sealed class RenewedCertificateTests : IAsyncLifetime
{
    private readonly TlsServer _server = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Fact]
    public async Task A_client_connects_with_its_replaced_certificate()
    {
        await _server.StartAsync(more: tls => tls with { TrustedCaFile = _server.Authority.CaFile });
        var own = _server.Stranger.Issue("client");
        await using var client = VigilChannel.Connect(
            [_server.Url],
            new VigilClientOptions { AttemptsMax = 1 },
            new VigilChannelOptions { Tls = _server.Client(own) });
        await Assert.ThrowsAsync<RpcException>(() => client.PutAsync("greeting", "hello", _server.Token));
        Replace(own);
        await client.PutAsync("greeting", "hello", _server.Token);
    }

    [Fact]
    public async Task A_member_keeps_its_connection_when_its_certificate_is_replaced()
    {
        var own = _server.Authority.Issue("member");
        var options = new TlsOptions
        {
            CertFile = own.Cert,
            KeyFile = own.Key,
            TrustedCaFile = _server.Authority.CaFile,
        };
        var connections = 0;
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(TimeProvider.System);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            listen.UseVigilTls(options);
            listen.Use(next => connection =>
            {
                Interlocked.Increment(ref connections);
                return next(connection);
            });
        }));
        await using var app = builder.Build();
        await app.StartAsync(_server.Token);
        using var channels = new PeerChannels(
            new PeerTls(options, TlsState.Open(options, "--peer-", []), static problem => Assert.Fail(problem)))
        {
            // On a busy machine, the first handshake of a process takes longer than a member waits.
            TimeLimit = TimeSpan.FromMinutes(1),
        };
        var member = new Api.Member { PeerURLs = { app.Urls.Single() } };
        var peer = new Api.Peers.Peer.PeerClient(channels.Connect(member));
        for (var i = 0; i < 3; i++)
        {
            // The server has no service, but it answers.
            var answer = await Assert.ThrowsAsync<RpcException>(() => peer.MembersAsync(
                new Api.Peers.MembersCall(), cancellationToken: _server.Token).ResponseAsync);
            Assert.Equal(StatusCode.Unimplemented, answer.StatusCode);
            Replace(own);
        }

        Assert.Equal(1, connections);
        await app.StopAsync(_server.Token);
    }

    private void Replace((string Cert, string Key) own)
    {
        var next = _server.Authority.Issue("next");
        File.Move(next.Cert, own.Cert, overwrite: true);
        File.Move(next.Key, own.Key, overwrite: true);
    }
}
