using Grpc.Core;
using Vigil.Api;
using Vigil.Server;
using Vigil.Server.Auth;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Which password opens an account, for each way to set one.</summary>
[Trait("Category", "Slow")]
public sealed class PasswordTests : IAsyncLifetime
{
    /// <summary>The bcrypt hash of <c>secret</c>, in Base64 as clients send it.</summary>
    private const string OfSecret = "JDJiJDA0JGFiY2RlZmdoaWprbG1ub3BxcnN0dXUycjlPZkpuZkNzZG5lQVhBR0huUzRVcEZGUDhXSXJX";

    /// <summary>The hash of an empty password, as earlier releases stored it.</summary>
    private const string OfNothing = "$2b$04$abcdefghijklmnopqrstuubyCG3zY1GIXMyxfivm.ClDiInHzxjiq";

    private static readonly string[] Tried = ["", "old", "new", "secret"];

    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private VigilHost? _host;

    public async Task InitializeAsync()
    {
        _host = await VigilHost.StartAsync(
            new VigilServerOptions
            {
                InMemory = true,
                ListenClientUrls = ["http://127.0.0.1:0"],
                Auth = new AuthOptions { BcryptCost = 4 },
            },
            _timeout.Token);
        await CallAsync(auth => auth.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = "r" }));
        await CallAsync(auth => auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" }));
    }

    public async Task DisposeAsync()
    {
        if (_host is not null)
        {
            await _host.DisposeAsync();
        }

        _timeout.Dispose();
    }

    [Theory]
    [InlineData("new", "", "new")]
    [InlineData("new", OfSecret, "new")]
    [InlineData("", OfSecret, "secret")]
    [InlineData("", "JDJiJDA0JA==", null)]
    [InlineData("", "", null)]
    public async Task A_changed_password_is_the_only_one_that_opens_the_account(
        string password, string hashed, string? opens)
    {
        await CallAsync(auth => auth.UserAddAsync(new AuthUserAddRequest { Name = "alice", Password = "old" }));
        var change = new AuthUserChangePasswordRequest
        {
            Name = "alice",
            Password = password,
            HashedPassword = hashed,
        };
        await CallAsync(auth => auth.UserChangePasswordAsync(change));
        await OpensOnlyWithAsync(opens);
    }

    [Theory]
    [InlineData("new", "", "new")]
    [InlineData("", OfSecret, "secret")]
    [InlineData("", "", null)]
    public async Task A_user_without_a_password_can_not_log_in(string password, string hashed, string? opens)
    {
        var user = new AuthUserAddRequest { Name = "alice", Password = password, HashedPassword = hashed };
        await CallAsync(auth => auth.UserAddAsync(user));
        await OpensOnlyWithAsync(opens);
    }

    [Fact]
    public async Task A_hash_that_is_not_Base64_is_refused()
    {
        var change = new AuthUserChangePasswordRequest { Name = "root", HashedPassword = "!" };
        var refusal = await Assert.ThrowsAsync<RpcException>(
            () => CallAsync(auth => auth.UserChangePasswordAsync(change)));
        Assert.Equal(EtcdErrors.NoPasswordUser.Message, refusal.Status.Detail);
    }

    /// <summary>Hashes from logs, backups and databases that other releases and etcd have written.</summary>
    [Theory]
    [InlineData("", OfNothing)]
    [InlineData("", "")]
    [InlineData("x", "")]
    [InlineData("x", "$2b$")]
    [InlineData("x", "x")]
    public async Task A_stored_hash_of_no_password_opens_nothing(string password, string stored)
    {
        var passwords = new Passwords(new Vigil.Seams.Hosting.OsEntropy(), 4, SynchronousPasswordWork.Instance);
        Assert.False(await passwords.VerifyAsync(password, stored, _timeout.Token));
    }

    private async Task OpensOnlyWithAsync(string? password)
    {
        await CallAsync(auth => auth.AuthEnableAsync(new AuthEnableRequest()));
        foreach (var tried in Tried)
        {
            var request = new AuthenticateRequest { Name = "alice", Password = tried };
            var refusal = await Record.ExceptionAsync(() => CallAsync(auth => auth.AuthenticateAsync(request)));
            Assert.Equal(
                tried == password ? null : EtcdErrors.AuthFailed.Message, (refusal as RpcException)?.Status.Detail);
        }
    }

    private async Task CallAsync<T>(Func<Auth.AuthClient, AsyncUnaryCall<T>> call)
    {
        using var channel = Direct.Channel(_host?.Urls[0] ?? "");
        await call(new Auth.AuthClient(channel));
    }
}
