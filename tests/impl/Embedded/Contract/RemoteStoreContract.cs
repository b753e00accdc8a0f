using Vigil.Client.Hosting;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Embedded.Contract;

/// <summary>Adds what only a store on a server has: limits, users, namespaces and outages.</summary>
public abstract class RemoteStoreContract : StoreContract
{
    private IAsyncDisposable? _server;
    private string _url = "";

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await StopServerAsync();
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_store_has_the_login_and_the_namespace_of_its_client()
    {
        await EnableAuthAsync("app/k");
        await using var client = VigilChannel.Connect([_url], new() { User = "app", Password = "secret" }, new());
        await using (var store = await VigilStore.ConnectAsync(client.WithNamespace("app/")))
        {
            var (forbidden, changes) = (store.WatchAsync("other"), store.WatchAsync("k"));
            await store.PutAsync("k", "1");
            await store.DeleteAsync("k");

            Assert.Equal("Put 1, Delete", await DescribeAsync(changes.Take(2)));
            Assert.Equal("Put 1, Delete", await DescribeAsync(store.GetHistoryAsync("k")));
            await Assert.ThrowsAsync<UnauthorizedAccessException>(() => forbidden.FirstAsync().AsTask());
            await Assert.ThrowsAsync<UnauthorizedAccessException>(() => store.GetAsync(KeyRange.All));
            await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Store.GetAsync("app/k"));
        }

        Assert.True(await client.CompareAndSwapAsync("app/k", null, "1"));
        Assert.False(await client.CompareAndSwapAsync("app/k", null, "x"));
        Assert.True(await client.CompareAndSwapAsync("app/k", "1", "2"));
        Assert.False(await client.CompareAndSwapAsync("app/k", "1", "x"));
        Assert.Equal("2", await client.GetStringAsync("app/k"));
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_limit_or_an_outage_of_the_server_throws_a_documented_exception()
    {
        await Assert.ThrowsAsync<ArgumentException>(() => Store.PutAsync("k", new byte[1_700_000]));
        await Assert.ThrowsAsync<ArgumentException>(() => Store.PutAsync("k", new byte[5_000_000]));

        await StopServerAsync();

        await Assert.ThrowsAsync<IOException>(() => Store.PutAsync("k", "v"));
        await Assert.ThrowsAsync<IOException>(() => VigilStore.ConnectAsync(_url));
    }

    [Fact]
    public async Task A_lease_can_be_revoked_even_if_its_keys_cannot_be_listed()
    {
        await using var client = VigilChannel.Connect([_url], new(), new() { ResponseBytesMax = 1000 });
        await using var limited = await VigilStore.ConnectAsync(client);
        var lease = (await Store.GrantLeaseAsync(TimeSpan.FromHours(1))).Id;
        await Store.PutAsync("kept", "v");
        foreach (var letter in "abc")
        {
            await Store.PutAsync(new PutOp(new string(letter, 1000), "v") { Lease = lease });
        }

        await Assert.ThrowsAsync<ArgumentException>(() => limited.GetLeaseAsync(lease));

        Assert.Equal(3, (await limited.RevokeLeaseAsync(lease)).Deleted);
        Assert.Equal("kept", Assert.Single((await Store.GetAsync(new RangeOp(KeyRange.All))).Kvs).Key);
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_revocation_that_cannot_count_its_keys_succeeds()
    {
        var (key, lease) = (new string('k', 2000), (await Store.GrantLeaseAsync(TimeSpan.FromHours(1))).Id);
        await Store.PutAsync(new PutOp(key, "v") { Lease = lease });
        await EnableAuthAsync(key);
        await using var client = VigilChannel.Connect(
            [_url], new() { User = "app", Password = "secret" }, new() { ResponseBytesMax = 1000 });
        await using var store = await VigilStore.ConnectAsync(client);

        Assert.Equal(new LeaseRevokeResult(Revision: 3, Deleted: -1), await store.RevokeLeaseAsync(lease));

        Assert.Null(await store.GetLeaseAsync(lease));
    }

    protected abstract Task<(IAsyncDisposable Server, string Url)> StartServerAsync();

    protected override async Task<VigilStore> OpenAsync()
    {
        (_server, _url) = await StartServerAsync();
        return await VigilStore.ConnectAsync(_url);
    }

    /// <summary>Enables authentication, with a user <c>app</c> who may use only one key.</summary>
    private async Task EnableAuthAsync(string key)
    {
        await using var admin = VigilChannel.Connect(_url);
        foreach (var name in new[] { "root", "app" })
        {
            await admin.AddUserAsync(name, "secret");
            await admin.AddRoleAsync(name);
            await admin.GrantRoleAsync(name, name);
        }

        await admin.GrantPermissionAsync("app", Api.Permission.Types.Type.Readwrite, key);
        await admin.EnableAuthAsync();
    }

    private ValueTask StopServerAsync() => Interlocked.Exchange(ref _server, null)?.DisposeAsync() ?? default;
}
