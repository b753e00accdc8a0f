using System.Net;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server.Tls;

/// <summary>Which client certificates a server accepts, over real connections.</summary>
[Trait("Category", "Slow")]
public sealed class ClientCertificateTests : IAsyncLifetime
{
    private readonly TlsServer _server = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _server.DisposeAsync();

    /// <summary>As in etcd, a server with a trusted CA requires client certificates.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_client_certificate_of_a_trusted_authority_is_accepted(bool isAsked)
    {
        await _server.StartAsync(more: tls => Trusting(tls) with { ClientCertAuth = isAsked });
        Assert.Null(await _server.PutAsync(_server.Client(_server.Authority.Issue("client", hosts: []))));
        Assert.Equal(StatusCode.Unavailable, (await _server.PutAsync(_server.Client()))?.StatusCode);
    }

    [Fact]
    public async Task A_client_certificate_of_an_intermediate_authority_is_accepted()
    {
        using var between = new TestAuthority(_server.Folder, "between", _server.Authority);
        await _server.StartAsync(more: Trusting);
        Assert.Null(await _server.PutAsync(_server.Client(between.Issue("client", hosts: []))));
    }

    [Theory]
    [InlineData("none", "it has no certificate")]
    [InlineData("stranger", "of CN=client, issued by CN=stranger, which is not a trusted CA: --trusted-ca-file")]
    [InlineData("expired", "it has a certificate that expired at ")]
    [InlineData("server", "it has a certificate that is not for clients: clientAuth must be in its extended key usage")]
    [InlineData("revoked", "it has a certificate that was revoked: ")]
    [InlineData("listed", "it has a certificate that was revoked: ")]
    public async Task A_rejected_client_certificate_is_logged_with_the_reason(string what, string reason)
    {
        (string Cert, string Key)? client = what switch
        {
            "none" => null,
            "stranger" => _server.Stranger.Issue("client"),
            "expired" => _server.Authority.Issue("client", from: -3, until: -2),
            "server" => _server.Authority.Issue("client", usage: [TestAuthority.ForServers]),
            _ => _server.Authority.Issue("client"),
        };
        var revoked = _server.Authority.Revoke(
            isPem: what == "listed", client is { Cert: var cert } && what is "revoked" or "listed" ? [cert] : []);
        await _server.StartAsync(more: tls => Trusting(tls) with { CrlFile = revoked });
        Assert.Equal(StatusCode.Unavailable, (await _server.PutAsync(_server.Client(client)))?.StatusCode);
        Assert.Contains(_server.Log.Lines, line =>
            line.StartsWith("Warning", StringComparison.Ordinal) && line.Contains(reason, StringComparison.Ordinal));
        Assert.Null(await _server.PutAsync(_server.Client(_server.Authority.Issue("another"))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Every_list_of_a_file_applies(bool isPem)
    {
        var client = _server.Authority.Issue("client");
        var file = _server.Stranger.Revoke(isPem);
        File.AppendAllBytes(file, File.ReadAllBytes(_server.Authority.Revoke(isPem, client.Cert)));
        await _server.StartAsync(more: tls => Trusting(tls) with { CrlFile = file });
        Assert.NotNull(await _server.PutAsync(_server.Client(client)));
        Assert.Null(await _server.PutAsync(_server.Client(_server.Authority.Issue("another"))));
    }

    [Fact]
    public async Task A_client_certificate_can_be_revoked_while_the_server_runs()
    {
        var client = _server.Authority.Issue("client");
        var list = _server.Authority.Revoke(isPem: false);
        await _server.StartAsync(more: tls => Trusting(tls) with { CrlFile = list });
        Assert.Null(await _server.PutAsync(_server.Client(client)));
        _server.Authority.Revoke(isPem: false, client.Cert);
        Assert.NotNull(await _server.PutAsync(_server.Client(client)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Revoking_a_client_certificate_ends_its_open_watch()
    {
        var own = _server.Authority.Issue("client");
        var list = _server.Authority.Revoke(isPem: false);
        await _server.StartAsync(more: tls => Trusting(tls) with { CrlFile = list });
        using var shown = Seams.Hosting.CertificateFiles.Usable(X509Certificate2.CreateFromPemFile(own.Cert, own.Key));
        using var channel = Direct.Channel(_server.Url, RawHttp2.AnyCertificate, shown);
        using var watch = new Api.Watch.WatchClient(channel).Watch();
        await watch.RequestStream.WriteAsync(new() { CreateRequest = new() });
        Assert.True(await watch.ResponseStream.MoveNext(_server.Token));

        _server.Authority.Revoke(isPem: false, own.Cert);

        await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext(_server.Token));
        Assert.Contains(_server.Log.Lines, line => line.Contains("was closed: it has a certificate that was revoked"));
    }

    [Theory]
    [InlineData("localhost", null, true)]
    [InlineData("example.com", null, false)]
    [InlineData(null, "client", true)]
    [InlineData(null, "other", false)]
    public async Task Certificates_can_be_restricted_to_a_host_or_common_name(string? host, string? name, bool isServed)
    {
        await _server.StartAsync(more: tls => Trusting(tls) with { AllowedHostName = host, AllowedCommonName = name });
        Assert.Equal(isServed, await _server.PutAsync(_server.Client(_server.Authority.Issue("client"))) is null);
    }

    /// <summary>The check that members apply to each other's certificates.</summary>
    [Theory]
    [InlineData(true, "127.0.0.1")]
    [InlineData(true, "10.0.0.1", "localhost")]
    [InlineData(true)]
    [InlineData(false, "10.0.0.1")]
    public async Task A_certificate_can_be_required_to_match_its_senders_address(bool isServed, params string[] hosts)
    {
        await _server.StartAsync(more: tls => Trusting(tls) with { ChecksAddress = true });
        Assert.Equal(
            isServed, await _server.PutAsync(_server.Client(_server.Authority.Issue("client", hosts))) is null);
    }

    /// <summary>In a custom host, which may serve other calls, too.</summary>
    [Theory]
    [InlineData(true, "alice")]
    [InlineData(false, null)]
    public async Task Services_see_the_common_name_of_a_client_certificate(bool isAsked, string? name)
    {
        var (cert, key) = _server.Authority.Issue("server");
        var names = new Names();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddVigil(options => options.InMemory = true);
        builder.Services.AddGrpc(grpc => grpc.Interceptors.Add<Names>());
        builder.Services.AddSingleton(names);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            listen.UseVigilTls(new TlsOptions
            {
                CertFile = cert,
                KeyFile = key,
                TrustedCaFile = isAsked ? _server.Authority.CaFile : null,
            });
        }));
        await using var app = builder.Build();
        app.MapVigil();
        await app.StartAsync(_server.Token);
        await using var client = VigilChannel.Connect(
            [app.Urls.Single()],
            new VigilClientOptions(),
            new VigilChannelOptions { Tls = _server.Client(_server.Authority.Issue("alice")) });
        await client.PutAsync("greeting", "hello", _server.Token);
        Assert.Equal([name], names.Seen);
        await app.StopAsync(_server.Token);
    }

    private TlsOptions Trusting(TlsOptions tls) => tls with { TrustedCaFile = _server.Authority.CaFile };

    /// <summary>Records the common name of each caller.</summary>
    private sealed class Names : Interceptor
    {
        public List<string?> Seen { get; } = [];

        public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
            TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
        {
            Seen.Add(ClientCertificate.CommonNameOf(context));
            return continuation(request, context);
        }
    }
}
