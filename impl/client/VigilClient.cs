using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client.Leases;
using Vigil.Client.Merging;
using Vigil.Client.Namespaces;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>A client for Vigil and etcd: reads, writes, and watches that survive broken streams. Thread-safe.</summary>
/// <remarks>
/// <para>
/// When a server rejects a request, the call throws an <see cref="RpcException"/>; compare it with
/// <see cref="EtcdErrors"/>. When a server can't be reached, or is a learner, the client switches to the next one and
/// resends reads, and writes that certainly were not applied. Any other write fails with
/// <see cref="StatusCode.Unavailable"/>, and it is unknown whether it was applied.
/// </para>
/// <para>
/// A request that times out fails with <see cref="StatusCode.DeadlineExceeded"/>; it is likewise unknown whether a
/// write was applied.
/// </para>
/// </remarks>
public sealed class VigilClient : IAsyncDisposable, IDisposable
{
    private readonly VigilClientOptions _options;
    private readonly TimeProvider _time;
    private readonly IEndpoints _endpoints;
    private readonly Backoff _backoff;
    private readonly CallHeaders _headers;
    private readonly Requests _requests;
    private readonly ServerStreams _streams;
    private readonly LeaseKeeper _leases;

    /// <summary>Null when watches are not merged.</summary>
    private readonly WatchHub? _hub;

    /// <summary>Null when the caller supplied the connections.</summary>
    private readonly EndpointSync? _sync;
    private readonly ISpawner? _spawner;
    private readonly CancellationTokenSource _ending = new();

    /// <summary>Disposed with the client; empty when the caller owns the connections.</summary>
    private readonly IReadOnlyList<IDisposable> _owned;

    /// <summary>Creates a client over connections that the caller owns.</summary>
    /// <param name="endpoints">One for each server; at least one. The first is used until it fails.</param>
    /// <param name="options">Time-outs, retries and limits.</param>
    /// <param name="time">The clock for time-outs and backoff.</param>
    /// <param name="entropy">Adds jitter to the backoff.</param>
    /// <param name="spawner">
    /// Runs shared watches; required when <see cref="VigilClientOptions.MergeWatches"/> is set.
    /// </param>
    /// <exception cref="ArgumentException">There is no endpoint, or an option is out of range.</exception>
    public VigilClient(
        IReadOnlyList<CallInvoker> endpoints,
        VigilClientOptions options,
        TimeProvider time,
        IEntropy entropy,
        ISpawner? spawner = null)
        : this(endpoints, options, time, entropy, spawner, [])
    {
    }

    internal VigilClient(
        IReadOnlyList<CallInvoker> endpoints,
        VigilClientOptions options,
        TimeProvider time,
        IEntropy entropy,
        ISpawner? spawner,
        IReadOnlyList<IDisposable> owned)
        : this(
            CreateRing(endpoints?.Select(invoker => new Endpoint(invoker)), options, time),
            new Backoff(options, time, entropy),
            new CallHeaders(options, time),
            options,
            time,
            spawner,
            owned)
    {
    }

    /// <summary>Creates a client that owns its connections and can follow changes in cluster membership.</summary>
    internal VigilClient(
        IReadOnlyList<string> addresses,
        Connections connections,
        VigilClientOptions options,
        TimeProvider time,
        IEntropy entropy,
        ISpawner spawner)
        : this(
            CreateRing(addresses.Select(connections.To), options, time),
            new Backoff(options, time, entropy),
            new CallHeaders(options, time),
            options,
            time,
            spawner,
            [connections])
    {
        _sync = new EndpointSync((Endpoints)_endpoints, connections, ListMembersAsync, time);
    }

    private VigilClient(
        IEndpoints endpoints,
        Backoff backoff,
        CallHeaders headers,
        VigilClientOptions options,
        TimeProvider time,
        ISpawner? spawner,
        IReadOnlyList<IDisposable> owned)
    {
        _options = options;
        _time = time;
        _spawner = spawner;
        _owned = owned;
        _endpoints = endpoints;
        _backoff = backoff;
        _headers = headers;
        _requests = new Requests(_endpoints, options, _headers, time, _backoff);
        _streams = new ServerStreams(_endpoints, _headers, options.AttemptsMax);
        _leases = new LeaseKeeper(_endpoints, options, _headers, time, _backoff);
        RetryForever = new RetryForever(_requests, _leases);
        if (options.MergeWatches)
        {
            ArgumentNullException.ThrowIfNull(spawner);
            _hub = new WatchHub((watch, start) => Open(watch, start, observer: null), options, spawner);
        }
    }

