using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Client.Leases;
using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Embedded;

/// <summary>Runs the requests of a <see cref="VigilStore"/> in this process.</summary>
internal sealed class LocalBackend(StoreEngine engine) : IStoreBackend
{
    public StoreEngine Engine => engine;

    public long CurrentRevision => engine.Store.CurrentRevision;

    public long CompactRevision => engine.Store.CompactRevision;

    public CancellationToken Closed => engine.Closed;

    public TimeProvider Time => engine.Options.TimeProvider;

    public ILeaseIssuer LeaseIssuer => new LocalLeaseIssuer(this);

    public void ThrowIfEnded(CancellationToken cancellationToken) => engine.ThrowIfEnded(cancellationToken);

    /// <remarks>A read would succeed while the disk hangs.</remarks>
    public Task ProbeAsync(CancellationToken cancellationToken) => engine.CallAsync(
        async member =>
        {
            await (member.Cluster is ClusterNode node ? node.ProbeAsync(cancellationToken) : ValueTask.CompletedTask);
            await engine.ProbeSpaceAsync(cancellationToken);
            return true;
        },
        cancellationToken);

    public Task<RangeResult> GetAsync(RangeOp request, CancellationToken cancellationToken) =>
        engine.ReadAsync(memory => engine.Store.Range(request, memory).Value, cancellationToken);

    public IAsyncEnumerable<RangeResult> ReadPagesAsync(RangeOp request, CancellationToken cancellationToken) =>
        RangeScan.ReadPagesAsync(engine, request, cancellationToken);

    public Task<PutResult> PutAsync(PutOp request, CancellationToken cancellationToken) =>
        WriteAsync<PutResult>(request, cancellationToken);

    public Task<DeleteRangeResult> DeleteAsync(DeleteRangeOp request, CancellationToken cancellationToken) =>
        WriteAsync<DeleteRangeResult>(request, cancellationToken);

    public Task<TxnResult> TxnAsync(TxnOp request, CancellationToken cancellationToken)
    {
        if (TxnCheck.Shape(request, engine.Options.Limits.TxnOpsMax) is not StoreError.None and var error)
        {
            return Task.FromException<TxnResult>(new StoreException(error));
        }

        return CommandArguments.IsReadOnly(request)
            ? engine.ReadAsync(memory => engine.Store.Read(request, memory).Value, cancellationToken)
            : WriteAsync<TxnResult>(request, cancellationToken);
    }

    public Task<bool> SwapAsync(TxnOp request, CancellationToken cancellationToken) => engine.CallAsync(
        async _ => (await WriteAsync<TxnResult>(request, cancellationToken)).Succeeded, cancellationToken);

    public Task<CompactResult> CompactAsync(long revision, CancellationToken cancellationToken) =>
        engine.CallAsync(_ => engine.CompactAsync(revision, cancellationToken), cancellationToken);

    public Task DefragmentAsync(CancellationToken cancellationToken) => engine.CallAsync(
        async _ => await engine.TryDefragmentAsync(cancellationToken)
            ? true
            : throw new StoreException(StoreError.NoSpace, "The disk is too full to rewrite a file. Free some space."),
        cancellationToken);

    public IStoreWatch Watch(StoreWatchOptions options, string name) => new StoreWatch(engine, options, name);

    public IRangeFeed OpenFeed(StoreWatchOptions options, IWatchHealth health, CancellationToken ending) =>
        new LocalRangeFeed(new StoreWatch(engine, options, nameof(options)), engine.Time, ending);

    /// <remarks>Without retention, nothing would release the hold of an enumerator that is never disposed.</remarks>
    public HistoryHold? HoldHistory(long? revision) =>
        engine.Options is { RetainFor: null, RetainRevisions: null } ? null : engine.Store.HoldHistory(revision);

    public Task<long> ReadOldestRevisionAsync(Bytes key, CancellationToken cancellationToken) =>
        Task.FromResult(engine.Store.OldestRevision);

    public IAsyncEnumerable<Event> ReadChangesAsync(
        Bytes key, long first, long last, CancellationToken cancellationToken) =>
        new StoreWatch(engine, new() { Range = key, StartRevision = first }, nameof(key))
            .ReadThroughAsync(last, cancellationToken);

    public Task<LeaseInfo> GrantLeaseAsync(long seconds, CancellationToken cancellationToken) =>
        engine.CallAsync(
            async member =>
            {
                while (true)
                {
                    try
                    {
                        var command = new GrantLeaseCommand(member.Lessor.DrawId(), seconds);
                        var lease = (await engine.WriteAsync<LeaseGrantResult>(command, cancellationToken)).Lease;

                        // A grant has no date in the WAL, but a renewal has.
                        await member.Cluster.KeepAliveAsync(lease.Id, cancellationToken);
                        return lease with { RemainingSeconds = lease.Seconds };
                    }
                    catch (StoreException e) when (e.Error == StoreError.LeaseExists)
                    {
                        // A concurrent grant has taken the same ID.
                    }
                }
            },
            cancellationToken);

    public Task<LeaseRevokeResult> RevokeLeaseAsync(long leaseId, CancellationToken cancellationToken) =>
        engine.WriteAsync<LeaseRevokeResult>(new RevokeLeaseCommand(leaseId), cancellationToken);

    public Task<LeaseInfo?> GetLeaseAsync(long leaseId, CancellationToken cancellationToken) =>
        engine.ReadAsync(memory => engine.Member.Lessor.Find(leaseId, memory), cancellationToken);

    public Task<IReadOnlyList<long>> ListLeasesAsync(CancellationToken cancellationToken) =>
        engine.ReadAsync<IReadOnlyList<long>>(
            memory => [.. engine.Store.ListLeases(memory).Select(static lease => lease.Id)], cancellationToken);

    public Task<TimeSpan> KeepLeaseAliveOnceAsync(long leaseId, CancellationToken cancellationToken) =>
        engine.CallAsync(
            async member =>
            {
                engine.ThrowIfReadOnly();
                return TimeSpan.FromSeconds(await member.Cluster.KeepAliveAsync(leaseId, cancellationToken));
            },
            cancellationToken);

    public IAsyncEnumerable<TimeSpan> KeepLeaseAliveAsync(long leaseId, CancellationToken cancellationToken) =>
        LeaseTerm.KeepAsync(
                LeaseIssuer,
                leaseId,
                firstTimeout: Timeout.InfiniteTimeSpan,
                static loss => new IOException(loss.Message, loss),
                cancellationToken)
            .Select(static renewal => TimeSpan.FromSeconds(renewal.TTL));

    public ValueTask DisposeAsync() => engine.DisposeAsync();

    private Task<T> WriteAsync<T>(Op request, CancellationToken cancellationToken)
        where T : OpResult => engine.WriteAsync<T>(new WriteCommand(request), cancellationToken);
}
