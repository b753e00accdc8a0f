using Vigil.Client.Caching;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>A cache that has stopped for good does not serve its old contents.</summary>
public sealed class RangeCacheTests
{
    [Fact]
    public async Task Reads_throw_after_a_permanent_failure_but_not_after_disposal()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        var token = timeout.Token;
        await using var host = await VigilHost.StartForTestAsync(token);
        await using var client = VigilChannel.Connect(host.Urls[0]);
        var written = await client.PutAsync("a", "old", token);
        var disposed = await RangeCache.OpenAsync(client, "a", token);
        await disposed.DisposeAsync();
        Assert.Equal(1, disposed.Current.Count);

        await using var cache = await RangeCache.OpenAsync(client, "a", token);
        await client.AddUserAsync("root", "secret", token);
        await client.GrantRoleAsync("root", "root", token);
        await client.EnableAuthAsync(token);
        await Assert.ThrowsAsync<InvalidOperationException>(() => cache.WaitForAsync(long.MaxValue, token));
        Assert.Same(cache.Failure, Assert.Throws<InvalidOperationException>(() => cache.Current).InnerException);
        await Assert.ThrowsAsync<InvalidOperationException>(() => cache.WaitForAsync(written.Header.Revision, token));
    }
}
