using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server.Tls;

/// <summary>Members that authenticate each other by certificates, in one process, over real connections.</summary>
[Trait("Category", "Slow")]
public sealed class PeerCertificateTests : IAsyncLifetime
{
    private static readonly string[] Names = ["a", "b", "c"];

    private readonly TlsServer _files = new();
    private readonly SortedDictionary<string, VigilHost> _members = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, (string Cert, string Key)> _certificates = new(StringComparer.Ordinal);
    private readonly string _initial;

    public PeerCertificateTests()
    {
        foreach (var name in Names)
        {
            _certificates[name] = _files.Authority.Issue(name);
        }

        // Each member also has an address at which nobody listens.
        _initial = string.Join(',', Names.Select(
            name => $"{name}=https://127.0.0.1:{Ports.Next()},{name}=https://localhost:{Ports.Next()}"));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll([.. _members.Values.Select(member => member.DisposeAsync().AsTask())]);
        await _files.DisposeAsync();
    }

    [Fact]
    public async Task Members_pick_up_replaced_certificates()
    {
        await Task.WhenAll([.. Names.Select(name => StartAsync(name))]);
        await AllServeAsync("1");

        // All certificates are replaced, and one member restarts, so that it can connect and be connected to only
        // with the new ones.
        foreach (var name in Names)
        {
            var next = _files.Authority.Issue($"{name}2");
            File.Move(next.Cert, _certificates[name].Cert, overwrite: true);
            File.Move(next.Key, _certificates[name].Key, overwrite: true);
        }

        _files.Authority.Revoke(isPem: false);
        await _members["a"].DisposeAsync();
        await StartAsync("a");
        await AllServeAsync("2");
    }

