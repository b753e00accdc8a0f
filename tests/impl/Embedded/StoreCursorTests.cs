using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>Watches of a durable store that keep their position in a file.</summary>
public sealed class StoreCursorTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);

    private StoreWatchOptions Orders => StoreWatchOptions.For(KeyRange.Prefix("orders/")) with
    {
        CursorStore = new FileCursorStore(Path.Combine(_folder.Path, "cursors")),
        CursorName = "orders",
    };

    public void Dispose()
    {
        _timeout.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_quiet_watch_saves_the_revision_at_which_the_store_closes()
    {
        var saving = new SignalingStore(Orders.CursorStore!);
        Task<StoreWatchResponse> first;
        await using (var store = await OpenAsync("data"))
        {
            first = store.WatchAsync(Orders with { CursorStore = saving }).FirstAsync().AsTask();
            await saving.Saved.Task;
            await store.PutAsync("other", "1");
            await store.PutAsync("other", "2");
            await store.CompactAsync(store.CurrentRevision);
        }

        await Assert.ThrowsAsync<ObjectDisposedException>(() => first);
        await using var reopened = await OpenAsync("data");
        var put = await reopened.PutAsync("orders/1", "new");
        Assert.Equal(put.Revision, (await reopened.WatchAsync(Orders).FirstAsync(_timeout.Token)).Revision);
    }

    [Fact]
    public async Task A_position_of_a_deleted_directory_is_rejected()
    {
        await using (var store = await OpenAsync("first"))
        {
            await store.PutAsync("orders/1", "new");
            await store.PutAsync("orders/2", "new");
            await store.WatchAsync(Orders with { StartRevision = 3 }).FirstAsync(_timeout.Token);
        }

        await using var other = await OpenAsync("second");
        await other.PutAsync("orders/3", "new");
        await other.PutAsync("orders/4", "new");
        await Assert.ThrowsAsync<StoreResetException>(
            async () => await other.WatchAsync(Orders).FirstAsync(_timeout.Token));
        var resynced = await other.WatchAsync(Orders with { Resync = true }).FirstAsync(_timeout.Token);
        Assert.Equal(2, resynced.Snapshot?.Count);
    }

    private Task<VigilStore> OpenAsync(string name) => VigilStore.OpenAsync(Path.Combine(_folder.Path, name));

    private sealed class SignalingStore(IWatchCursorStore inner) : IWatchCursorStore
    {
        public TaskCompletionSource Saved { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ValueTask<WatchPosition?> LoadAsync(string name, CancellationToken cancellationToken) =>
            inner.LoadAsync(name, cancellationToken);

        public async ValueTask SaveAsync(string name, WatchPosition position, CancellationToken cancellationToken)
        {
            await inner.SaveAsync(name, position, cancellationToken);
            Saved.TrySetResult();
        }
    }
}
