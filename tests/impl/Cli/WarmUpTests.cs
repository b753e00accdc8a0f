using Vigil.Cli.Serve;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>The requests before the ports open leave no trace in the server that clients reach.</summary>
[Trait("Category", "Slow")]
public sealed class WarmUpTests
{
    [Fact]
    public async Task The_warm_up_changes_neither_data_nor_metrics()
    {
        await WarmUp.RunAsync(CancellationToken.None);
        await using var host = await VigilHost.StartForTestAsync();
        using var http = Direct.Http();
        var metrics = await http.GetStringAsync(new Uri($"{host.Urls[0]}/metrics"));
        Assert.Contains("etcd_mvcc_put_total 0\n", metrics, StringComparison.Ordinal);
        Assert.DoesNotMatch("grpc_server_started_total{.*\"Put\".*} [1-9]", metrics);
        await using var client = VigilChannel.Connect(host.Urls[0]);
        Assert.Equal(1, (await client.GetStatusAsync(CancellationToken.None)).Header.Revision);
    }

    [Fact]
    public Task A_cancelled_start_ends_the_warm_up() =>
        Assert.ThrowsAnyAsync<OperationCanceledException>(() => WarmUp.RunAsync(new CancellationToken(canceled: true)));
}