    /// <summary>
    /// Returns a client that only sees the keys that begin with <paramref name="prefix"/>, without the prefix: in
    /// reads, writes, transactions, watches and the keys of leases. etcd's <c>namespace</c>.
    /// </summary>
    /// <param name="prefix">Not empty. Its UTF-8 encoding is prepended to every key.</param>
    /// <returns>
    /// A client that shares the connections and the login of this one; dispose it before this one. Users, roles,
    /// members and compactions are still those of the whole cluster.
    /// </returns>
    public VigilClient WithNamespace(string prefix)
    {
        ArgumentException.ThrowIfNullOrEmpty(prefix);
        var endpoints = new NamespacedEndpoints(_endpoints, ByteString.CopyFromUtf8(prefix));
        return new VigilClient(endpoints, _backoff, _headers, _options, _time, _spawner, owned: []);
    }

    /// <summary>Puts a key; key and value are encoded as UTF-8.</summary>
    public Task<PutResponse> PutAsync(string key, string value, CancellationToken cancellationToken) =>
        PutAsync(ByteString.CopyFromUtf8(key), ByteString.CopyFromUtf8(value), cancellationToken);

    /// <summary>Puts a key.</summary>
    /// <param name="key">Not empty.</param>
    /// <param name="value">Not copied: don't modify it before the call completes.</param>
    /// <param name="cancellationToken">Cancels the call; the write may still be applied.</param>
    public Task<PutResponse> PutAsync(
        ReadOnlyMemory<byte> key,
        ReadOnlyMemory<byte> value,
        CancellationToken cancellationToken) =>
        PutAsync(UnsafeByteOperations.UnsafeWrap(key), UnsafeByteOperations.UnsafeWrap(value), cancellationToken);

