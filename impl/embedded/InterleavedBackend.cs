using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Client.Leases;
using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Embedded;

/// <summary>Lets other tasks run before and after each request, in a process whose tasks share one thread.</summary>
/// <remarks>Most requests complete synchronously, so two of them in a row would be atomic in such a process.</remarks>
internal sealed class InterleavedBackend(IStoreBackend inner, IProcessSeams process) : IStoreBackend
{
    public StoreEngine? Engine => inner.Engine;

    public long CurrentRevision => inner.CurrentRevision;

    public long CompactRevision => inner.CompactRevision;

    public CancellationToken Closed => inner.Closed;

    public TimeProvider Time => inner.Time;

    public ILeaseIssuer LeaseIssuer => inner.LeaseIssuer;

    public void ThrowIfEnded(CancellationToken cancellationToken) => inner.ThrowIfEnded(cancellationToken);

    public Task ProbeAsync(CancellationToken cancellationToken) => CallAsync(() => inner.ProbeAsync(cancellationToken));

    public Task<RangeResult> GetAsync(RangeOp request, CancellationToken cancellationToken) =>
        CallAsync(() => inner.GetAsync(request, cancellationToken));

    public IAsyncEnumerable<RangeResult> ReadPagesAsync(RangeOp request, CancellationToken cancellationToken) =>
        ReadAsync(inner.ReadPagesAsync(request, cancellationToken));

    public Task<PutResult> PutAsync(PutOp request, CancellationToken cancellationToken) =>
        CallAsync(() => inner.PutAsync(request, cancellationToken));

    public Task<DeleteRangeResult> DeleteAsync(DeleteRangeOp request, CancellationToken cancellationToken) =>
        CallAsync(() => inner.DeleteAsync(request, cancellationToken));

    public Task<TxnResult> TxnAsync(TxnOp request, CancellationToken cancellationToken) =>
        CallAsync(() => inner.TxnAsync(request, cancellationToken));

    public Task<bool> SwapAsync(TxnOp request, CancellationToken cancellationToken) =>
        CallAsync(() => inner.SwapAsync(request, cancellationToken));

    public Task<CompactResult> CompactAsync(long revision, CancellationToken cancellationToken) =>
        CallAsync(() => inner.CompactAsync(revision, cancellationToken));

    public Task DefragmentAsync(CancellationToken cancellationToken) =>
        CallAsync(() => inner.DefragmentAsync(cancellationToken));

    public IStoreWatch Watch(StoreWatchOptions options, string name) =>
        new InterleavedWatch(this, inner.Watch(options, name));

    public IRangeFeed OpenFeed(StoreWatchOptions options, IWatchHealth health, CancellationToken ending) =>
        new InterleavedFeed(this, inner.OpenFeed(options, health, ending));

    public HistoryHold? HoldHistory(long? revision) => inner.HoldHistory(revision);

    public Task<long> ReadOldestRevisionAsync(Bytes key, CancellationToken cancellationToken) =>
        CallAsync(() => inner.ReadOldestRevisionAsync(key, cancellationToken));

    public IAsyncEnumerable<Event> ReadChangesAsync(
        Bytes key, long first, long last, CancellationToken cancellationToken) =>
        ReadAsync(inner.ReadChangesAsync(key, first, last, cancellationToken));

    public Task<LeaseInfo> GrantLeaseAsync(long seconds, CancellationToken cancellationToken) =>
        CallAsync(() => inner.GrantLeaseAsync(seconds, cancellationToken));

    public Task<LeaseRevokeResult> RevokeLeaseAsync(long leaseId, CancellationToken cancellationToken) =>
        CallAsync(() => inner.RevokeLeaseAsync(leaseId, cancellationToken));

    public Task<LeaseInfo?> GetLeaseAsync(long leaseId, CancellationToken cancellationToken) =>
        CallAsync(() => inner.GetLeaseAsync(leaseId, cancellationToken));

    public Task<IReadOnlyList<long>> ListLeasesAsync(CancellationToken cancellationToken) =>
        CallAsync(() => inner.ListLeasesAsync(cancellationToken));

    public Task<TimeSpan> KeepLeaseAliveOnceAsync(long leaseId, CancellationToken cancellationToken) =>
        CallAsync(() => inner.KeepLeaseAliveOnceAsync(leaseId, cancellationToken));

    public IAsyncEnumerable<TimeSpan> KeepLeaseAliveAsync(long leaseId, CancellationToken cancellationToken) =>
        ReadAsync(inner.KeepLeaseAliveAsync(leaseId, cancellationToken));

    /// <remarks>It doesn't yield, because <see cref="VigilStore.Dispose"/> would block the only thread.</remarks>
    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private async Task<T> CallAsync<T>(Func<Task<T>> call)
    {
        await process.YieldAsync();
        try
        {
            return await call();
        }
        finally
        {
            await process.YieldAsync();
        }
    }

    private Task<bool> CallAsync(Func<Task> call) => CallAsync(async () =>
    {
        await call();
        return true;
    });

    private async IAsyncEnumerable<T> ReadAsync<T>(IAsyncEnumerable<T> items)
    {
        await using var reader = items.GetAsyncEnumerator();
        while (await CallAsync(() => reader.MoveNextAsync().AsTask()))
        {
            yield return reader.Current;
        }
    }

    private sealed class InterleavedFeed(InterleavedBackend backend, IRangeFeed feed) : IRangeFeed
    {
        public IAsyncEnumerable<Api.WatchResponse> Responses => backend.ReadAsync(feed.Responses);

        public Task RequestProgressAsync() => feed.RequestProgressAsync();

        public Task PauseAsync(int requests, CancellationToken cancellationToken) =>
            feed.PauseAsync(requests, cancellationToken);
    }

    private sealed class InterleavedWatch(InterleavedBackend backend, IStoreWatch watch) : IStoreWatch
    {
        public IAsyncEnumerable<Event> ReadEventsAsync(CancellationToken cancellationToken) =>
            backend.ReadAsync(watch.ReadEventsAsync(cancellationToken));

        public IAsyncEnumerable<StoreWatchResponse> ReadResponsesAsync(CancellationToken cancellationToken) =>
            backend.ReadAsync(watch.ReadResponsesAsync(cancellationToken));
    }
}
