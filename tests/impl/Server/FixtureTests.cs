using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The manual's example of a server for each test of a class.</summary>
public sealed class FixtureTests : IAsyncLifetime
{
    private readonly Task<VigilHost> _etcd = VigilHost.StartForTestAsync();

    public Task InitializeAsync() => _etcd;

    public async Task DisposeAsync() => await (await _etcd).DisposeAsync();

    [Theory]
    [InlineData("first")]
    [InlineData("second")]
    public async Task Each_test_has_an_empty_store(string value)
    {
        await using var client = VigilChannel.Connect((await _etcd).Urls[0]);
        Assert.Equal(2, (await client.PutAsync("key", value, CancellationToken.None)).Header.Revision);
    }
}
