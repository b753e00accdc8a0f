using System.Runtime.CompilerServices;
using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Client.Leases;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Embedded.Remote;

/// <summary>Sends the requests of a <see cref="VigilStore"/> to a Vigil or etcd server.</summary>
internal sealed class RemoteBackend(RemoteConnection connection) : IStoreBackend
{
    private readonly KeysOnlyReads _keysOnly = new(connection.Client);

    public long CurrentRevision => Revisions.Latest.Current;

    public long CompactRevision => Revisions.Latest.Compacted;

    public CancellationToken Closed => connection.Closed;

    public TimeProvider Time => Client.Time;

    public ILeaseIssuer LeaseIssuer => new RemoteLeaseIssuer(connection);

    private VigilClient Client => connection.Client;

    private KnownRevisions Revisions => connection.Revisions;

    public void ThrowIfEnded(CancellationToken cancellationToken) => connection.ThrowIfEnded(cancellationToken);

    /// <summary>Completes when a server with a leader has responded, whether or not it has an alarm.</summary>
    public Task ReachAsync(CancellationToken cancellationToken) => TxnAsync(new TxnOp([], [], []), cancellationToken);

    public async Task ProbeAsync(CancellationToken cancellationToken)
    {
        await ReachAsync(cancellationToken);
        await connection.CallAsync(
            async token => await ListAlarmsAsync(token) switch
            {
                [] => true,
                var alarms when alarms.Contains(Api.AlarmType.Corrupt) => throw Api.EtcdErrors.Corrupt.ToException(),
                _ => throw Api.EtcdErrors.NoSpace.ToException(),
            },
            cancellationToken);
    }

    public Task<RangeResult> GetAsync(RangeOp request, CancellationToken cancellationToken) =>
        connection.CallAsync(
            async token =>
            {
                ThrowIfAny(TxnCheck.Range(request));
                var response = await Revisions.ObserveAsync(
                    () => _keysOnly.GetAsync(request.ToRequest(), token), static response => response.Header);
                return response.ToResult();
            },
            cancellationToken);

    public IAsyncEnumerable<RangeResult> ReadPagesAsync(RangeOp request, CancellationToken cancellationToken) =>
        RemoteScan.ReadPagesAsync(connection, _keysOnly, request, cancellationToken);

    public Task<PutResult> PutAsync(PutOp request, CancellationToken cancellationToken) =>
        connection.CallAsync(
            async token =>
            {
                var response = await Revisions.ObserveAsync(
                    () => Client.PutAsync(request.ToRequest(), token), static response => response.Header);
                return response.ToResult();
            },
            cancellationToken);

    public Task<DeleteRangeResult> DeleteAsync(DeleteRangeOp request, CancellationToken cancellationToken) =>
        connection.CallAsync(
            async token =>
            {
                var response = await Revisions.ObserveAsync(
                    () => Client.DeleteAsync(request.ToRequest(), token), static response => response.Header);
                return response.ToResult();
            },
            cancellationToken);

    public Task<TxnResult> TxnAsync(TxnOp request, CancellationToken cancellationToken) =>
        connection.CallAsync(
            async token =>
            {
                ThrowIfAny(TxnCheck.Shape(request, maxOps: int.MaxValue));
                var response = await Revisions.ObserveAsync(
                    () => _keysOnly.TxnAsync(request.ToRequest(), token), static response => response.Header);
                return response.ToResult();
            },
            cancellationToken);

    public Task<bool> SwapAsync(TxnOp request, CancellationToken cancellationToken) =>
        CallerContext.SelectAsync(TxnAsync(request, cancellationToken), static result => result.Succeeded);

    public Task<CompactResult> CompactAsync(long revision, CancellationToken cancellationToken) =>
        connection.CallAsync(
            async token =>
            {
                var response = await Client.CompactAsync(revision, token);
                return new CompactResult(Revisions.Observe(response.Header, compacted: revision));
            },
            cancellationToken);

    public Task DefragmentAsync(CancellationToken cancellationToken) =>
        connection.CallAsync(Client.DefragmentAsync, cancellationToken);

