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

    [Fact]
    public async Task A_position_holds_only_for_its_range_namespace_and_filters()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await VigilHost.StartForTestAsync(timeout.Token);
        await using var client = VigilChannel.Connect(host.Urls[0]);
        await using var eu = client.WithNamespace("eu/");
        await using var nested = client.WithNamespace("us/").WithNamespace("eu/");
        var cursors = new MemoryCursorStore();
        var orders = ClientWatchOptions.For(KeySelector.Prefix("orders/")) with
        {
            CursorStore = cursors,
            CursorName = "orders",
        };
        var position = (await eu.WatchAsync(orders with { SnapshotFirst = true }).FirstAsync(timeout.Token)).Position;
        await cursors.SaveAsync("orders", position, timeout.Token);
        await eu.PutAsync("orders/1", "new", timeout.Token);

        (VigilClient, ClientWatchOptions)[] others =
        [
            (client, orders), (nested, orders), (eu, orders with { NoDelete = true }),
            (eu, orders with { RangeEnd = KeySelector.All.RangeEnd }),
        ];
        foreach (var (other, options) in others)
        {
            await Assert.ThrowsAsync<InvalidOperationException>(
                async () => await other.WatchAsync(options).FirstAsync(timeout.Token));
            Assert.NotNull((await other.WatchAsync(options with { Resync = true }).FirstAsync(timeout.Token)).Snapshot);
        }

        Assert.Single((await eu.WatchAsync(orders with { PrevKv = true }).FirstAsync(timeout.Token)).Events);
    }
}
