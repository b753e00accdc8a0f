using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Cli;
using Vigil.Cli.Commands;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Seams.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Authentication and permissions on a real server.</summary>
public sealed class AuthTests : IAsyncLifetime
{
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-auth-");
    private readonly List<VigilHost> _hosts = [];

    private CancellationToken Token => _timeout.Token;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.DisposeAsync();
        }

        _timeout.Dispose();
        _folder.Delete(recursive: true);
    }

    /// <summary>The client logs in by itself, and again when its token is no longer valid.</summary>
    [Fact]
    public async Task Permissions_survive_restarts_and_password_changes()
    {
        var options = new VigilServerOptions { DataDir = Path.Combine(_folder.FullName, "data") };
        var url = await StartAsync(options);
        await using var root = await SetUpAsync(url);
        await using (var alice = Connect(url, "alice", "secret"))
        {
            await alice.PutAsync("a/1", "mine", Token);
            Assert.Equal("mine", (await alice.GetAsync("a/1", Token)).Kvs[0].Value.ToStringUtf8());
            await RefusedAsync(EtcdErrors.PermissionDenied, alice.PutAsync("b", "not mine", Token));
            await RefusedAsync(EtcdErrors.PermissionDenied, alice.AddUserAsync("mallory", "x", Token));
            await root.ChangePasswordAsync("alice", "new", Token);
            await RefusedAsync(EtcdErrors.AuthFailed, alice.PutAsync("a/1", "late", Token));
        }

        await _hosts[0].DisposeAsync();
        url = await StartAsync(options);
        await using var again = Connect(url, "alice", "new");
        Assert.Equal("mine", (await again.GetAsync("a/1", Token)).Kvs[0].Value.ToStringUtf8());
        await using var nobody = VigilChannel.Connect(url);
        await RefusedAsync(EtcdErrors.UserEmpty, nobody.GetAsync("a/1", Token));
    }

    [Theory]
    [InlineData("alice", "wrong")]
    [InlineData("alice", "")]
    [InlineData("nobody", "secret")]
    public async Task A_failed_login_does_not_reveal_whether_the_user_exists(string user, string password)
    {
        var url = await StartAsync(new VigilServerOptions());
        await using var root = await SetUpAsync(url);
        await using var client = Connect(url, user, password);
        await RefusedAsync(EtcdErrors.AuthFailed, client.GetAsync("a/1", Token));
    }

    [Theory]
    [InlineData("user delete alice", "etcdserver: permission denied")]
    [InlineData("user revoke-role alice reader", "etcdserver: permission denied")]
    [InlineData("role delete reader", "etcdserver: permission denied")]
    [InlineData("role revoke-permission reader a/ --prefix", "etcdserver: permission denied")]
    [InlineData("role grant-permission reader write a/ --prefix", "etcdserver: permission denied")]
    [InlineData("password", "etcdserver: authentication failed")]
    public async Task A_watch_ends_when_its_user_loses_the_permission(string change, string error)
    {
        var url = await StartAsync(new VigilServerOptions());
        await using var root = await SetUpAsync(url);
        await using var alice = Connect(url, "alice", "secret");
        await root.PutAsync("a/1", "first", Token);
        var watched = ClientWatchOptions.For("a/1") with { StartRevision = 1 };
        await using var events = alice.WatchAsync(watched, Token).GetAsyncEnumerator(Token);
        Assert.True(await events.MoveNextAsync());

        if (change == "password")
        {
            await root.ChangePasswordAsync("alice", "new", Token);
        }
        else
        {
            string[] command = ["--endpoints", url, "--user", "root:r", .. change.Split(' ')];
            Assert.Equal(0, await VigilCommand.RunAsync(command, new(Stream.Null, Stream.Null, TextWriter.Null)));
        }

        await root.PutAsync("a/1", "second", Token);

        var end = await Assert.ThrowsAnyAsync<RpcException>(async () => await events.MoveNextAsync());
        Assert.StartsWith(error, end.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stream_is_interrupted_only_if_one_of_its_current_watches_loses_the_permission()
    {
        var url = await StartAsync(new VigilServerOptions());
        await using var root = await SetUpAsync(url);
        foreach (var key in (string[])["b", "c"])
        {
            await root.AddRoleAsync(key, Token);
            await root.GrantPermissionAsync(key, Permission.Types.Type.Read, KeySelector.Exactly(key), Token);
            await root.GrantRoleAsync("alice", key, Token);
        }

        using var channel = Direct.Channel(url);
        using var call = new Watch.WatchClient(channel).Watch(await LogInAliceAsync(channel));
        foreach (var key in (string[])["a/1", "b", "c"])
        {
            await call.RequestStream.WriteAsync(new() { CreateRequest = new() { Key = ByteString.CopyFromUtf8(key) } });
            Assert.False((await NextAsync()).Canceled);
        }

        await call.RequestStream.WriteAsync(new() { CancelRequest = new() { WatchId = 2 } });
        Assert.True((await NextAsync()).Canceled);
        await root.RevokeRoleAsync("alice", "c", Token);
        await root.PutAsync("b", "first", Token);
        Assert.Single((await NextAsync()).Events);

        await root.RevokeRoleAsync("alice", "b", Token);
        await root.PutAsync("b", "second", Token);

        // After this code, a client resumes the watch that is still permitted.
        var end = await Assert.ThrowsAsync<RpcException>(NextAsync);
        Assert.Equal(StatusCode.Unavailable, end.StatusCode);
        Assert.EndsWith(EtcdErrors.PermissionDenied.Message, end.Status.Detail, StringComparison.Ordinal);

        async Task<WatchResponse> NextAsync()
        {
            Assert.True(await call.ResponseStream.MoveNext(Token));
            return call.ResponseStream.Current;
        }
    }

    [Fact]
    public async Task An_election_observer_ends_when_its_user_loses_the_permission()
    {
        var url = await StartAsync(new VigilServerOptions());
        await using var root = await SetUpAsync(url);
        var lease = await root.GrantLeaseAsync(TimeSpan.FromMinutes(10), Token);
        var claim = new PutRequest { Key = ByteString.CopyFromUtf8($"a/{lease.ID:x}"), Lease = lease.ID };
        await root.PutAsync(claim, Token);
        using var channel = Direct.Channel(url);
        using var call = new Election.ElectionClient(channel)
            .Observe(new LeaderRequest { Name = ByteString.CopyFromUtf8("a") }, await LogInAliceAsync(channel));
        Assert.True(await call.ResponseStream.MoveNext(Token));

        await root.RevokeRoleAsync("alice", "reader", Token);
        await root.PutAsync(claim, Token);

        await RefusedAsync(EtcdErrors.PermissionDenied, call.ResponseStream.MoveNext(Token));
    }

    [Fact]
    public async Task JSON_clients_authenticate_with_a_token_in_the_Authorization_header()
    {
        var url = await StartAsync(new VigilServerOptions());
        await using var root = await SetUpAsync(url);
        using var http = Direct.Http();
        var login = await PostAsync("/v3/auth/authenticate", """{"name":"alice","password":"secret"}""", token: null);
        var token = System.Text.Json.JsonDocument.Parse(login).RootElement.GetProperty("token").GetString();
        Assert.Contains("\"revision\"", await PostAsync("/v3/kv/range", """{"key":"YS8x"}""", token), default);
        Assert.Contains("permission denied", await PostAsync("/v3/kv/range", """{"key":"Yg=="}""", token), default);
        Assert.Contains("permission denied", await PostAsync("/v3/lock/lock", """{"name":"Yg=="}""", token), default);
        Assert.Contains("invalid auth token", await PostAsync("/v3/kv/range", """{"key":"YS8x"}""", "x.1"), default);
        Assert.Contains("user name is empty", await PostAsync("/v3/kv/range", """{"key":"YS8x"}""", null), default);

        async Task<string> PostAsync(string path, string body, string? token)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, url + path)
            {
                Content = new StringContent(body, Encoding.UTF8, "application/json"),
            };
            request.Headers.Authorization = token is null ? null : new AuthenticationHeaderValue(token);
            using var response = await http.SendAsync(request, Token);
            return await response.Content.ReadAsStringAsync(Token);
        }
    }

    /// <summary>
    /// A certificate identifies a user only if the server verifies client certificates; no password is needed.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_common_name_of_a_verified_client_certificate_is_the_user(bool isAsked)
    {
        using var authority = new TestAuthority(_folder.FullName, "authority");
        var (cert, key) = authority.Issue("server");
        var url = await StartAsync(new VigilServerOptions
        {
            ListenClientUrls = ["https://127.0.0.1:0"],
            Tls = new TlsOptions
            {
                CertFile = cert,
                KeyFile = key,
                TrustedCaFile = authority.CaFile,
                ClientCertAuth = isAsked,
            },
        });
        await using var root = await SetUpAsync(url, Shows("root"));
        await using var alice = VigilChannel.Connect([url], new VigilClientOptions(), Shows("alice"));
        if (!isAsked)
        {
            await RefusedAsync(EtcdErrors.UserEmpty, alice.PutAsync("a/1", "mine", Token));
            return;
        }

        await alice.PutAsync("a/1", "mine", Token);
        await RefusedAsync(EtcdErrors.PermissionDenied, alice.PutAsync("b", "not mine", Token));

        // The server calls itself on behalf of this request, as the same user.
        var (file, secret) = authority.Issue("alice");
        using var shown = CertificateFiles.Usable(X509Certificate2.CreateFromPemFile(file, secret));
        using var channel = Direct.Channel(url, RawHttp2.AnyCertificate, shown);
        var locks = new Api.Lock.LockClient(channel);
        var request = new LockRequest { Name = ByteString.CopyFromUtf8("a/lock") };
        var held = await locks.LockAsync(request, cancellationToken: Token);
        await locks.UnlockAsync(new UnlockRequest { Key = held.Key }, cancellationToken: Token);

        VigilChannelOptions Shows(string name)
        {
            var (own, secret) = authority.Issue(name);
            return new VigilChannelOptions
            {
                Tls = new VigilTlsOptions { TrustedCaFile = authority.CaFile, CertFile = own, KeyFile = secret },
            };
        }
    }

    /// <summary>As in etcd since 3.6.</summary>
    [Fact]
    public async Task The_role_root_lists_the_permission_to_read_and_write_all_keys()
    {
        var url = await StartAsync(new VigilServerOptions());
        await using var root = await SetUpAsync(url);
        await RefusedAsync(EtcdErrors.RoleNotFound, root.GetRoleAsync("root", Token));
        await root.AddRoleAsync("root", Token);
        var everything = new Permission
        {
            PermType = Permission.Types.Type.Readwrite,
            RangeEnd = ByteString.CopyFrom(0),
        };
        Assert.Equal([everything], (await root.GetRoleAsync("root", Token)).Perm);
    }

    [Fact]
    public async Task A_restored_snapshot_keeps_users_and_permissions()
    {
        var url = await StartAsync(new VigilServerOptions());
        await using var root = await SetUpAsync(url);
        await root.PutAsync("a/1", "one", Token);
        var file = Path.Combine(_folder.FullName, "backup.db");
        await new SnapshotFile(file).SaveAsync(root.SnapshotAsync(Token), Token);
        var directory = Path.Combine(_folder.FullName, "restored");
        var silent = new Terminal(Stream.Null, Stream.Null, TextWriter.Null);
        Assert.Equal(0, await VigilCommand.RunAsync(["snapshot", "restore", file, "--data-dir", directory], silent));
        var again = await StartAsync(new VigilServerOptions { DataDir = directory });
        await using var alice = Connect(again, "alice", "secret");
        Assert.Equal("one", (await alice.GetAsync("a/1", Token)).Kvs[0].Value.ToStringUtf8());
        await RefusedAsync(EtcdErrors.PermissionDenied, alice.GetAsync("b", Token));
        await using var nobody = VigilChannel.Connect(again);
        await RefusedAsync(EtcdErrors.UserEmpty, nobody.GetAsync("a/1", Token));
    }

    private static async Task RefusedAsync(EtcdError error, Task call)
    {
        var refusal = await Assert.ThrowsAnyAsync<RpcException>(() => call);
        Assert.Equal((error.Code, error.Message), (refusal.StatusCode, refusal.Status.Detail));
    }

    private static VigilClient Connect(string url, string user, string password) => VigilChannel.Connect(
        [url], new VigilClientOptions { User = user, Password = password }, new VigilChannelOptions());

    private async Task<CallOptions> LogInAliceAsync(ChannelBase channel)
    {
        var login = await new Api.Auth.AuthClient(channel)
            .AuthenticateAsync(new() { Name = "alice", Password = "secret" }, cancellationToken: Token);
        return new CallOptions(new Metadata { { "token", login.Token } }, cancellationToken: Token);
    }

    private async Task<string> StartAsync(VigilServerOptions options)
    {
        var isSecure = options.Tls is not null;
        var host = await VigilHost.StartAsync(
            options with
            {
                InMemory = options.DataDir is null,
                ListenClientUrls = isSecure ? options.ListenClientUrls : ["http://127.0.0.1:0"],
                Auth = options.Auth with { BcryptCost = 4 },
            },
            Token);
        _hosts.Add(host);
        return host.Urls[0];
    }

    /// <summary>Enables authentication, with a user alice who may read and write the keys below <c>a/</c>.</summary>
    /// <returns>A client logged in as root.</returns>
    private async Task<VigilClient> SetUpAsync(string url, VigilChannelOptions? channel = null)
    {
        var root = VigilChannel.Connect(
            [url], new VigilClientOptions { User = "root", Password = "r" }, channel ?? new VigilChannelOptions());
        await root.AddUserAsync("root", "r", Token);
        await root.GrantRoleAsync("root", "root", Token);
        await root.AddUserAsync("alice", "secret", Token);
        await root.AddRoleAsync("reader", Token);
        await root.GrantPermissionAsync("reader", Permission.Types.Type.Readwrite, KeySelector.Prefix("a/"), Token);
        await root.GrantRoleAsync("alice", "reader", Token);
        await root.EnableAuthAsync(Token);
        return root;
    }
}
