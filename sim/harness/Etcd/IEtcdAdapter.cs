using Vigil.Api;

namespace Vigil.Sim.Etcd;

/// <summary>Connects <see cref="EtcdProperties"/> to your own store or client library.</summary>
/// <remarks>
/// Each response needs <c>Header.Revision</c>. Reject a compacted revision by throwing
/// <c>EtcdErrors.Compacted.ToException()</c>. A <see cref="Grpc.Core.RpcException"/> that is not one of etcd's
/// rejections means that the outcome is unknown. Any other exception fails the test.
/// </remarks>
public interface IEtcdAdapter
{
    /// <summary>Puts a key. Only <c>Key</c> and <c>Value</c> are set.</summary>
    Task<PutResponse> PutAsync(PutRequest request);

    /// <summary>Deletes a key. Only <c>Key</c> is set. The response needs <c>Deleted</c>.</summary>
    Task<DeleteRangeResponse> DeleteAsync(DeleteRangeRequest request);

    /// <summary>
    /// Reads from <c>Key</c> up to <c>RangeEnd</c> at <c>Revision</c>, where 0 is the current revision. The response
    /// needs <c>Count</c>, and the pairs in key order with their revisions and versions.
    /// </summary>
    Task<RangeResponse> RangeAsync(RangeRequest request);

    /// <summary>Compacts the history before <c>Revision</c>.</summary>
    Task<CompactionResponse> CompactAsync(CompactionRequest request);

    /// <summary>Watches from <c>Key</c> up to <c>RangeEnd</c>, from a positive <c>StartRevision</c> on.</summary>
    /// <remarks>
    /// Report a compaction by a response with <c>CompactRevision</c>. If the sequence ends or throws a
    /// <see cref="Grpc.Core.RpcException"/>, the check starts another watch after the last event.
    /// </remarks>
    IAsyncEnumerable<WatchResponse> WatchAsync(WatchCreateRequest request);
}