    public IStoreWatch Watch(StoreWatchOptions options, string name)
    {
        RequestCheck.CheckWatch(options, name);
        return new RemoteWatch(connection, options);
    }

    public IRangeFeed OpenFeed(StoreWatchOptions options, IWatchHealth health, CancellationToken ending) =>
        new RemoteFeed(connection, options.ForClient().Range, health, ending);

    public Task<long> ReadOldestRevisionAsync(Bytes key, CancellationToken cancellationToken) =>
        connection.CallAsync(new RemoteHistory(this, connection, key).ReadOldestRevisionAsync, cancellationToken);

    public IAsyncEnumerable<Event> ReadChangesAsync(
        Bytes key, long first, long last, CancellationToken cancellationToken) =>
        new RemoteHistory(this, connection, key).ReadChangesAsync(first, last, cancellationToken);

    public Task<LeaseInfo> GrantLeaseAsync(long seconds, CancellationToken cancellationToken) =>
        connection.CallAsync(
            async token =>
            {
                var lease = await Client.GrantLeaseAsync(new Api.LeaseGrantRequest { TTL = seconds }, token);
                return new LeaseInfo(lease.ID, lease.TTL) { RemainingSeconds = lease.TTL };
            },
            cancellationToken);

    public Task<LeaseRevokeResult> RevokeLeaseAsync(long leaseId, CancellationToken cancellationToken) =>
        connection.CallAsync(new RemoteRevocation(connection, leaseId).RunAsync, cancellationToken);

    public Task<LeaseInfo?> GetLeaseAsync(long leaseId, CancellationToken cancellationToken) =>
        connection.CallAsync(
            async token =>
            {
                var lease = await Client.GetLeaseAsync(leaseId, withKeys: true, token);
                return lease.GrantedTTL == 0 ? null : new LeaseInfo(leaseId, lease.GrantedTTL)
                {
                    RemainingSeconds = Math.Max(-1, lease.TTL),
                    Keys = [.. lease.Keys.Select(WireBytes.ToStore).Order()],
                };
            },
            cancellationToken);

    public Task<IReadOnlyList<long>> ListLeasesAsync(CancellationToken cancellationToken) =>
        connection.CallAsync<IReadOnlyList<long>>(
            async token => [.. (await Client.ListLeasesAsync(token)).Leases.Select(static lease => lease.ID).Order()],
            cancellationToken);

    public Task<TimeSpan> KeepLeaseAliveOnceAsync(long leaseId, CancellationToken cancellationToken) =>
        connection.CallAsync(
            async token => TimeSpan.FromSeconds((await Client.KeepLeaseAliveOnceAsync(leaseId, token)).TTL),
            cancellationToken);

    public async IAsyncEnumerable<TimeSpan> KeepLeaseAliveAsync(
        long leaseId, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var renewals = connection.StreamAsync(token => Client.KeepLeaseAliveAsync(leaseId, token), cancellationToken);
        await foreach (var renewal in renewals)
        {
            yield return TimeSpan.FromSeconds(renewal.TTL);
        }
    }

    public ValueTask DisposeAsync() => connection.DisposeAsync();

    /// <summary>Rejects a request before it is sent, because older etcd versions don't check sort options.</summary>
    private static void ThrowIfAny(StoreError error)
    {
        if (error != StoreError.None)
        {
            throw new StoreException(error);
        }
    }

    private async Task<Api.AlarmType[]> ListAlarmsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return [.. (await Client.AlarmAsync(new(), cancellationToken)).Alarms.Select(static one => one.Alarm)];
        }
        catch (Grpc.Core.RpcException e) when (Refusals.IsDenial(e))
        {
            // A user who may not list the alarms can still be served.
            return [];
        }
    }

    /// <summary>The client's watch for a cache, which ends and fails like the other calls of the store.</summary>
    private sealed class RemoteFeed(
        RemoteConnection connection, KeySelector range, IWatchHealth health, CancellationToken ending)
        : ClientRangeFeed(connection.Client, range, health, CancellationToken.None)
    {
        public override IAsyncEnumerable<Api.WatchResponse> Responses =>
            connection.StreamAsync(_ => base.Responses, ending);
    }
}
