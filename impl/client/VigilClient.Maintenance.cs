using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client;

/// <content>Maintenance of the server in use. To address one server, create a client for it alone.</content>
public sealed partial class VigilClient
{
    /// <summary>
    /// Gets the status of the server, including its version, its database size and the current leader.
    /// </summary>
    /// <remarks>To address a specific server, use a client whose only endpoint is that server.</remarks>
    public Task<StatusResponse> GetStatusAsync(CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new StatusRequest(),
            isRead: true,
            static (endpoint, query, options) => endpoint.Maintenance.StatusAsync(query, options),
            cancellationToken);

    /// <summary>
    /// Releases unused space in the server's database. The server might respond slowly in the meantime.
    /// </summary>
    /// <remarks>To address a specific server, use a client whose only endpoint is that server.</remarks>
    public Task<DefragmentResponse> DefragmentAsync(CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new DefragmentRequest(),
            isRead: true,
            static (endpoint, query, options) => endpoint.Maintenance.DefragmentAsync(query, options),
            cancellationToken);

    /// <summary>
    /// Computes a hash of all keys and their history up to a revision. Members with the same data return the same hash.
    /// </summary>
    /// <remarks>To address a specific server, use a client whose only endpoint is that server.</remarks>
    /// <param name="revision">The last revision to include, or 0 for the current revision.</param>
    /// <param name="cancellationToken">A token that cancels the call.</param>
    public Task<HashKVResponse> HashKvAsync(long revision, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new HashKVRequest { Revision = revision },
            isRead: true,
            static (endpoint, query, options) => endpoint.Maintenance.HashKVAsync(query, options),
            cancellationToken);

    /// <summary>Lists, activates or deactivates alarms. The call is idempotent.</summary>
    public Task<AlarmResponse> AlarmAsync(AlarmRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            request,
            isRead: true,
            static (endpoint, alarm, options) => endpoint.Maintenance.AlarmAsync(alarm, options),
            cancellationToken);

    /// <summary>Validates, starts or cancels the downgrade of an etcd cluster.</summary>
    /// <remarks>This method requires etcd 3.5 or later. Vigil does not support downgrades.</remarks>
    public Task<DowngradeResponse> DowngradeAsync(
        DowngradeRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            request,
            isRead: request?.Action == DowngradeRequest.Types.DowngradeAction.Validate,
            static (endpoint, downgrade, options) => endpoint.Maintenance.DowngradeAsync(downgrade, options),
            cancellationToken);

    /// <summary>Streams a snapshot of the server's entire state.</summary>
    /// <remarks>
    /// The last 32 bytes of the snapshot are the SHA-256 hash of all preceding bytes. A Vigil server includes every
    /// write that was acknowledged before the call, and rejects the call if it can't reach a majority.
    /// </remarks>
    /// <exception cref="RpcException">
    /// The server rejected the request, or the stream was interrupted. An interrupted stream has the status
    /// <see cref="StatusCode.Unavailable"/>. In that case, request the snapshot again.
    /// </exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was canceled.</exception>
    public IAsyncEnumerable<SnapshotResponse> SnapshotAsync(CancellationToken cancellationToken = default) =>
        _streams.StreamAsync(
            static (endpoint, options) => endpoint.Maintenance.Snapshot(new SnapshotRequest(), options),
            followsWatches: false,
            cancellationToken);

    /// <summary>Streams a snapshot of the server's entire state in etcd's format, which etcd can restore.</summary>
    /// <remarks>
    /// Apart from the format, this method behaves like <see cref="SnapshotAsync"/>. Earlier builds of the Vigil server
    /// ignore the requested format and send Vigil's own format.
    /// </remarks>
    public IAsyncEnumerable<SnapshotResponse> SnapshotForEtcdAsync(CancellationToken cancellationToken = default) =>
        _streams.StreamAsync(
            static (endpoint, options) => endpoint.Maintenance.Snapshot(
                new SnapshotRequest(),
                options.WithHeaders([.. options.Headers ?? [], new("vigil-snapshot-format", "etcd")])),
            followsWatches: false,
            cancellationToken);

    /// <summary>Streams a snapshot of the server's own state, which might lack acknowledged writes.</summary>
    /// <remarks>Unlike <see cref="SnapshotAsync"/>, this method also works after the majority is lost.</remarks>
    /// <param name="forEtcd">Whether to use etcd's format, as <see cref="SnapshotForEtcdAsync"/> does.</param>
    /// <param name="cancellationToken">A token that cancels the stream.</param>
    public IAsyncEnumerable<SnapshotResponse> SnapshotSerializableAsync(
        bool forEtcd, CancellationToken cancellationToken = default) =>
        _streams.StreamAsync(
            (endpoint, options) => endpoint.Maintenance.Snapshot(
                new SnapshotRequest(),
                options.WithHeaders(
                [
                    .. options.Headers ?? [],
                    new("vigil-snapshot-consistency", "serializable"),
                    new("vigil-snapshot-format", forEtcd ? "etcd" : "vigil"),
                ])),
            followsWatches: false,
            cancellationToken);
}
