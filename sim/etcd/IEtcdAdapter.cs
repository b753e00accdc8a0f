using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Etcd;

/// <summary>Connects <see cref="EtcdProperties"/> to your own store or client library.</summary>
/// <remarks>
/// Each response must set <c>Header.Revision</c>. To reject a compacted revision, throw
/// <c>EtcdErrors.Compacted.ToException()</c>. An <see cref="RpcException"/> with the status <c>Unimplemented</c> means
/// that your code lacks the call or one of its options. Any other status that is not one of etcd's rejections means
/// that the outcome of the call is unknown. Any other exception fails the test.
/// </remarks>
public interface IEtcdAdapter
{
    /// <summary>Gets the features to check. The default is all features.</summary>
    /// <remarks>Return <see cref="AdapterFeatures.All"/>, without the features that your code lacks.</remarks>
    AdapterFeatures Features => AdapterFeatures.All;

    /// <summary>Puts a key.</summary>
    Task<PutResponse> PutAsync(PutRequest request);

    /// <summary>Deletes a key or a range. The response must set <c>Deleted</c>.</summary>
    Task<DeleteRangeResponse> DeleteAsync(DeleteRangeRequest request);

    /// <summary>
    /// Reads the keys from <c>Key</c> up to <c>RangeEnd</c> at <c>Revision</c>, where 0 means the current revision.
    /// </summary>
    /// <remarks>
    /// The response must set <c>Count</c>, and contain the key-value pairs in key order, with their revisions and
    /// versions.
    /// </remarks>
    Task<RangeResponse> RangeAsync(RangeRequest request);

    /// <summary>Runs a transaction of comparisons, puts, deletes and reads, which can request previous pairs.</summary>
    /// <remarks>By default, this method reports <c>Unimplemented</c>, so the check leaves transactions out.</remarks>
    Task<TxnResponse> TxnAsync(TxnRequest request) =>
        throw new RpcException(new Status(StatusCode.Unimplemented, "The adapter has no TxnAsync."));

    /// <summary>Compacts the history before <c>Revision</c>.</summary>
    Task<CompactionResponse> CompactAsync(CompactionRequest request);

    /// <summary>
    /// Watches the keys from <c>Key</c> up to <c>RangeEnd</c>, starting at <c>StartRevision</c>, which is
    /// positive without <see cref="AdapterFeatures.WatchFromNow"/>.
    /// </summary>
    /// <remarks>
    /// To report a compaction, return a response that sets <c>CompactRevision</c>. Any other response without events is
    /// a progress notification, unless it sets <c>Created</c>. If the sequence ends or throws an
    /// <see cref="RpcException"/>, the check starts a new watch after the last event. When the check abandons a watch,
    /// it cancels the token of the enumeration.
    /// </remarks>
    IAsyncEnumerable<WatchResponse> WatchAsync(WatchCreateRequest request);
}
