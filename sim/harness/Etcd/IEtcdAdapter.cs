using Vigil.Api;

namespace Vigil.Sim.Etcd;

/// <summary>Connects <see cref="EtcdProperties"/> to your own store or client library.</summary>
/// <remarks>
/// Each response must set <c>Header.Revision</c>. To reject a compacted revision, throw
/// <c>EtcdErrors.Compacted.ToException()</c>. A <see cref="Grpc.Core.RpcException"/> that is not one of etcd's
/// rejections means that the outcome of the call is unknown. Any other exception fails the test.
/// </remarks>
public interface IEtcdAdapter
{
    /// <summary>Puts a key. The request sets only <c>Key</c> and <c>Value</c>.</summary>
    Task<PutResponse> PutAsync(PutRequest request);

    /// <summary>Deletes a key. The request sets only <c>Key</c>. The response must set <c>Deleted</c>.</summary>
    Task<DeleteRangeResponse> DeleteAsync(DeleteRangeRequest request);

    /// <summary>
    /// Reads the keys from <c>Key</c> up to <c>RangeEnd</c> at <c>Revision</c>, where 0 means the current revision.
    /// </summary>
    /// <remarks>
    /// The response must set <c>Count</c>, and contain the key-value pairs in key order, with their revisions and
    /// versions.
    /// </remarks>
    Task<RangeResponse> RangeAsync(RangeRequest request);

    /// <summary>Compacts the history before <c>Revision</c>.</summary>
    Task<CompactionResponse> CompactAsync(CompactionRequest request);

    /// <summary>
    /// Watches the keys from <c>Key</c> up to <c>RangeEnd</c>, starting at <c>StartRevision</c>, which is always
    /// positive.
    /// </summary>
    /// <remarks>
    /// To report a compaction, return a response that sets <c>CompactRevision</c>. If the sequence ends or throws a
    /// <see cref="Grpc.Core.RpcException"/>, the check starts a new watch after the last event.
    /// </remarks>
    IAsyncEnumerable<WatchResponse> WatchAsync(WatchCreateRequest request);
}
