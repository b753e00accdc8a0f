using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Seams.Hosting;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Tests.Impl.Server.Tls;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>What etcd's security advisories describe, tried against a real server; see SECURITY.md.</summary>
[Trait("Category", "Slow")]
public sealed class AdvisoryTests : IAsyncLifetime
{
    private const string Password = "password-of-alice";

    private readonly TlsServer _tls = new();
    private readonly List<IAsyncDisposable> _opened = [];
    private string _url = "";

    private CancellationToken Token => _tls.Token;

    private string DataDir => Path.Combine(_tls.Folder, "data");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var opened in _opened.AsEnumerable().Reverse())
        {
            await opened.DisposeAsync();
        }

        await _tls.DisposeAsync();
    }

    [Fact]
    public async Task Nested_transactions_need_the_same_permissions_as_others()
    {
        var (_, alice) = await StartAsync();
        await alice.TxnAsync(Nested(new RequestOp { RequestRange = new RangeRequest { Key = Utf8("own") } }), Token);
        RequestOp[] forbidden =
        [
            new() { RequestRange = new RangeRequest { Key = Utf8("secret") } },
            new() { RequestPut = new PutRequest { Key = Utf8("secret") } },
            new() { RequestDeleteRange = new DeleteRangeRequest { Key = Utf8("secret") } },
            new() { RequestTxn = new TxnRequest { Compare = { new Compare { Key = Utf8("secret") } } } },
        ];
        await Assert.AllAsync(forbidden, op => DeniedAsync(alice.TxnAsync(Nested(op), Token)));
    }

    [Fact]
    public async Task A_put_in_a_transaction_needs_permissions_for_the_previous_pair_and_the_lease()
    {
        var (root, alice) = await StartAsync();
        var lease = await LeaseWithSecretAsync(root);
        await alice.TxnAsync(Nested(new RequestOp { RequestPut = new PutRequest { Key = Utf8("drop") } }), Token);
        PutRequest[] forbidden =
            [new() { Key = Utf8("drop"), PrevKv = true }, new() { Key = Utf8("own"), Lease = lease }];
        await Assert.AllAsync(
            forbidden, put => DeniedAsync(alice.TxnAsync(Nested(new RequestOp { RequestPut = put }), Token)));
    }

    [Fact]
    public async Task The_keys_of_a_lease_are_listed_only_to_who_may_read_them()
    {
        var (root, alice) = await StartAsync();
        var lease = await LeaseWithSecretAsync(root);
        Assert.Empty((await alice.GetLeaseAsync(lease, withKeys: false, Token)).Keys);
        await DeniedAsync(alice.GetLeaseAsync(lease, withKeys: true, Token));
    }

    [Fact]
    public async Task Permission_for_one_key_does_not_allow_a_watch_of_all_keys_from_it_on()
    {
        var (root, alice) = await StartAsync();
        await root.PutAsync("secret", "1", Token);
        var all = ClientWatchOptions.For(KeySelector.From("own")) with { StartRevision = 1 };
        var refusal = await Assert.ThrowsAnyAsync<Exception>(
            async () => await alice.WatchAsync(all, Token).FirstAsync(Token));
        Assert.Contains(EtcdErrors.PermissionDenied.Message, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Members_alarms_leases_and_compaction_need_a_user_and_only_the_status_of_authentication_does_not()
    {
        var lease = await LeaseWithSecretAsync((await StartAsync()).Root);
        await using var nobody = VigilChannel.Connect(_url);
        using var channel = Direct.Channel(_url);
        Func<Task>[] calls =
        [
            () => nobody.ListMembersAsync(Token),
            () => new Maintenance.MaintenanceClient(channel).AlarmAsync(new AlarmRequest()).ResponseAsync,
            () => nobody.GrantLeaseAsync(TimeSpan.FromMinutes(1), Token),
            () => nobody.KeepLeaseAliveOnceAsync(lease, Token),
            () => nobody.RevokeLeaseAsync(lease, Token),
            () => nobody.GetLeaseAsync(lease, withKeys: false, Token),
            () => nobody.ListLeasesAsync(Token),
            () => nobody.CompactAsync(1, Token),
        ];
        await Assert.AllAsync(calls, async call => Assert.Equal(
            EtcdErrors.UserEmpty.Message, (await Assert.ThrowsAsync<RpcException>(call)).Status.Detail));
        Assert.True((await nobody.GetAuthStatusAsync(Token)).Enabled);
    }

    [Fact]
    public async Task Passwords_are_neither_in_the_data_directory_nor_in_the_debug_log()
    {
        var (_, alice) = await StartAsync();
        await alice.PutAsync("own", "value-of-alice", Token);
        using var http = Direct.Http();
        using var page = await http.GetAsync(new Uri($"{_url}/debug/requests"), Token);
        Assert.Equal(System.Net.HttpStatusCode.NotFound, page.StatusCode);
        var stored = string.Concat(Directory.EnumerateFiles(DataDir).Where(path => Path.GetFileName(path) != "lock")
            .Select(path => File.ReadAllText(path, Encoding.Latin1)));
        Assert.Contains("value-of-alice", stored, StringComparison.Ordinal);
        Assert.DoesNotContain(Password, stored + string.Concat(_tls.Log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Revoked_certificates_are_refused_also_when_HTTP_has_a_URL_of_its_own()
    {
        var (server, good, revoked) =
            (_tls.Authority.Issue("server"), _tls.Authority.Issue("good"), _tls.Authority.Issue("revoked"));
        var options = new VigilServerOptions
        {
            InMemory = true,
            ListenClientUrls = ["https://127.0.0.1:0"],
            Http = new HttpOptions { ListenClientHttpUrls = ["https://127.0.0.1:0"] },
            Tls = new TlsOptions
            {
                CertFile = server.Cert,
                KeyFile = server.Key,
                TrustedCaFile = _tls.Authority.CaFile,
                CrlFile = _tls.Authority.Revoke(isPem: false, revoked.Cert),
            },
        };
        await using var host = await VigilHost.StartAsync(options, Token);
        await PutAsync(good);
        await Assert.ThrowsAsync<RpcException>(() => PutAsync(revoked));

        async Task PutAsync((string Cert, string Key) own)
        {
            await using var client = VigilChannel.Connect(
                host.Urls,
                new VigilClientOptions { AttemptsMax = 1 },
                new VigilChannelOptions { Tls = _tls.Client(own) });
            await client.PutAsync("a", "1", Token);
        }
    }

    /// <summary>Nor is the caller's: a browser would show it for any page that calls the server.</summary>
    [Fact]
    public async Task No_certificate_is_the_user_of_a_call_through_the_gateway()
    {
        var own = _tls.Authority.Issue("root");
        await _tls.StartAsync(own, tls => tls with { TrustedCaFile = _tls.Authority.CaFile, ClientCertAuth = true });
        await using var root = VigilChannel.Connect(
            [_tls.Url], new VigilClientOptions(), new VigilChannelOptions { Tls = _tls.Client(own) });
        await root.AddUserAsync("root", password: null, Token);
        await root.GrantRoleAsync("root", "root", Token);
        await root.EnableAuthAsync(Token);
        await root.PutAsync("a", "1", Token);

        using var shown = CertificateFiles.Usable(X509Certificate2.CreateFromPemFile(own.Cert, own.Key));
        using var http = Direct.Http(RawHttp2.AnyCertificate, shown);
        using var body = new StringContent("""{"key":"YQ=="}""");
        using var answer = await http.PostAsync(new Uri($"{_tls.Url}/v3/kv/range"), body, Token);
        Assert.Contains(
            EtcdErrors.UserEmpty.Message, await answer.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(SslProtocols.Tls12, TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, true)]
    [InlineData(SslProtocols.Tls12, TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA, false)]
    [InlineData(SslProtocols.Tls12, TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA, false)]
    [Trait("Category", "Linux")]
    public async Task Cipher_suites_with_SHA_1_are_not_accepted_by_default(
        SslProtocols protocol, TlsCipherSuite suite, bool isAccepted)
    {
        await _tls.StartAsync();
        using var socket = await ConnectAsync();
        await using var stream = new SslStream(socket.GetStream(), false, RawHttp2.AnyCertificate);
        var options = new SslClientAuthenticationOptions { TargetHost = "localhost", EnabledSslProtocols = protocol };
        if (OperatingSystem.IsLinux())
        {
            options.CipherSuitesPolicy = new CipherSuitesPolicy([suite]);
        }

        var failure = await Record.ExceptionAsync(() => stream.AuthenticateAsClientAsync(options, Token));
        Assert.Equal(isAccepted, failure is null);
    }

    [Fact]
    public async Task A_connection_that_never_begins_its_TLS_handshake_is_closed()
    {
        await _tls.StartAsync();
        using var socket = await ConnectAsync();
        Assert.Equal(0, await socket.GetStream().ReadAsync(new byte[1], Token));
    }

    private static TxnRequest Nested(RequestOp op) =>
        new() { Success = { new RequestOp { RequestTxn = new TxnRequest { Success = { op } } } } };

    private static async Task DeniedAsync(Task call) => Assert.Equal(
        EtcdErrors.PermissionDenied.Message, (await Assert.ThrowsAsync<RpcException>(() => call)).Status.Detail);

    private static ByteString Utf8(string text) => ByteString.CopyFromUtf8(text);

    private async Task<TcpClient> ConnectAsync()
    {
        var (socket, url) = (new TcpClient(), new Uri(_tls.Url));
        await socket.ConnectAsync(url.Host, url.Port, Token);
        return socket;
    }

    private async Task<long> LeaseWithSecretAsync(VigilClient root)
    {
        var lease = (await root.GrantLeaseAsync(TimeSpan.FromHours(1), Token)).ID;
        await root.PutAsync(new PutRequest { Key = Utf8("secret"), Lease = lease }, Token);
        return lease;
    }

    /// <summary>Starts a member on which alice may read and write <c>own</c>, and only write <c>drop</c>.</summary>
    private async Task<(VigilClient Root, VigilClient Alice)> StartAsync()
    {
        var host = await VigilHost.StartAsync(
            new VigilServerOptions
            {
                ListenClientUrls = ["http://127.0.0.1:0"],
                DataDir = DataDir,
                Cluster = new ClusterOptions
                {
                    ListenPeerUrls = ["http://127.0.0.1:0"],
                    AdvertisePeerUrls = ["http://127.0.0.1:1"],
                },
                Auth = new AuthOptions { BcryptCost = 4 },
                Logging = _tls.Log.AllTo,
            },
            Token);
        _url = host.Urls[0];
        var (root, alice) = (As("root", "secret"), As("alice", Password));
        _opened.AddRange([host, root, alice]);
        await root.AddUserAsync("root", "secret", Token);
        await root.GrantRoleAsync("root", "root", Token);
        await root.AddUserAsync("alice", Password, Token);
        await root.AddRoleAsync("app", Token);
        await root.GrantPermissionAsync("app", Permission.Types.Type.Readwrite, KeySelector.Exactly("own"), Token);
        await root.GrantPermissionAsync("app", Permission.Types.Type.Write, KeySelector.Exactly("drop"), Token);
        await root.GrantRoleAsync("alice", "app", Token);
        await root.EnableAuthAsync(Token);
        return (root, alice);
    }

    private VigilClient As(string user, string password) => VigilChannel.Connect(
        [_url], new VigilClientOptions { User = user, Password = password }, new VigilChannelOptions());
}
