using Vigil.Core;
using Vigil.Embedded;
using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Embedded.Contract;

/// <summary>Runs the contract in memory.</summary>
public sealed class MemoryStoreTests : StoreContract
{
    [Fact]
    public async Task A_scan_of_large_values_reads_few_of_them_ahead()
    {
        var value = Bytes.Wrap(new byte[500_000]);
        await Store.TxnAsync(new([], [.. Enumerable.Range(0, 20).Select(key => new PutOp($"{key}", value))], []));
        var delivered = 0;

        // After a compaction, the scan can deliver only the page that it holds.
        await Assert.ThrowsAsync<StoreException>(async () =>
        {
            await foreach (var _ in Store.ScanAsync(KeyRange.All).Where(_ => ++delivered == 5))
            {
                await Store.CompactAsync((await Store.PutAsync("k", "")).Revision);
            }
        });

        Assert.InRange(delivered, 5, 6);
    }

    protected override Task<VigilStore> OpenAsync() => Task.FromResult(VigilStore.CreateInMemory());
}

/// <summary>Runs the contract in a directory.</summary>
[Trait("Category", "Slow")]
public sealed class DiskStoreTests : StoreContract, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    protected override Task<VigilStore> OpenAsync() => VigilStore.OpenAsync(_folder.Path);
}

/// <summary>Runs the contract on a Vigil server, over gRPC.</summary>
[Trait("Category", "Slow")]
public sealed class ServerStoreTests : RemoteStoreContract
{
    protected override async Task<(IAsyncDisposable Server, string Url)> StartServerAsync()
    {
        var host = await VigilHost.StartForTestAsync();
        return (host, host.Urls[0]);
    }
}

/// <summary>Runs the contract on a real etcd.</summary>
[Trait("Category", "Tools")]
public sealed class EtcdStoreTests : RemoteStoreContract
{
    protected override async Task<(IAsyncDisposable Server, string Url)> StartServerAsync()
    {
        var program = ServerProgram.Etcd(Tool.PathOf(Tool.Etcd)).WithFlags(["--bcrypt-cost=4"]);
        var etcd = await Fleet.StartAsync(FleetOptions.Temporary(program, members: 1));
        return (etcd, etcd.Urls[0]);
    }
}