    /// <summary>Puts a key, with all options of the request.</summary>
    public Task<PutResponse> PutAsync(PutRequest request, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, put, options) => endpoint.Kv.PutAsync(put, options),
            cancellationToken);

    /// <summary>Reads the current values of keys, in key order.</summary>
    public Task<RangeResponse> GetAsync(KeySelector range, CancellationToken cancellationToken) =>
        GetAsync(new RangeRequest { Key = range.Key, RangeEnd = range.RangeEnd }, cancellationToken);

    /// <summary>Reads keys, with all options of the request.</summary>
    public Task<RangeResponse> GetAsync(RangeRequest request, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            request,
            isRead: true,
            static (endpoint, range, options) => endpoint.Kv.RangeAsync(range, options),
            cancellationToken);

    /// <summary>
    /// Reads keys in parts of one revision, so that neither side holds all of them. Only the last part has a header and
    /// the count. Needs Vigil, or etcd 3.7.
    /// </summary>
    /// <exception cref="RpcException">
    /// The server rejected the request; or, with <see cref="StatusCode.Unavailable"/>, the stream broke: start again.
    /// </exception>
    public IAsyncEnumerable<RangeStreamResponse> GetStreamAsync(
        RangeRequest request, CancellationToken cancellationToken) =>
        _streams.StreamAsync((endpoint, options) => endpoint.Kv.RangeStream(request, options), cancellationToken);

    /// <summary>Deletes keys. If no key matches, the call succeeds and the store's revision does not change.</summary>
    public Task<DeleteRangeResponse> DeleteAsync(KeySelector range, CancellationToken cancellationToken) =>
        DeleteAsync(new DeleteRangeRequest { Key = range.Key, RangeEnd = range.RangeEnd }, cancellationToken);

    /// <summary>Deletes keys, with all options of the request.</summary>
    public Task<DeleteRangeResponse> DeleteAsync(DeleteRangeRequest request, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, delete, options) => endpoint.Kv.DeleteRangeAsync(delete, options),
            cancellationToken);

    /// <summary>Evaluates comparisons, then atomically runs one of two lists of operations.</summary>
    public Task<TxnResponse> TxnAsync(TxnRequest request, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, txn, options) => endpoint.Kv.TxnAsync(txn, options),
            cancellationToken);

    /// <summary>
    /// Compacts history: nothing below <paramref name="revision"/> can be read or watched afterwards.
    /// </summary>
    public Task<CompactionResponse> CompactAsync(long revision, CancellationToken cancellationToken) =>
        CompactAsync(new CompactionRequest { Revision = revision }, cancellationToken);

    /// <summary>Compacts history, with all options of the request.</summary>
    public Task<CompactionResponse> CompactAsync(CompactionRequest request, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, compact, options) => endpoint.Kv.CompactAsync(compact, options),
            cancellationToken);

    /// <summary>Watches for changes. Each is delivered once and in order, and a revision is never split.</summary>
    /// <param name="options">What to watch, and from which revision.</param>
    /// <param name="cancellationToken">Ends the watch with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>
    /// A sequence that never ends by itself. Responses are read from the server only as fast as they are consumed.
    /// When a stream breaks, the watch resumes on the next server after the last delivered event; the consumer does
    /// not notice.
    /// </returns>
    /// <exception cref="WatchCompactedException">The watch needs history that was compacted.</exception>
    /// <exception cref="StoreResetException">The store lost its data, or was restored from a backup.</exception>
    /// <exception cref="WatchCanceledException">
    /// The server rejected or canceled the watch for another reason.
    /// </exception>
    /// <exception cref="RpcException">
    /// The server can't serve watches, the user lacks permission, or a response is too large.
    /// </exception>
    public IAsyncEnumerable<WatchResponse> WatchAsync(
        ClientWatchOptions options, CancellationToken cancellationToken) =>
        Watch(options, cancellationToken);

    /// <summary>
    /// Like <see cref="WatchAsync(ClientWatchOptions, CancellationToken)"/>; the returned handle can also request the
    /// watch's progress.
    /// </summary>
    /// <exception cref="ArgumentException">The options contradict each other.</exception>
    public WatchHandle Watch(ClientWatchOptions options, CancellationToken cancellationToken) =>
        Watch(options, observer: null, cancellationToken);

    /// <summary>The clock for time-outs.</summary>
    internal TimeProvider Time => _time;

    /// <summary>Sends requests that are retried for as long as no server can be reached.</summary>
    internal RetryForever RetryForever { get; }

    /// <summary>Waits for the backoff after <paramref name="failures"/> consecutive failures; at least 1.</summary>
    internal Task PauseAsync(int failures, CancellationToken cancellationToken) =>
        _backoff.WaitAsync(failures, cancellationToken);

    internal bool IsMerging => _hub is not null;

    /// <summary>
    /// How often a watch joined a shared server watch, and how often a consumer was too slow to stay on one.
    /// </summary>
    internal (long Joined, long Full) Shared => _hub?.Totals ?? default;

    /// <summary>The number of server watches that can currently be shared.</summary>
    internal int SharedWatches => _hub?.Count ?? 0;

    /// <summary>Like the public overload, with an observer of reconnects.</summary>
    internal WatchHandle Watch(
        ClientWatchOptions options, IWatchObserver? observer, CancellationToken cancellationToken)
    {
        options.Check();
        var feed = new WatchFeed(
            options,
            (watch, start) => _hub is null
                ? Open(watch, start, observer)
                : new MergedWatcher(
                    watch, start, _hub, (own, from) => Open(own, from, observer), GetAsync, ReadAnywayAsync),
            GetAsync,
            ReadAnywayAsync);
        return new WatchHandle(feed, cancellationToken);
    }

    /// <summary>
    /// Ends shared watches and closes the connections that the client owns. Pending requests and watches fail.
    /// </summary>
    public ValueTask DisposeAsync()
    {
        using (CallerContext.Leave())
        {
            return EndAsync();
        }
    }

    /// <summary>
    /// Like <see cref="DisposeAsync"/>, but does not wait for shared watches to end; closing the connections ends
    /// them.
    /// </summary>
    public void Dispose()
    {
        _ending.Cancel();
        foreach (var connection in _owned)
        {
            connection.Dispose();
        }
    }

    private async ValueTask EndAsync()
    {
        if (_hub is not null)
        {
            await _hub.DisposeAsync();
        }

        Dispose();
    }

    private static Endpoints CreateRing(IEnumerable<Endpoint>? endpoints, VigilClientOptions options, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(options);
        Endpoint[] all = [.. endpoints];
        if (all.Length == 0)
        {
            throw new ArgumentException("A client needs at least one endpoint.", nameof(endpoints));
        }

        options.Check();
        return new Endpoints(all, options, time);
    }

    private ClientWatcher Open(ClientWatchOptions options, long startRevision, IWatchObserver? observer)
    {
        var streams = new WatchStreams(_endpoints, _options, _headers, _time, _backoff);
        return new ClientWatcher(options, startRevision, streams, _options, ReadAnywayAsync, observer);
    }

    /// <summary>Sends a watch's read, which is retried for as long as no server can be reached.</summary>
    private Task<RangeResponse> ReadAnywayAsync(RangeRequest request, CancellationToken cancellationToken)
    {
        _options.OnWatchRead?.Invoke(request);
        return RetryForever.GetAsync(request, cancellationToken);
    }

    private Task<PutResponse> PutAsync(ByteString key, ByteString value, CancellationToken cancellationToken) =>
        PutAsync(new PutRequest { Key = key, Value = value }, cancellationToken);

    // --- Leases: keys that are deleted unless their lease is kept alive.

    /// <summary>Grants a lease. Keys attached to it are deleted when the lease expires.</summary>
    /// <param name="timeToLive">
    /// Rounded up to whole seconds; the server may grant more, and returns the granted time.
    /// </param>
    /// <param name="cancellationToken">Cancels the call; the lease may still be granted, and then expires.</param>
    public Task<LeaseGrantResponse> GrantLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken) =>
        GrantLeaseAsync(
            new LeaseGrantRequest { TTL = (long)Math.Ceiling(timeToLive.TotalSeconds) },
            cancellationToken);

    /// <summary>Grants a lease, with all options of the request. With an ID of 0 the server chooses one.</summary>
    public Task<LeaseGrantResponse> GrantLeaseAsync(LeaseGrantRequest request, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, grant, options) => endpoint.Lease.LeaseGrantAsync(grant, options),
            cancellationToken);

    /// <summary>Revokes a lease; its keys are deleted at a single revision.</summary>
    public Task<LeaseRevokeResponse> RevokeLeaseAsync(long leaseId, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            new LeaseRevokeRequest { ID = leaseId },
            isRead: false,
            static (endpoint, revoke, options) => endpoint.Lease.LeaseRevokeAsync(revoke, options),
            cancellationToken);

    /// <summary>
    /// Gets the remaining time of a lease, and optionally its keys. A time to live of -1 means that the lease does
    /// not exist.
    /// </summary>
    public Task<LeaseTimeToLiveResponse> GetLeaseAsync(
        long leaseId,
        bool withKeys,
        CancellationToken cancellationToken) =>
        _requests.SendAsync(
            new LeaseTimeToLiveRequest { ID = leaseId, Keys = withKeys },
            isRead: true,
            static (endpoint, query, options) => endpoint.Lease.LeaseTimeToLiveAsync(query, options),
            cancellationToken);

    /// <summary>Lists the IDs of all leases.</summary>
    public Task<LeaseLeasesResponse> ListLeasesAsync(CancellationToken cancellationToken) =>
        _requests.SendAsync(
            new LeaseLeasesRequest(),
            isRead: true,
            static (endpoint, list, options) => endpoint.Lease.LeaseLeasesAsync(list, options),
            cancellationToken);

    /// <summary>Renews a lease once, for its full time to live.</summary>
    /// <returns>The server's response; a time to live of 0 means that the lease no longer exists.</returns>
    /// <remarks>All renewals of a client share one stream to the server.</remarks>
    public Task<LeaseKeepAliveResponse> KeepLeaseAliveOnceAsync(long leaseId, CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return _leases.RenewAsync(leaseId, cancellationToken);
        }
    }

    /// <summary>
    /// Renews a lease whenever a third of its time to live has passed, for as long as the result is enumerated. All
    /// leases of a client share one stream; if it breaks, it is replaced by one to the next server.
    /// </summary>
    /// <returns>
    /// Every renewal. The sequence ends after a response with a time to live of 0: the lease has ended.
    /// </returns>
    /// <exception cref="OperationCanceledException">
    /// <paramref name="cancellationToken"/> was canceled. The lease lasts until it expires.
    /// </exception>
    public IAsyncEnumerable<LeaseKeepAliveResponse> KeepLeaseAliveAsync(
        long leaseId,
        CancellationToken cancellationToken) =>
        new CallerStream<LeaseKeepAliveResponse>(
            token => _leases.KeepAsync(leaseId, token), cancellationToken);

    // --- Cluster membership and leadership.

    /// <summary>Lists the members of the cluster, as known to the server in use.</summary>
    public Task<MemberListResponse> ListMembersAsync(CancellationToken cancellationToken) =>
        ListMembersAsync(new MemberListRequest(), cancellationToken);

    /// <summary>Lists the members of the cluster; with a linearizable request, the result is up to date.</summary>
    public Task<MemberListResponse> ListMembersAsync(
        MemberListRequest request, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            request,
            isRead: true,
            static (endpoint, query, options) => endpoint.Cluster.MemberListAsync(query, options),
            cancellationToken);

    /// <summary>
    /// Replaces the client's endpoints by the client URLs of the current members. Learners and members that were
    /// never started are left out. Calls that are under way on other endpoints continue. etcd's <c>Sync</c>.
    /// </summary>
    /// <returns>The new endpoints; if empty, the client keeps those it has.</returns>
    /// <exception cref="InvalidOperationException">
    /// The client was created with connections that the caller owns.
    /// </exception>
    public Task<IReadOnlyList<string>> SyncEndpointsAsync(CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return _sync?.SyncAsync(cancellationToken) ?? Task.FromException<IReadOnlyList<string>>(
                new InvalidOperationException(
                    "This client was created with given connections and can't open others. Create it with"
                    + " VigilChannel.Connect. A client that WithNamespace returned has the connections of the one that"
                    + " it came from."));
        }
    }

    /// <summary>Synchronizes the endpoints periodically until the client is disposed.</summary>
    /// <param name="interval">The time between two updates; zero to never update.</param>
    internal void KeepSynced(TimeSpan interval)
    {
        if (interval > TimeSpan.Zero && _sync is { } sync)
        {
            _spawner?.Spawn("client.sync", () => sync.KeepSyncedAsync(interval, _ending.Token));
        }
    }

    /// <summary>Adds a member to the cluster; start it afterwards.</summary>
    /// <param name="peerUrls">The URLs at which the other members will reach it. At least one.</param>
    /// <param name="isLearner">Whether it joins as a learner, without a vote, until it is promoted.</param>
    /// <param name="cancellationToken">Cancels the call; the member may still be added.</param>
    public Task<MemberAddResponse> AddMemberAsync(
        IEnumerable<string> peerUrls, bool isLearner, CancellationToken cancellationToken)
    {
        var request = new MemberAddRequest { IsLearner = isLearner };
        request.PeerURLs.Add(peerUrls);
        return _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, add, options) => endpoint.Cluster.MemberAddAsync(add, options),
            cancellationToken);
    }

    /// <summary>Removes a member permanently.</summary>
    public Task<MemberRemoveResponse> RemoveMemberAsync(ulong id, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            new MemberRemoveRequest { ID = id },
            isRead: false,
            static (endpoint, remove, options) => endpoint.Cluster.MemberRemoveAsync(remove, options),
            cancellationToken);

    /// <summary>Changes the peer URLs of a member.</summary>
    public Task<MemberUpdateResponse> UpdateMemberAsync(
        ulong id, IEnumerable<string> peerUrls, CancellationToken cancellationToken)
    {
        var request = new MemberUpdateRequest { ID = id };
        request.PeerURLs.Add(peerUrls);
        return _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, update, options) => endpoint.Cluster.MemberUpdateAsync(update, options),
            cancellationToken);
    }

    /// <summary>Promotes a learner to a voting member; rejected until it has caught up with the leader.</summary>
    public Task<MemberPromoteResponse> PromoteMemberAsync(ulong id, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            new MemberPromoteRequest { ID = id },
            isRead: false,
            static (endpoint, promote, options) => endpoint.Cluster.MemberPromoteAsync(promote, options),
            cancellationToken);

    /// <summary>
    /// Transfers leadership to another member. Only the leader accepts this: use a client for it alone.
    /// </summary>
    /// <param name="id">The member that is to become leader.</param>
    /// <param name="cancellationToken">Cancels the call; leadership may still be transferred.</param>
    public Task<MoveLeaderResponse> MoveLeaderAsync(ulong id, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            new MoveLeaderRequest { TargetID = id },
            isRead: false,
            static (endpoint, move, options) => endpoint.Maintenance.MoveLeaderAsync(move, options),
            cancellationToken);

    // --- Maintenance of the server in use. To address a particular server, create a client for it alone.

    /// <summary>Gets the server's status: its version, its database size and the current leader.</summary>
    public Task<StatusResponse> GetStatusAsync(CancellationToken cancellationToken) =>
        _requests.SendAsync(
            new StatusRequest(),
            isRead: true,
            static (endpoint, query, options) => endpoint.Maintenance.StatusAsync(query, options),
            cancellationToken);

    /// <summary>Releases unused space of the server's database; the server may be slow meanwhile.</summary>
    public Task<DefragmentResponse> DefragmentAsync(CancellationToken cancellationToken) =>
        _requests.SendAsync(
            new DefragmentRequest(),
            isRead: true,
            static (endpoint, query, options) => endpoint.Maintenance.DefragmentAsync(query, options),
            cancellationToken);

    /// <summary>
    /// Hashes all keys and their history up to a revision. Members with the same data return the same hash.
    /// </summary>
    /// <param name="revision">Inclusive; 0 for the current one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<HashKVResponse> HashKvAsync(long revision, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            new HashKVRequest { Revision = revision },
            isRead: true,
            static (endpoint, query, options) => endpoint.Maintenance.HashKVAsync(query, options),
            cancellationToken);

    /// <summary>Lists, activates or deactivates alarms. Idempotent.</summary>
    public Task<AlarmResponse> AlarmAsync(AlarmRequest request, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            request,
            isRead: true,
            static (endpoint, alarm, options) => endpoint.Maintenance.AlarmAsync(alarm, options),
            cancellationToken);

    /// <summary>
    /// Validates, starts or cancels the downgrade of a cluster of etcd 3.5 or later. Vigil does not support
    /// downgrades.
    /// </summary>
    public Task<DowngradeResponse> DowngradeAsync(DowngradeRequest request, CancellationToken cancellationToken) =>
        _requests.SendAsync(
            request,
            isRead: request?.Action == DowngradeRequest.Types.DowngradeAction.Validate,
            static (endpoint, downgrade, options) => endpoint.Maintenance.DowngradeAsync(downgrade, options),
            cancellationToken);

    /// <summary>
    /// Streams a snapshot of the server's whole state. The last 32 bytes are the SHA-256 hash of everything before
    /// them.
    /// </summary>
    /// <exception cref="RpcException">
    /// The server rejected the request; or, with <see cref="StatusCode.Unavailable"/>, the stream broke: start again.
    /// </exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was canceled.</exception>
    public IAsyncEnumerable<SnapshotResponse> SnapshotAsync(CancellationToken cancellationToken) =>
        _streams.StreamAsync(
            static (endpoint, options) => endpoint.Maintenance.Snapshot(new SnapshotRequest(), options),
            cancellationToken);

    /// <summary>Like <see cref="SnapshotAsync"/>, but asks for etcd's own format, which etcd can restore.</summary>
    /// <remarks>Earlier releases of Vigil ignore that, and send their own format.</remarks>
    public IAsyncEnumerable<SnapshotResponse> SnapshotForEtcdAsync(CancellationToken cancellationToken) =>
        _streams.StreamAsync(
            static (endpoint, options) => endpoint.Maintenance.Snapshot(
                new SnapshotRequest(),
                options.WithHeaders([.. options.Headers ?? [], new("vigil-snapshot-format", "etcd")])),
            cancellationToken);

    // --- Users, roles and permissions.

    /// <summary>
    /// Enables authentication: from then on, every request needs a user with permission for it. The user <c>root</c>
    /// must exist and have the role <c>root</c>.
    /// </summary>
    public Task<AuthEnableResponse> EnableAuthAsync(CancellationToken cancellationToken) =>
        SendAsync(
            new AuthEnableRequest(),
            isRead: false,
            static (auth, request, options) => auth.AuthEnableAsync(request, options),
            cancellationToken);

    /// <summary>Disables authentication: every client may then do everything.</summary>
    public Task<AuthDisableResponse> DisableAuthAsync(CancellationToken cancellationToken) =>
        SendAsync(
            new AuthDisableRequest(),
            isRead: false,
            static (auth, request, options) => auth.AuthDisableAsync(request, options),
            cancellationToken);

    /// <summary>
    /// Gets whether authentication is enabled, and the revision of the auth store, which counts changes.
    /// </summary>
    public Task<AuthStatusResponse> GetAuthStatusAsync(CancellationToken cancellationToken) =>
        SendAsync(
            new AuthStatusRequest(),
            isRead: true,
            static (auth, request, options) => auth.AuthStatusAsync(request, options),
            cancellationToken);

    /// <summary>Adds a user.</summary>
    /// <param name="name">Not empty.</param>
    /// <param name="password">Null for a user who authenticates by a client certificate with this common name.</param>
    /// <param name="cancellationToken">Cancels the call; the change may still be applied.</param>
    public Task<AuthUserAddResponse> AddUserAsync(string name, string? password, CancellationToken cancellationToken) =>
        SendAsync(
            new AuthUserAddRequest
            {
                Name = name,
                Password = password ?? "",
                Options = new UserAddOptions { NoPassword = password is null },
            },
            isRead: false,
            static (auth, request, options) => auth.UserAddAsync(request, options),
            cancellationToken);

    /// <summary>Changes a user's password; tokens that were issued for the old one become invalid.</summary>
    /// <param name="name">The user.</param>
    /// <param name="password">The new password.</param>
    /// <param name="cancellationToken">Cancels the call; the change may still be applied.</param>
    public Task<AuthUserChangePasswordResponse> ChangePasswordAsync(
        string name, string password, CancellationToken cancellationToken) =>
        SendAsync(
            new AuthUserChangePasswordRequest { Name = name, Password = password },
            isRead: false,
            static (auth, request, options) => auth.UserChangePasswordAsync(request, options),
            cancellationToken);

    /// <summary>Deletes a user.</summary>
    /// <param name="name">The user.</param>
    /// <param name="cancellationToken">Cancels the call; the change may still be applied.</param>
    public Task<AuthUserDeleteResponse> DeleteUserAsync(string name, CancellationToken cancellationToken) =>
        SendAsync(
            new AuthUserDeleteRequest { Name = name },
            isRead: false,
            static (auth, request, options) => auth.UserDeleteAsync(request, options),
            cancellationToken);

    /// <summary>Gets the roles of a user.</summary>
    /// <param name="name">The user.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<AuthUserGetResponse> GetUserAsync(string name, CancellationToken cancellationToken) =>
        SendAsync(
            new AuthUserGetRequest { Name = name },
            isRead: true,
            static (auth, request, options) => auth.UserGetAsync(request, options),
            cancellationToken);

    /// <summary>Lists the names of all users.</summary>
    public Task<AuthUserListResponse> ListUsersAsync(CancellationToken cancellationToken) =>
        SendAsync(
            new AuthUserListRequest(),
            isRead: true,
            static (auth, request, options) => auth.UserListAsync(request, options),
            cancellationToken);

    /// <summary>Grants a role to a user.</summary>
    /// <param name="user">The user.</param>
    /// <param name="role">The role.</param>
    /// <param name="cancellationToken">Cancels the call; the change may still be applied.</param>
    public Task<AuthUserGrantRoleResponse> GrantRoleAsync(
        string user, string role, CancellationToken cancellationToken) =>
        SendAsync(
            new AuthUserGrantRoleRequest { User = user, Role = role },
            isRead: false,
            static (auth, request, options) => auth.UserGrantRoleAsync(request, options),
            cancellationToken);

    /// <summary>Revokes a role from a user.</summary>
    /// <param name="user">The user.</param>
    /// <param name="role">The role.</param>
    /// <param name="cancellationToken">Cancels the call; the change may still be applied.</param>
    public Task<AuthUserRevokeRoleResponse> RevokeRoleAsync(
        string user, string role, CancellationToken cancellationToken) =>
        SendAsync(
            new AuthUserRevokeRoleRequest { Name = user, Role = role },
            isRead: false,
            static (auth, request, options) => auth.UserRevokeRoleAsync(request, options),
            cancellationToken);

    /// <summary>Adds a role without any permissions.</summary>
    /// <param name="role">Not empty.</param>
    /// <param name="cancellationToken">Cancels the call; the change may still be applied.</param>
    public Task<AuthRoleAddResponse> AddRoleAsync(string role, CancellationToken cancellationToken) =>
        SendAsync(
            new AuthRoleAddRequest { Name = role },
            isRead: false,
            static (auth, request, options) => auth.RoleAddAsync(request, options),
            cancellationToken);

    /// <summary>Deletes a role and revokes it from all users.</summary>
    /// <param name="role">The role.</param>
    /// <param name="cancellationToken">Cancels the call; the change may still be applied.</param>
    public Task<AuthRoleDeleteResponse> DeleteRoleAsync(string role, CancellationToken cancellationToken) =>
        SendAsync(
            new AuthRoleDeleteRequest { Role = role },
            isRead: false,
            static (auth, request, options) => auth.RoleDeleteAsync(request, options),
            cancellationToken);

    /// <summary>Gets the permissions of a role.</summary>
    /// <param name="role">The role.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<AuthRoleGetResponse> GetRoleAsync(string role, CancellationToken cancellationToken) =>
        SendAsync(
            new AuthRoleGetRequest { Role = role },
            isRead: true,
            static (auth, request, options) => auth.RoleGetAsync(request, options),
            cancellationToken);

    /// <summary>Lists the names of all roles.</summary>
    public Task<AuthRoleListResponse> ListRolesAsync(CancellationToken cancellationToken) =>
        SendAsync(
            new AuthRoleListRequest(),
            isRead: true,
            static (auth, request, options) => auth.RoleListAsync(request, options),
            cancellationToken);

    /// <summary>Grants a role permission to read a range of keys, to write it, or both.</summary>
    /// <param name="role">The role.</param>
    /// <param name="type">The permission; replaces the role's existing permission for the same range.</param>
    /// <param name="range">The keys.</param>
    /// <param name="cancellationToken">Cancels the call; the change may still be applied.</param>
    public Task<AuthRoleGrantPermissionResponse> GrantPermissionAsync(
        string role, Permission.Types.Type type, KeySelector range, CancellationToken cancellationToken) =>
        SendAsync(
            new AuthRoleGrantPermissionRequest
            {
                Name = role,
                Perm = new Permission { PermType = type, Key = range.Key, RangeEnd = range.RangeEnd },
            },
            isRead: false,
            static (auth, request, options) => auth.RoleGrantPermissionAsync(request, options),
            cancellationToken);

    /// <summary>Revokes a role's permission for a range of keys.</summary>
    /// <param name="role">The role.</param>
    /// <param name="range">Exactly the range that was granted.</param>
    /// <param name="cancellationToken">Cancels the call; the change may still be applied.</param>
    public Task<AuthRoleRevokePermissionResponse> RevokePermissionAsync(
        string role, KeySelector range, CancellationToken cancellationToken) =>
        SendAsync(
            new AuthRoleRevokePermissionRequest { Role = role, Key = range.Key, RangeEnd = range.RangeEnd },
            isRead: false,
            static (auth, request, options) => auth.RoleRevokePermissionAsync(request, options),
            cancellationToken);

    private Task<TResponse> SendAsync<TRequest, TResponse>(
        TRequest request,
        bool isRead,
        Func<Auth.AuthClient, TRequest, CallOptions, AsyncUnaryCall<TResponse>> send,
        CancellationToken cancellationToken) =>
        _requests.SendAsync(
            request, isRead, (endpoint, change, options) => send(endpoint.Auth, change, options), cancellationToken);
}
