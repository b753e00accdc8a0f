using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Core;
using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>
/// The limit on the operations of a transaction applies to new requests only: when the log is read again, or on other
/// members, it may be a different one.
/// </summary>
public sealed class TxnOpsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-txn-");
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);

    public void Dispose()
    {
        _folder.Delete(recursive: true);
        _timeout.Dispose();
    }

    [Fact]
    public async Task A_lower_operation_limit_does_not_affect_committed_transactions()
    {
        await WithServerAsync(maxOps: 1000, async client =>
            Assert.True((await client.TxnAsync(Puts(500), _timeout.Token)).Succeeded));
        await WithServerAsync(maxOps: 128, async client =>
        {
            Assert.Equal(500, (await client.GetAsync(KeySelector.All, _timeout.Token)).Count);
            var refusal = await Assert.ThrowsAsync<RpcException>(() => client.TxnAsync(Puts(129), _timeout.Token));
            Assert.True(EtcdErrors.TooManyOps.Is(refusal));
        });
        await WithServerAsync(maxOps: 1000, async client =>
            Assert.Equal(2, (await client.GetAsync(KeySelector.All, _timeout.Token)).Header.Revision));
    }

    private static TxnRequest Puts(int count) => new()
    {
        Success =
        {
            Enumerable.Range(0, count).Select(i => new RequestOp
            {
                RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8($"{i}"), Value = ByteString.Empty },
            }),
        },
    };

    private async Task WithServerAsync(int maxOps, Func<VigilClient, Task> work)
    {
        var options = new VigilServerOptions
        {
            DataDir = Path.Combine(_folder.FullName, "data"),
            ListenClientUrls = ["http://127.0.0.1:0"],
            Cluster = new ClusterOptions { ListenPeerUrls = [$"http://127.0.0.1:{Ports.Next()}"] },
            Store = new StoreOptions { TxnOpsMax = maxOps },
        };
        await using var host = await VigilHost.StartAsync(options, _timeout.Token);
        await using var client = VigilChannel.Connect(host.Urls[0]);
        await work(client);
    }
}
