using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vigil.Server.Hosting;
using Vigil.Tests.Impl.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>A setting that promises protection either protects or is rejected at startup.</summary>
public sealed class ProtectionTests
{
    private const string Https = "--listen-client-urls=https://127.0.0.1:0 --cert-file=c --key-file=k";
    private const string Peers = "--listen-peer-urls=https://127.0.0.1:0 --peer-cert-file=c --peer-key-file=k";
    private const string Plain = "--listen-client-urls has http://127.0.0.1:2379, where callers need no certificate";
    private const string PlainPeer = "--listen-peer-urls has http://127.0.0.1:2380, where callers need no certificate";

    [Theory]
    [InlineData("--cert-file=c --key-file=k --trusted-ca-file=a --client-cert-auth", Plain)]
    [InlineData("--client-cert-auth", Plain)]
    [InlineData("--trusted-ca-file=a", Plain)]
    [InlineData("--client-crl-file=r", Plain)]
    [InlineData("--client-cert-allowed-cn=n", Plain)]
    [InlineData("--client-cert-allowed-hostname=n", Plain)]
    [InlineData($"{Https} --listen-client-urls=https://[::1]:0,http://127.0.0.1:2379 --trusted-ca-file=a", Plain)]
    [InlineData($"{Https} --trusted-ca-file=a --listen-client-http-urls=http://[::1]:0", "-http-urls has http://")]
    [InlineData("--cert-file=c --key-file=k", "--listen-client-urls has only unencrypted URLs")]
    [InlineData("--auto-tls", "--listen-client-urls has only unencrypted URLs")]
    [InlineData($"{Https} --client-cert-auth", "need --trusted-ca-file")]
    [InlineData($"{Https} --client-crl-file=r", "need --trusted-ca-file")]
    [InlineData($"{Https} --client-cert-allowed-cn=n", "need --trusted-ca-file")]
    [InlineData($"{Https} --client-cert-allowed-hostname=n", "need --trusted-ca-file")]
    [InlineData("--listen-client-urls=https://[::1]:0 --auto-tls --client-cert-allowed-cn=n", "can't verify remote")]
    [InlineData("--peer-client-cert-auth", PlainPeer)]
    [InlineData("--peer-trusted-ca-file=a", PlainPeer)]
    [InlineData("--peer-auto-tls", "--listen-peer-urls has only unencrypted URLs")]
    [InlineData($"{Peers} --peer-client-cert-auth", "need --peer-trusted-ca-file")]
    [InlineData($"{Peers} --peer-crl-file=r", "need --peer-trusted-ca-file")]
    [InlineData($"{Peers} --peer-cert-allowed-cn=n", "need --peer-trusted-ca-file")]
    [InlineData("--auth-token=jwt,sign-method=ES256,priv-key=k --auth-token-ttl=10", "no effect on signed tokens")]
    [InlineData("--auth-token=jwt,sign-method=HS256,priv-key=k,pub-key=p", "omit pub-key")]
    public async Task A_setting_without_effect_is_rejected(string flags, string reason)
    {
        var directory = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        var options = ServeReading.Of($"--data-dir=data {flags}").Options with { DataDir = directory };

        var refusal = await Assert.ThrowsAsync<StartException>(() => VigilHost.StartAsync(options, default));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(directory));
    }

    [Theory]
    [InlineData("--listen-peer-urls=http://127.0.0.2:1,http://[::1]:1,http://localhost:1", true)]
    [InlineData("--listen-peer-urls=http://0.0.0.0:1", false)]
    [InlineData("--listen-peer-urls=http://127.0.0.1:1,http://[::]:1", false)]
    [InlineData("--initial-advertise-peer-urls=http://a.example:1", false)]
    [InlineData("--listen-peer-urls=https://10.0.0.1:1 --peer-auto-tls", false)]
    [InlineData("--listen-peer-urls=https://10.0.0.1:1 --peer-cert-file=c --peer-key-file=k", false)]
    [InlineData($"{Peers} --listen-peer-urls=https://10.0.0.1:1 --peer-trusted-ca-file=a", true)]
    [InlineData("--listen-peer-urls=http://10.0.0.1:1 --peer-secret-file=s", true)]
    [InlineData("--listen-peer-urls=http://10.0.0.1:1 --peer-allow-unauthenticated", true)]
    public void Peers_beyond_loopback_must_authenticate(string flags, bool isAccepted)
    {
        var options = ServeReading.Of($"--data-dir=data {flags}").Options;

        var result = new VigilServerOptionsValidator().Validate(null, options);

        Assert.Equal(isAccepted, result.Succeeded);
        Assert.True(isAccepted || result.FailureMessage!.Contains("give all members --peer-secret-file"));
    }

    /// <summary>etcd's sample configuration has cipher suites and only http URLs.</summary>
    [Theory]
    [InlineData("--tls-min-version=TLS1.3")]
    [InlineData("--cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256")]
    public void A_limit_on_unused_encryption_causes_a_warning(string flags) =>
        Assert.Contains("no URL uses TLS", Assert.Single(new Listeners(ServeReading.Of(flags).Options).Warnings));

    [Fact]
    public void Configured_URLs_replace_the_unencrypted_defaults()
    {
        var options = new VigilServerOptions { DataDir = "data" };
        Assert.Equal(["http://127.0.0.1:2379", "http://127.0.0.1:2380"], new Listeners(options).All.Select(u => u.Url));

        new ConfigurationBuilder()
            .AddCommandLine(["ListenClientUrls:0=http://[::1]:1", "Cluster:ListenPeerUrls:0=http://[::1]:2"])
            .Build().Bind(options);

        Assert.Equal(["http://[::1]:1", "http://[::1]:2"], new Listeners(options).All.Select(url => url.Url));
    }

    /// <summary>The listener is only configured, and never bound.</summary>
    [Fact]
    public async Task An_own_peer_listener_beyond_loopback_must_authenticate()
    {
        await using var app = Build(static _ => { });
        var kestrel = new KestrelServerOptions { ApplicationServices = app.Services };

        kestrel.Listen(IPAddress.Loopback, 0, static listen => listen.UseVigilPeers());
        Assert.Throws<StartException>(() => kestrel.Listen(IPAddress.Any, 0, static listen => listen.UseVigilPeers()));
    }

    [Theory]
    [InlineData(true, null, StatusCode.Unauthenticated)]
    [InlineData(false, "https://page.example", StatusCode.PermissionDenied)]
    public async Task An_own_listener_enforces_the_options(bool needsCertificate, string? origin, StatusCode code)
    {
        await using var app = Build(options => options.Tls = new TlsOptions { ClientCertAuth = needsCertificate });
        app.MapVigil();
        await app.StartAsync();
        using var channel = Direct.Channel(app.Urls.Single());
        var headers = origin is null ? null : new Metadata { { "origin", origin } };

        var refusal = await Assert.ThrowsAsync<RpcException>(
            () => new Api.KV.KVClient(channel).RangeAsync(new Api.RangeRequest(), headers).ResponseAsync);

        Assert.Equal(code, refusal.StatusCode);
        await app.StopAsync();
    }

    private static WebApplication Build(Action<VigilServerOptions> configure)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddVigil(static options => options.InMemory = true).Configure(configure);
        builder.WebHost.ConfigureKestrel(static kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, static listen => listen.Protocols = HttpProtocols.Http2));
        return builder.Build();
    }
}
