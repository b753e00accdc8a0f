using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server.Tls;

/// <summary>Which server certificates a client accepts, over real connections.</summary>
[Trait("Category", "Slow")]
public sealed class ServerCertificateTests : IAsyncLifetime
{
    /// <summary>.NET marks its names for these versions as obsolete.</summary>
    private const SslProtocols Tls10 = (SslProtocols)192;
    private const SslProtocols Tls11 = (SslProtocols)768;

    private readonly TlsServer _server = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Fact]
    public async Task A_server_certificate_of_a_trusted_authority_is_accepted()
    {
        await _server.StartAsync();
        Assert.Null(await _server.PutAsync(_server.Client()));
    }

    [Fact]
    public async Task A_server_certificate_of_an_intermediate_authority_is_accepted()
    {
        using var between = new TestAuthority(_server.Folder, "between", _server.Authority);
        await _server.StartAsync(between.Issue("server"));
        Assert.Null(await _server.PutAsync(_server.Client()));
    }

    [Theory]
    [InlineData("stranger", "has a certificate of CN=server, issued by CN=stranger, which is not a trusted CA")]
    [InlineData("name", "has a certificate for example.com, 10.0.0.1, not for 127.0.0.1: use an address or a name")]
    [InlineData("expired", "has a certificate that expired at ")]
    [InlineData("early", "has a certificate that is not valid before ")]
    [InlineData("client", "has a certificate that is not for servers: serverAuth must be in its extended key usage")]
    public async Task An_invalid_server_certificate_is_rejected_with_the_reason(string what, string reason)
    {
        await _server.StartAsync(what switch
        {
            "stranger" => _server.Stranger.Issue("server"),
            "name" => _server.Authority.Issue("server", ["example.com", "10.0.0.1"]),
            "expired" => _server.Authority.Issue("server", from: -3, until: -2),
            "early" => _server.Authority.Issue("server", from: 2, until: 3),
            _ => _server.Authority.Issue("server", usage: [TestAuthority.ForClients]),
        });
        var failure = await _server.PutAsync(_server.Client());
        Assert.Contains($"the server at 127.0.0.1 {reason}", failure?.Status.Detail, StringComparison.Ordinal);
        Assert.Null(await _server.PutAsync(_server.Client() with { SkipVerification = true }));
    }

    /// <summary>As in Go, a trusted intermediate authority is enough: its own authority need not be trusted.</summary>
    [Fact]
    public async Task Trusting_an_intermediate_authority_is_enough()
    {
        using var between = new TestAuthority(_server.Folder, "between", _server.Authority);
        await _server.StartAsync(between.Issue("server"));
        Assert.Null(await _server.PutAsync(new VigilTlsOptions { TrustedCaFile = between.CaFile }));
        using var other = new TestAuthority(_server.Folder, "other", _server.Authority);
        Assert.NotNull(await _server.PutAsync(new VigilTlsOptions { TrustedCaFile = other.CaFile }));
    }

    /// <summary>An authority's name and serial number can be copied.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_authority_with_the_same_name_as_a_trusted_one_is_rejected(bool isBetween)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_server.Folder, "namesakes")).FullName;
        using var root = new TestAuthority(folder, "authority");
        using var right = new TestAuthority(_server.Folder, "between", _server.Authority);
        using var namesake = new TestAuthority(folder, "between", root);
        await _server.StartAsync((isBetween ? namesake : root).Issue("server"));
        var failure = await _server.PutAsync(
            new VigilTlsOptions { TrustedCaFile = (isBetween ? right : _server.Authority).CaFile });
        Assert.Contains("the server at 127.0.0.1 has a certificate", failure?.Status.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(SslProtocols.Tls12 | SslProtocols.Tls13, true, true)]
    [InlineData(SslProtocols.Tls12, true, false)]
    [InlineData(SslProtocols.Tls13, false, true)]
    [Trait("Category", "Linux")]
    public async Task Only_the_allowed_TLS_versions_are_negotiated(SslProtocols allowed, bool has12, bool has13)
    {
        await _server.StartAsync(more: tls => tls with { Protocols = allowed });
        Assert.False(await SpeaksAsync(Tls10));
        Assert.False(await SpeaksAsync(Tls11));
        Assert.Equal((has12, has13), (await SpeaksAsync(SslProtocols.Tls12), await SpeaksAsync(SslProtocols.Tls13)));
    }

    /// <summary>TLS 1.3 has its own cipher suites, which can't be restricted.</summary>
    [Fact]
    [Trait("Category", "Linux")]
    public async Task Only_the_allowed_TLS_1_2_cipher_suites_are_negotiated()
    {
        const string Name = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
        await _server.StartAsync(more: tls => tls with { CipherSuites = [Name] });
        Assert.Equal(Name, await SuiteAsync(SslProtocols.Tls12));
        Assert.StartsWith("TLS_AES_", await SuiteAsync(SslProtocols.Tls13), StringComparison.Ordinal);
    }

    /// <summary>Without ALPN, and with the whole URL as the authority, as etcdctl 3.4 connects.</summary>
    [Theory]
    [InlineData("127.0.0.1:2379")]
    [InlineData("https://127.0.0.1:2379")]
    public async Task A_client_without_ALPN_is_served(string authority)
    {
        await _server.StartAsync();
        using var raw = await RawHttp2.ConnectAsync(new Uri(_server.Url), _server.Token);
        var message = new RangeRequest { Key = ByteString.CopyFromUtf8("a") }.ToByteArray();
        Assert.Matches("grpc-status.0", await raw.CallAsync(
            1, "/etcdserverpb.KV/Range", authority, message, isDressed: false, _server.Token));
    }

    /// <summary>
    /// Each call opens a new connection, and one client keeps its connection throughout. Between the replacement of
    /// the two files, certificate and key don't match.
    /// </summary>
    [Fact]
    public async Task A_server_certificate_can_be_replaced_without_failing_calls()
    {
        var files = _server.Authority.Issue("server");
        await _server.StartAsync(files);
        await using var steady = VigilChannel.Connect(
            [_server.Url], new VigilClientOptions(), new VigilChannelOptions { Tls = _server.Client() });
        await steady.PutAsync("steady", "0", _server.Token);
        for (var i = 1; i <= 3; i++)
        {
            var before = await NumberAsync();
            var next = _server.Authority.Issue($"next{i}");
            File.Move(next.Cert, files.Cert, overwrite: true);
            Assert.Null(await _server.PutAsync(_server.Client()));
            Assert.Equal(before, await NumberAsync());
            File.Move(next.Key, files.Key, overwrite: true);
            Assert.Null(await _server.PutAsync(_server.Client()));
            Assert.NotEqual(before, await NumberAsync());

            // All three puts of the round succeeded.
            Assert.Equal(2 + (3 * i), (await steady.PutAsync("steady", $"{i}", _server.Token)).Header.Revision);
        }

        Assert.Contains(_server.Log.Lines, line => line.Contains("does not hold the key", StringComparison.Ordinal));
    }

    /// <summary>Once at startup and once for each replacement, however many clients connect.</summary>
    [Theory]
    [InlineData(-3, -2, "expired at ")]
    [InlineData(2, 3, "is not valid before ")]
    [InlineData(-1, 29, "expires at ")]
    [InlineData(-1, 31, null)]
    public async Task Expired_and_expiring_certificates_are_warned_about(int from, int until, string? what)
    {
        var files = _server.Authority.Issue("server", from: from, until: until);
        await _server.StartAsync(files);
        Assert.Equal(what is null ? 0 : 1, _server.Warnings.Count);
        Assert.All(_server.Warnings, warning =>
            Assert.StartsWith($"The certificate in {files.Cert} {what}", warning, StringComparison.Ordinal));
        await NumberAsync();
        Assert.DoesNotContain(_server.Log.Lines, IsWarning);

        var next = _server.Authority.Issue("next", until: 7);
        File.Move(next.Cert, files.Cert, overwrite: true);
        File.Move(next.Key, files.Key, overwrite: true);
        await NumberAsync();
        await NumberAsync();
        Assert.Single(_server.Log.Lines, IsWarning);

        bool IsWarning(string line) => line.Contains(files.Cert, StringComparison.Ordinal);
    }

    /// <summary>Kubernetes updates a secret by replacing a symbolic link to a directory.</summary>
    [Fact]
    [Trait("Category", "Linux")]
    public async Task A_certificate_replaced_through_symbolic_links_is_reloaded()
    {
        var data = Path.Combine(_server.Folder, "data");
        foreach (var folder in new[] { "first", "second" })
        {
            var target = Directory.CreateDirectory(Path.Combine(_server.Folder, folder)).FullName;
            var (cert, key) = _server.Authority.Issue(folder);
            File.Move(cert, Path.Combine(target, "tls.crt"));
            File.Move(key, Path.Combine(target, "tls.key"));
        }

        Directory.CreateSymbolicLink(data, "first");
        foreach (var name in new[] { "tls.crt", "tls.key" })
        {
            File.CreateSymbolicLink(Path.Combine(_server.Folder, name), Path.Combine("data", name));
        }

        await _server.StartAsync((Path.Combine(_server.Folder, "tls.crt"), Path.Combine(_server.Folder, "tls.key")));
        var before = await NumberAsync();
        Directory.Delete(data);
        Directory.CreateSymbolicLink(data, "second");
        Assert.NotEqual(before, await NumberAsync());
    }

    [Fact]
    public async Task A_self_signed_certificate_serves_only_clients_that_skip_verification()
    {
        await _server.StartAsync(more: _ => new() { IsSelfSigned = true });
        Assert.Null(await _server.PutAsync(new VigilTlsOptions { SkipVerification = true }));
        Assert.NotNull(await _server.PutAsync(new VigilTlsOptions()));
    }

    private async Task<bool> SpeaksAsync(SslProtocols version)
    {
        try
        {
            using var stream = await ConnectAsync(version);
            return true;
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            return false;
        }
    }

    private async Task<string> SuiteAsync(SslProtocols version)
    {
        using var stream = await ConnectAsync(version);
        return stream.NegotiatedCipherSuite.ToString();
    }

    private async Task<string> NumberAsync()
    {
        using var stream = await ConnectAsync(SslProtocols.None);
        return Assert.IsType<X509Certificate2>(stream.RemoteCertificate).SerialNumber;
    }

    private async Task<SslStream> ConnectAsync(SslProtocols version)
    {
        var url = new Uri(_server.Url);
        var client = new TcpClient();
        await client.ConnectAsync(url.Host, url.Port, _server.Token);
        var stream = new SslStream(client.GetStream());
        await stream.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                EnabledSslProtocols = version,
                RemoteCertificateValidationCallback = RawHttp2.AnyCertificate,
            },
            _server.Token);
        return stream;
    }
}
