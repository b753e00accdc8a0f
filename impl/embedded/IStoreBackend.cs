using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Client.Leases;
using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>Runs the validated requests of a <see cref="VigilStore"/>, which documents the members.</summary>
/// <remarks>The methods that return a task leave the caller's synchronization context themselves.</remarks>
internal interface IStoreBackend : IAsyncDisposable
{
    /// <summary>The store in this process; null for a store on a server.</summary>
    StoreEngine? Engine => null;

    long CurrentRevision { get; }

    long CompactRevision { get; }

    /// <summary>Canceled when the store is disposed or has failed.</summary>
    CancellationToken Closed { get; }

    /// <summary>The application's clock.</summary>
    TimeProvider Time { get; }

    ILeaseIssuer LeaseIssuer { get; }

    /// <summary>Throws if the token was canceled or the store has closed.</summary>
    void ThrowIfEnded(CancellationToken cancellationToken);

    /// <summary>Completes when the store has shown that it can serve requests. It needs no permission.</summary>
    /// <exception cref="StoreException">The store is full.</exception>
    Task ProbeAsync(CancellationToken cancellationToken);

    Task<RangeResult> GetAsync(RangeOp request, CancellationToken cancellationToken);

    /// <summary>Enumerates a range in pages at one revision. It is sorted by key, and has no limit or filter.</summary>
    IAsyncEnumerable<RangeResult> ReadPagesAsync(RangeOp request, CancellationToken cancellationToken);

    Task<PutResult> PutAsync(PutOp request, CancellationToken cancellationToken);

    Task<DeleteRangeResult> DeleteAsync(DeleteRangeOp request, CancellationToken cancellationToken);

    Task<TxnResult> TxnAsync(TxnOp request, CancellationToken cancellationToken);

    /// <summary>Runs the transaction of a compare-and-swap, and returns whether its comparison was true.</summary>
    Task<bool> SwapAsync(TxnOp request, CancellationToken cancellationToken);

    Task<CompactResult> CompactAsync(long revision, CancellationToken cancellationToken);

    Task DefragmentAsync(CancellationToken cancellationToken);

    /// <summary>Validates a watch and fixes its start. The name is that of the caller's parameter.</summary>
    IStoreWatch Watch(StoreWatchOptions options, string name);

    /// <summary>Creates the watch of a cache, with options that were validated.</summary>
    IRangeFeed OpenFeed(StoreWatchOptions options, IWatchHealth health, CancellationToken ending);

    /// <inheritdoc cref="WatchableStore.HoldHistory"/>
    /// <returns>Null without retention, and for a remote store, whose protocol has no such request.</returns>
    HistoryHold? HoldHistory(long? revision) => null;

    /// <summary>Reads the oldest readable revision, given any key that the user may read.</summary>
    Task<long> ReadOldestRevisionAsync(Bytes key, CancellationToken cancellationToken);

    /// <summary>Enumerates the changes of a key between two past revisions, inclusive.</summary>
    IAsyncEnumerable<Event> ReadChangesAsync(Bytes key, long first, long last, CancellationToken cancellationToken);

    Task<LeaseInfo> GrantLeaseAsync(long seconds, CancellationToken cancellationToken);

    Task<LeaseRevokeResult> RevokeLeaseAsync(long leaseId, CancellationToken cancellationToken);

    Task<LeaseInfo?> GetLeaseAsync(long leaseId, CancellationToken cancellationToken);

    Task<IReadOnlyList<long>> ListLeasesAsync(CancellationToken cancellationToken);

    Task<TimeSpan> KeepLeaseAliveOnceAsync(long leaseId, CancellationToken cancellationToken);

    IAsyncEnumerable<TimeSpan> KeepLeaseAliveAsync(long leaseId, CancellationToken cancellationToken);
}
