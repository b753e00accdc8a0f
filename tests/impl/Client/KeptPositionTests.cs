using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>A watch that keeps its position in a file, against a real server.</summary>
public sealed class KeptPositionTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("vigil-position-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_watch_resumes_after_the_last_processed_response()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await VigilHost.StartForTestAsync(timeout.Token);
        await using var client = VigilChannel.Connect(host.Urls[0]);
        await client.PutAsync("orders/1", "new", timeout.Token);

        var orders = ClientWatchOptions.For(KeySelector.Prefix("orders/")) with
        {
            SnapshotFirst = true,
            Resync = true,
            CursorStore = new FileCursorStore(_folder),
            CursorName = "orders",
        };
        await foreach (var response in client.WatchAsync(orders, timeout.Token))
        {
            if (response.Snapshot is null)
            {
                break;
            }

            Assert.Equal("orders/1", Assert.Single(response.Snapshot.Kvs).Key.ToStringUtf8());
            await client.PutAsync("orders/2", "new", timeout.Token);
        }

        // The second response was not completely processed, so it is delivered again, but the snapshot is not.
        await foreach (var response in client.WatchAsync(orders, timeout.Token))
        {
            Assert.Null(response.Snapshot);
            Assert.Equal("orders/2", Assert.Single(response.Events).Kv.Key.ToStringUtf8());
            break;
        }
    }
}