    /// <summary>Both directions fail, and both sides log the reason.</summary>
    [Fact]
    public async Task A_member_with_a_certificate_of_another_authority_is_excluded()
    {
        _certificates["c"] = _files.Stranger.Issue("c");
        await Task.WhenAll(StartAsync("a"), StartAsync("b"), StartAsync("c", _files.Stranger.CaFile));
        await ServesAsync("a", "1");
        await ServesAsync("b", "1");
        await AssertNoLeaderAsync("c");
        Assert.Contains(_files.Log.Lines, line => line.Contains(
            ": it has a certificate of CN=c, issued by CN=stranger, which is not a trusted CA:"
            + " --peer-trusted-ca-file",
            StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_member_with_a_revoked_certificate_is_excluded()
    {
        var revoked = _files.Authority.Revoke(isPem: false, _certificates["c"].Cert);
        await Task.WhenAll([.. Names.Select(name => StartAsync(name, revoked: revoked))]);
        await ServesAsync("a", "1");
        await ServesAsync("b", "1");
        await AssertNoLeaderAsync("c");
        Assert.Contains(
            _files.Log.Lines, line => line.Contains("it has a certificate that was revoked", StringComparison.Ordinal));
    }

    /// <summary>The revoked member has no list, so only the others can close their connections to it.</summary>
    [Fact]
    public async Task A_running_member_receives_nothing_after_its_revocation()
    {
        var revoked = _files.Authority.Revoke(isPem: false);
        await Task.WhenAll(StartAsync("a", revoked: revoked), StartAsync("b", revoked: revoked));
        await ServesAsync("a", "1");
        await StartAsync("c");
        await ServesAsync("c", "1");

        _files.Authority.Revoke(isPem: false, _certificates["c"].Cert);

        await using var excluded = Client("c");
        while ((await excluded.GetStatusAsync(_files.Token)).Leader != 0)
        {
            await ServesAsync("a", "2");
        }

        await ServesAsync("b", "secret");
        var read = new Api.RangeRequest { Key = ByteString.CopyFromUtf8("b"), Serializable = true };
        Assert.Empty((await excluded.GetAsync(read, _files.Token)).Kvs);
    }

    [Fact]
    public async Task A_member_with_a_certificate_for_another_address_is_rejected()
    {
        await StartAsync("a");
        var (cert, key) = _files.Authority.Issue("elsewhere", hosts: ["127.9.9.9"]);
        using var shown = Seams.Hosting.CertificateFiles.Usable(X509Certificate2.CreateFromPemFile(cert, key));
        using var channel = Direct.Channel(PeerUrl("a"), RawHttp2.AnyCertificate, shown);

        await Assert.ThrowsAsync<RpcException>(() => new Api.Peers.Peer.PeerClient(channel)
            .MembersAsync(new Api.Peers.MembersCall(), cancellationToken: _files.Token).ResponseAsync);

        Assert.Contains(_files.Log.Lines, line => line.Contains("has a certificate for 127.9.9.9, but connects from"));
    }

    [Fact]
    public async Task The_peer_port_refuses_callers_without_a_certificate()
    {
        await Task.WhenAll(StartAsync("a"), StartAsync("b"));
        await ServesAsync("a", "1");
        var url = PeerUrl("a");
        foreach (var address in new[] { url, url.Replace("https", "http", StringComparison.Ordinal) })
        {
            using var channel = Direct.Channel(address);
            var failure = await Assert.ThrowsAsync<RpcException>(() => new Api.Peers.Peer.PeerClient(channel)
                .MembersAsync(new Api.Peers.MembersCall(), cancellationToken: _files.Token).ResponseAsync);
            Assert.NotEqual(StatusCode.OK, failure.StatusCode);
        }
    }

    [Theory]
    [InlineData("--listen-peer-urls mixes http and https", "https://127.0.0.1:1", "http://127.0.0.1:2")]
    [InlineData(
        "--peer-cert-file and --peer-key-file must be specified when a URL begins with https", "https://[::1]:1")]
    public async Task Inconsistent_schemes_of_peer_URLs_are_refused(string reason, params string[] urls)
    {
        var folder = Path.Combine(_files.Folder, "data");
        var refusal = await Assert.ThrowsAsync<StartException>(() => VigilHost.StartAsync(
            new VigilServerOptions { DataDir = folder, Cluster = new ClusterOptions { ListenPeerUrls = urls } },
            _files.Token));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(folder));
    }

    private string PeerUrl(string name) => _initial.Split(',')
        .Last(member => member.StartsWith($"{name}=", StringComparison.Ordinal))[2..];

    private async Task StartAsync(string name, string? trusted = null, string? revoked = null)
    {
        var advertised = _initial.Split(',')
            .Where(member => member.StartsWith($"{name}=", StringComparison.Ordinal))
            .Select(member => member[2..]);
        var started = await VigilHost.StartAsync(
            new VigilServerOptions
            {
                Name = name,
                DataDir = Path.Combine(_files.Folder, $"data-{name}"),
                ListenClientUrls = ["http://127.0.0.1:0"],
                Logging = _files.Log.To,
                Cluster = new ClusterOptions
                {
                    ListenPeerUrls = [PeerUrl(name)],
                    AdvertisePeerUrls = [.. advertised],
                    InitialCluster = _initial,
                    ElectionTimeout = TimeSpan.FromSeconds(2),
                    Tls = new TlsOptions
                    {
                        CertFile = _certificates[name].Cert,
                        KeyFile = _certificates[name].Key,
                        TrustedCaFile = trusted ?? _files.Authority.CaFile,
                        CrlFile = revoked,
                        ClientCertAuth = true,
                    },
                },
            },
            _files.Token);

        // Several members start at once.
        lock (_members)
        {
            _members[name] = started;
        }
    }

    private VigilClient Client(string name) => VigilChannel.Connect(
        _members[name].Urls, new VigilClientOptions { RequestTimeout = TimeSpan.FromSeconds(30) }, new());

    private async Task AssertNoLeaderAsync(string name)
    {
        using var http = Direct.Http();
        using var health = await http.GetAsync(new Uri($"{_members[name].Urls[0]}/health"), _files.Token);
        Assert.Contains("NO LEADER", await health.Content.ReadAsStringAsync(_files.Token), StringComparison.Ordinal);
    }

    private async Task AllServeAsync(string value)
    {
        foreach (var name in Names)
        {
            await ServesAsync(name, value);
        }
    }

    private async Task ServesAsync(string name, string value)
    {
        await using var client = Client(name);
        await client.PutAsync(name, value, _files.Token);
        Assert.Equal(value, (await client.GetAsync(name, _files.Token)).Kvs[0].Value.ToStringUtf8());
    }
}
