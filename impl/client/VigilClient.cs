using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client.Leases;
using Vigil.Client.Merging;
using Vigil.Client.Namespaces;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>
/// Provides a client for Vigil and etcd that reads, writes and watches keys. Watches resume automatically after a
/// connection failure.
/// </summary>
/// <remarks>
/// <para>This class is thread-safe.</para>
/// <para>
/// When a server rejects a request, the call throws an <see cref="RpcException"/>. To identify the error, compare the
/// exception with the members of <see cref="EtcdErrors"/>.
/// </para>
/// <para>
/// When a server can't be reached, or is a learner (a non-voting member), the client switches to the next server. It
/// retries reads, and writes that are known not to have been applied. Any other write fails with
/// <see cref="StatusCode.Unavailable"/>, and might or might not have been applied.
/// </para>
/// <para>
/// A request that times out fails with <see cref="StatusCode.DeadlineExceeded"/>. A write that times out might or might
/// not have been applied.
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

    /// <summary>Sends the reads of watches, which need not follow the start of any watch.</summary>
    private readonly Requests _watchRequests;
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

    /// <summary>
    /// Initializes a new instance of the <see cref="VigilClient"/> class that uses connections owned by the caller.
    /// </summary>
    /// <param name="endpoints">
    /// The connections, one for each server. At least one is required. By default, the client uses the first connection
    /// until it fails.
    /// </param>
    /// <param name="options">The timeouts, retry settings and limits.</param>
    /// <param name="time">The clock for timeouts and retry delays.</param>
    /// <param name="entropy">The source of random jitter for retry delays.</param>
    /// <param name="spawner">
    /// The object that starts the background work of shared watches. It is required when
    /// <see cref="VigilClientOptions.MergeWatches"/> is set.
    /// </param>
    /// <exception cref="ArgumentException">
    /// <paramref name="endpoints"/> is empty, or an option is out of range.
    /// </exception>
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
        IReadOnlyList<IDisposable> owned,
        WatchStarts? watchStarts = null)
    {
        _options = options;
        _time = time;
        _spawner = spawner;
        _owned = owned;
        _endpoints = endpoints;
        _backoff = backoff;
        _headers = headers;
        _watchRequests = new Requests(_endpoints, options, _headers, time, _backoff);
        WatchStarts = watchStarts ?? new WatchStarts(_watchRequests, time, options.WatchStartDelay);
        _requests = new Requests(_endpoints, options, _headers, time, _backoff, WatchStarts);
        _streams = new ServerStreams(_endpoints, _headers, options.AttemptsMax, WatchStarts);
        _leases = new LeaseKeeper(_endpoints, options, _headers, time, _backoff);
        RetryForever = new RetryForever(_requests, _leases);
        if (options.MergeWatches)
        {
            ArgumentNullException.ThrowIfNull(spawner);
            _hub = new WatchHub((watch, start) => Open(watch, start, observer: null), options, spawner);
        }
    }

    /// <summary>Creates a client that sees only the keys that begin with <paramref name="prefix"/>.</summary>
    /// <remarks>
    /// The new client adds the prefix to the keys in requests and removes it from the keys in responses. This applies
    /// to reads, writes, transactions, watches and the keys attached to leases. Users, roles, members and compactions
    /// still apply to the whole cluster. This method corresponds to etcd's <c>namespace</c> package.
    /// </remarks>
    /// <param name="prefix">The prefix, which is encoded as UTF-8. It must not be empty.</param>
    /// <returns>
    /// A client that shares the connections and the login of this client. Dispose the returned client first.
    /// </returns>
    public VigilClient WithNamespace(string prefix)
    {
        ArgumentException.ThrowIfNullOrEmpty(prefix);
        var endpoints = new NamespacedEndpoints(_endpoints, ByteString.CopyFromUtf8(prefix));
        return new VigilClient(endpoints, _backoff, _headers, _options, _time, _spawner, owned: [], WatchStarts);
    }

    /// <summary>Sets the value of a key. The key and the value are encoded as UTF-8.</summary>
    public Task<PutResponse> PutAsync(string key, string value, CancellationToken cancellationToken = default) =>
        PutAsync(ByteString.CopyFromUtf8(key), ByteString.CopyFromUtf8(value), cancellationToken);

    /// <summary>Sets the value of a key.</summary>
    /// <param name="key">The key. It must not be empty.</param>
    /// <param name="value">
    /// The value. The client does not copy it, so don't modify it before the call completes.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the call. The write might still be applied.</param>
    public Task<PutResponse> PutAsync(
        ReadOnlyMemory<byte> key,
        ReadOnlyMemory<byte> value,
        CancellationToken cancellationToken = default) =>
        PutAsync(UnsafeByteOperations.UnsafeWrap(key), UnsafeByteOperations.UnsafeWrap(value), cancellationToken);

    /// <summary>Sets the value of a key to a copy of an array. The key is encoded as UTF-8.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<PutResponse> PutAsync(string key, byte[] value, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        return PutAsync(ByteString.CopyFromUtf8(key), ByteString.CopyFrom(value), cancellationToken);
    }

    /// <summary>Sets the value of a key, such as a key from a response.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<PutResponse> PutAsync(
        ByteString key, ByteString value, CancellationToken cancellationToken = default) =>
        PutAsync(new PutRequest { Key = key, Value = value }, cancellationToken);

    /// <summary>Sets the value of a key, using the options in the specified request.</summary>
    [OverloadResolutionPriority(1)] // Otherwise `(new() { ... }, default)` could be a key and a value.
    public Task<PutResponse> PutAsync(PutRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, put, options) => endpoint.Kv.PutAsync(put, options),
            cancellationToken);

    /// <summary>Sets the value of a key only if the key has an expected value. The key keeps its lease.</summary>
    /// <param name="key">The key to set. Like the values, the key is encoded as UTF-8.</param>
    /// <param name="expectedValue">
    /// The value that the key must have, or <see langword="null"/> if the key must not exist.
    /// </param>
    /// <param name="value">The new value.</param>
    /// <param name="cancellationToken">A token that cancels the call. The write might still be applied.</param>
    /// <returns><see langword="true"/> if the value was set; otherwise, <see langword="false"/>.</returns>
    public Task<bool> CompareAndSwapAsync(
        string key, string? expectedValue, string value, CancellationToken cancellationToken = default)
    {
        var expected = expectedValue is null ? null : ByteString.CopyFromUtf8(expectedValue);
        var condition = expected is null
            ? new Compare { Target = Compare.Types.CompareTarget.Mod, ModRevision = 0 }
            : new Compare { Target = Compare.Types.CompareTarget.Value, Value = expected };
        condition.Key = ByteString.CopyFromUtf8(key);
        var put = new PutRequest
        {
            Key = condition.Key,
            Value = ByteString.CopyFromUtf8(value),
            IgnoreLease = expectedValue is not null,
        };
        var request = new TxnRequest { Compare = { condition }, Success = { new RequestOp { RequestPut = put } } };
        return CallerContext.SelectAsync(TxnAsync(request, cancellationToken), static response => response.Succeeded);
    }

    /// <summary>Reads the value of a key as UTF-8 text.</summary>
    /// <returns>The value, or <see langword="null"/> if the key does not exist.</returns>
    public Task<string?> GetStringAsync(string key, CancellationToken cancellationToken = default) =>
        CallerContext.SelectAsync(
            GetAsync(key, cancellationToken), static range => range.Kvs is [var kv] ? kv.Value.ToStringUtf8() : null);

    /// <summary>Reads a single key, such as a key from a response.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<RangeResponse> GetAsync(ByteString key, CancellationToken cancellationToken = default) =>
        GetAsync(new RangeRequest { Key = key }, cancellationToken);

    /// <summary>Reads the current key-value pairs of a range, in key order.</summary>
    public Task<RangeResponse> GetAsync(KeySelector range, CancellationToken cancellationToken = default) =>
        GetAsync(new RangeRequest { Key = range.Key, RangeEnd = range.RangeEnd }, cancellationToken);

    /// <summary>Reads key-value pairs, using the options in the specified request.</summary>
    public Task<RangeResponse> GetAsync(RangeRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(request, isRead: true, SendRange, cancellationToken);

    /// <summary>
    /// Reads a range as a stream of responses, so that neither the client nor the server holds the whole range in
    /// memory.
    /// </summary>
    /// <remarks>
    /// All responses show the same revision. Only the last response has a header and the count. This method requires
    /// Vigil or etcd 3.7.
    /// </remarks>
    /// <exception cref="RpcException">
    /// The server rejected the request, or the stream was interrupted. An interrupted stream has the status
    /// <see cref="StatusCode.Unavailable"/>. In that case, start the read again.
    /// </exception>
    public IAsyncEnumerable<RangeStreamResponse> GetStreamAsync(
        RangeRequest request, CancellationToken cancellationToken = default) =>
        _streams.StreamAsync(
            (endpoint, options) => endpoint.Kv.RangeStream(request, options),
            WatchStarts.MustPrecede(request),
            cancellationToken);

    /// <summary>Deletes the keys in a range.</summary>
    /// <remarks>If no key matches, the call succeeds and the store's revision does not change.</remarks>
    public Task<DeleteRangeResponse> DeleteAsync(KeySelector range, CancellationToken cancellationToken = default) =>
        DeleteAsync(new DeleteRangeRequest { Key = range.Key, RangeEnd = range.RangeEnd }, cancellationToken);

    /// <summary>Deletes a single key, such as a key from a response.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<DeleteRangeResponse> DeleteAsync(ByteString key, CancellationToken cancellationToken = default) =>
        DeleteAsync(new DeleteRangeRequest { Key = key }, cancellationToken);

    /// <summary>Deletes keys, using the options in the specified request.</summary>
    public Task<DeleteRangeResponse> DeleteAsync(
        DeleteRangeRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, delete, options) => endpoint.Kv.DeleteRangeAsync(delete, options),
            cancellationToken);

    /// <summary>
    /// Runs a transaction, which atomically evaluates its comparisons and then runs either its success operations or
    /// its failure operations.
    /// </summary>
    public Task<TxnResponse> TxnAsync(TxnRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, txn, options) => endpoint.Kv.TxnAsync(txn, options),
            cancellationToken);

    /// <summary>
    /// Discards the history before <paramref name="revision"/>. Earlier revisions can't be read or watched afterward.
    /// </summary>
    public Task<CompactionResponse> CompactAsync(long revision, CancellationToken cancellationToken = default) =>
        CompactAsync(new CompactionRequest { Revision = revision }, cancellationToken);

    /// <summary>Discards old history, using the options in the specified request.</summary>
    public Task<CompactionResponse> CompactAsync(
        CompactionRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, compact, options) => endpoint.Kv.CompactAsync(compact, options),
            cancellationToken);

    /// <summary>Watches a key or a range of keys for changes.</summary>
    /// <remarks>
    /// <para>
    /// The watch delivers each change once and in order. The changes of one revision always arrive in the same
    /// response.
    /// </para>
    /// <para>
    /// A watch from the current revision starts before the later writes and linearizable reads of this client and its
    /// namespaces, even if you enumerate the watch after those calls. A watch that you never enumerate opens no stream.
    /// </para>
    /// <para>
    /// When the stream to the server fails, the watch resumes transparently on the next server, after the last
    /// delivered event. The client reads responses from the server only as fast as you consume them.
    /// </para>
    /// </remarks>
    /// <param name="options">The keys to watch, the start revision and other options.</param>
    /// <param name="cancellationToken">
    /// A token that stops the watch. The enumeration then throws an <see cref="OperationCanceledException"/>.
    /// </param>
    /// <returns>An endless sequence of responses.</returns>
    /// <exception cref="WatchCompactedException">The watch needs history that was compacted.</exception>
    /// <exception cref="StoreResetException">The store lost its data, or was restored from a backup.</exception>
    /// <exception cref="WatchCanceledException">
    /// The server rejected or canceled the watch for another reason.
    /// </exception>
    /// <exception cref="RpcException">
    /// The server can't serve watches, the user lacks permission, or a response is too large.
    /// </exception>
    public IAsyncEnumerable<WatchResponse> WatchAsync(
        ClientWatchOptions options, CancellationToken cancellationToken = default) =>
        Watch(options, cancellationToken);

    /// <summary>Creates a watch and returns a handle that can also request progress notifications.</summary>
    /// <remarks>
    /// The watch behaves as described for <see cref="WatchAsync(ClientWatchOptions, CancellationToken)"/>.
    /// </remarks>
    /// <exception cref="ArgumentException">The options contradict each other.</exception>
    public WatchHandle Watch(ClientWatchOptions options, CancellationToken cancellationToken = default) =>
        Watch(options, observer: null, cancellationToken);

    /// <summary>The clock for time-outs.</summary>
    internal TimeProvider Time => _time;

    /// <summary>Sends requests that are retried for as long as no server can be reached.</summary>
    internal RetryForever RetryForever { get; }

    /// <summary>The watches that don't know their start yet. A client shares them with its namespaces.</summary>
    internal WatchStarts WatchStarts { get; }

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
        var startsNow = options.FromLastRevision || options is { StartRevision: 0, SnapshotFirst: false };
        var feed = new WatchFeed(
            startsNow ? options with { Start = WatchStarts.Add() } : options,
            (watch, start) => _hub is null
                ? Open(watch, start, observer)
                : new MergedWatcher(
                    watch, start, _hub, (own, from) => Open(own, from, observer), ReadAsync, ReadAnywayAsync),
            ReadAsync,
            ReadAnywayAsync);
        return new WatchHandle(feed, cancellationToken);
    }

    /// <summary>
    /// Stops shared watches and closes the connections that the client owns. Pending requests and watches fail.
    /// </summary>
    public ValueTask DisposeAsync()
    {
        using (CallerContext.Leave())
        {
            return EndAsync();
        }
    }

    /// <summary>Closes the connections that the client owns.</summary>
    /// <remarks>
    /// Unlike <see cref="DisposeAsync"/>, this method does not wait for shared watches to stop. They stop when their
    /// connections close.
    /// </remarks>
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

    private static AsyncUnaryCall<RangeResponse> SendRange(Endpoint endpoint, RangeRequest range, CallOptions call) =>
        endpoint.Kv.RangeAsync(range, call);

    /// <summary>Sends a watch's read, which fails if no server responds in time.</summary>
    private Task<RangeResponse> ReadAsync(RangeRequest request, CancellationToken cancellationToken) =>
        _watchRequests.SendAsync(request, isRead: true, SendRange, cancellationToken);

    /// <summary>Sends a watch's read, which is retried for as long as no server can be reached.</summary>
    private Task<RangeResponse> ReadAnywayAsync(RangeRequest request, CancellationToken cancellationToken)
    {
        _options.OnWatchRead?.Invoke(request);
        return _watchRequests.RepeatAsync(request, SendRange, cancellationToken);
    }

    // --- Leases: keys that are deleted unless their lease is kept alive.

    /// <summary>Grants a lease. The keys attached to a lease are deleted when the lease expires.</summary>
    /// <param name="timeToLive">
    /// The requested time to live (TTL), which is rounded up to whole seconds. The server can grant a longer TTL. The
    /// response contains the granted TTL.
    /// </param>
    /// <param name="cancellationToken">
    /// A token that cancels the call. The lease might still be granted, and then expires after its TTL.
    /// </param>
    public Task<LeaseGrantResponse> GrantLeaseAsync(
        TimeSpan timeToLive, CancellationToken cancellationToken = default) =>
        GrantLeaseAsync(
            new LeaseGrantRequest { TTL = (long)Math.Ceiling(timeToLive.TotalSeconds) },
            cancellationToken);

    /// <summary>Grants a lease, using the options in the specified request.</summary>
    /// <remarks>If the ID in the request is 0, the server chooses an ID.</remarks>
    public Task<LeaseGrantResponse> GrantLeaseAsync(
        LeaseGrantRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, grant, options) => endpoint.Lease.LeaseGrantAsync(grant, options),
            cancellationToken);

    /// <summary>Revokes a lease and deletes all of its keys in a single revision.</summary>
    public Task<LeaseRevokeResponse> RevokeLeaseAsync(long leaseId, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new LeaseRevokeRequest { ID = leaseId },
            isRead: false,
            static (endpoint, revoke, options) => endpoint.Lease.LeaseRevokeAsync(revoke, options),
            cancellationToken);

    /// <summary>
    /// Gets the remaining time to live (TTL) of a lease and, optionally, the keys attached to the lease.
    /// </summary>
    /// <returns>The server's response. A TTL of -1 means that the lease does not exist.</returns>
    public Task<LeaseTimeToLiveResponse> GetLeaseAsync(
        long leaseId,
        bool withKeys,
        CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new LeaseTimeToLiveRequest { ID = leaseId, Keys = withKeys },
            isRead: true,
            static (endpoint, query, options) => endpoint.Lease.LeaseTimeToLiveAsync(query, options),
            cancellationToken);

    /// <summary>Lists the IDs of all leases.</summary>
    public Task<LeaseLeasesResponse> ListLeasesAsync(CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new LeaseLeasesRequest(),
            isRead: true,
            static (endpoint, list, options) => endpoint.Lease.LeaseLeasesAsync(list, options),
            cancellationToken);

    /// <summary>Renews a lease once, for its full time to live (TTL).</summary>
    /// <remarks>All lease renewals of a client share one stream to the server.</remarks>
    /// <returns>The server's response. A TTL of 0 means that the lease has expired or was revoked.</returns>
    public Task<LeaseKeepAliveResponse> KeepLeaseAliveOnceAsync(
        long leaseId, CancellationToken cancellationToken = default)
    {
        using (CallerContext.Leave())
        {
            return _leases.RenewAsync(leaseId, cancellationToken);
        }
    }

    /// <summary>Keeps a lease alive for as long as you enumerate the returned sequence.</summary>
    /// <remarks>
    /// The client renews the lease each time a third of its time to live (TTL) has passed. All lease renewals of a
    /// client share one stream. If that stream fails, the client opens a new stream to the next server.
    /// </remarks>
    /// <returns>
    /// The response to each renewal. The sequence ends after a response with a TTL of 0, which means that the lease has
    /// expired or was revoked.
    /// </returns>
    /// <exception cref="OperationCanceledException">
    /// <paramref name="cancellationToken"/> was canceled. The lease remains valid until it expires.
    /// </exception>
    public IAsyncEnumerable<LeaseKeepAliveResponse> KeepLeaseAliveAsync(
        long leaseId,
        CancellationToken cancellationToken = default) =>
        new CallerStream<LeaseKeepAliveResponse>(
            token => _leases.KeepAsync(leaseId, token), cancellationToken);

    // --- Cluster membership and leadership.

    /// <summary>Lists the members of the cluster, as known to the server that handles the request.</summary>
    [OverloadResolutionPriority(1)] // Otherwise `default` could be a request.
    public Task<MemberListResponse> ListMembersAsync(CancellationToken cancellationToken = default) =>
        ListMembersAsync(new MemberListRequest(), cancellationToken);

    /// <summary>Lists the members of the cluster, using the options in the specified request.</summary>
    /// <remarks>To get a result that is guaranteed to be up to date, send a linearizable request.</remarks>
    public Task<MemberListResponse> ListMembersAsync(
        MemberListRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            request,
            isRead: true,
            static (endpoint, query, options) => endpoint.Cluster.MemberListAsync(query, options),
            cancellationToken);

    /// <summary>Replaces the client's endpoints with the client URLs of the cluster's current members.</summary>
    /// <remarks>
    /// Learners and members that have never started are excluded. Calls in progress on the previous endpoints continue.
    /// This method corresponds to etcd's <c>Sync</c>.
    /// </remarks>
    /// <returns>The new endpoints. If the list is empty, the client keeps its current endpoints.</returns>
    /// <exception cref="InvalidOperationException">
    /// The client was created with connections that the caller owns, or by <see cref="WithNamespace"/>.
    /// </exception>
    public Task<IReadOnlyList<string>> SyncEndpointsAsync(CancellationToken cancellationToken = default)
    {
        using (CallerContext.Leave())
        {
            return _sync?.SyncAsync(cancellationToken) ?? Task.FromException<IReadOnlyList<string>>(
                new InvalidOperationException(
                    "This client was created from existing connections and can't open new connections. Create the"
                    + " client with VigilChannel.Connect. A client returned by WithNamespace shares the connections of"
                    + " its parent client."));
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

    /// <summary>Adds a member to the cluster. Start the new member after this call completes.</summary>
    /// <param name="peerUrls">
    /// The URLs at which the other members reach the new member. At least one is required.
    /// </param>
    /// <param name="isLearner">
    /// <see langword="true"/> to add the member as a learner, which has no vote until it is promoted;
    /// <see langword="false"/> to add a voting member.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the call. The member might still be added.</param>
    public Task<MemberAddResponse> AddMemberAsync(
        IEnumerable<string> peerUrls, bool isLearner, CancellationToken cancellationToken = default)
    {
        var request = new MemberAddRequest { IsLearner = isLearner };
        request.PeerURLs.Add(peerUrls);
        return _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, add, options) => endpoint.Cluster.MemberAddAsync(add, options),
            cancellationToken);
    }

    /// <summary>Permanently removes a member from the cluster.</summary>
    public Task<MemberRemoveResponse> RemoveMemberAsync(ulong id, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new MemberRemoveRequest { ID = id },
            isRead: false,
            static (endpoint, remove, options) => endpoint.Cluster.MemberRemoveAsync(remove, options),
            cancellationToken);

    /// <summary>Changes the peer URLs of a member.</summary>
    public Task<MemberUpdateResponse> UpdateMemberAsync(
        ulong id, IEnumerable<string> peerUrls, CancellationToken cancellationToken = default)
    {
        var request = new MemberUpdateRequest { ID = id };
        request.PeerURLs.Add(peerUrls);
        return _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, update, options) => endpoint.Cluster.MemberUpdateAsync(update, options),
            cancellationToken);
    }

    /// <summary>Promotes a learner to a voting member.</summary>
    /// <remarks>The server rejects the request until the learner has caught up with the leader.</remarks>
    public Task<MemberPromoteResponse> PromoteMemberAsync(ulong id, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new MemberPromoteRequest { ID = id },
            isRead: false,
            static (endpoint, promote, options) => endpoint.Cluster.MemberPromoteAsync(promote, options),
            cancellationToken);

    /// <summary>Transfers leadership to another member.</summary>
    /// <remarks>Only the leader accepts this request, so use a client whose only endpoint is the leader.</remarks>
    /// <param name="id">The ID of the member that becomes the leader.</param>
    /// <param name="cancellationToken">A token that cancels the call. Leadership might still be transferred.</param>
    public Task<MoveLeaderResponse> MoveLeaderAsync(ulong id, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new MoveLeaderRequest { TargetID = id },
            isRead: false,
            static (endpoint, move, options) => endpoint.Maintenance.MoveLeaderAsync(move, options),
            cancellationToken);

    // --- Maintenance of the server in use. To address a particular server, create a client for it alone.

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
    /// <remarks>The last 32 bytes of the snapshot are the SHA-256 hash of all preceding bytes.</remarks>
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

    // --- Users, roles and permissions.

    /// <summary>Enables authentication. Every later request requires a user who has the necessary permission.</summary>
    /// <remarks>The user <c>root</c> must already exist and have the role <c>root</c>.</remarks>
    public Task<AuthEnableResponse> EnableAuthAsync(CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthEnableRequest(),
            isRead: false,
            static (auth, request, options) => auth.AuthEnableAsync(request, options),
            cancellationToken);

    /// <summary>Disables authentication, which gives every client full access.</summary>
    public Task<AuthDisableResponse> DisableAuthAsync(CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthDisableRequest(),
            isRead: false,
            static (auth, request, options) => auth.AuthDisableAsync(request, options),
            cancellationToken);

    /// <summary>
    /// Gets whether authentication is enabled, and the authentication revision, which counts the changes to users and
    /// roles.
    /// </summary>
    public Task<AuthStatusResponse> GetAuthStatusAsync(CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthStatusRequest(),
            isRead: true,
            static (auth, request, options) => auth.AuthStatusAsync(request, options),
            cancellationToken);

    /// <summary>Adds a user.</summary>
    /// <param name="name">The user name. It must not be empty.</param>
    /// <param name="password">
    /// The password, or <see langword="null"/> for a user who authenticates with a client certificate. The common name
    /// of that certificate must equal <paramref name="name"/>.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthUserAddResponse> AddUserAsync(
        string name, string? password, CancellationToken cancellationToken = default) =>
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

    /// <summary>Changes a user's password. Tokens that were issued for the old password become invalid.</summary>
    /// <param name="name">The user name.</param>
    /// <param name="password">The new password.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthUserChangePasswordResponse> ChangePasswordAsync(
        string name, string password, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthUserChangePasswordRequest { Name = name, Password = password },
            isRead: false,
            static (auth, request, options) => auth.UserChangePasswordAsync(request, options),
            cancellationToken);

    /// <summary>Deletes a user.</summary>
    /// <param name="name">The user name.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthUserDeleteResponse> DeleteUserAsync(string name, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthUserDeleteRequest { Name = name },
            isRead: false,
            static (auth, request, options) => auth.UserDeleteAsync(request, options),
            cancellationToken);

    /// <summary>Gets the roles of a user.</summary>
    /// <param name="name">The user name.</param>
    /// <param name="cancellationToken">A token that cancels the call.</param>
    public Task<AuthUserGetResponse> GetUserAsync(string name, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthUserGetRequest { Name = name },
            isRead: true,
            static (auth, request, options) => auth.UserGetAsync(request, options),
            cancellationToken);

    /// <summary>Lists the names of all users.</summary>
    public Task<AuthUserListResponse> ListUsersAsync(CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthUserListRequest(),
            isRead: true,
            static (auth, request, options) => auth.UserListAsync(request, options),
            cancellationToken);

    /// <summary>Grants a role to a user.</summary>
    /// <param name="user">The user name.</param>
    /// <param name="role">The role name.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthUserGrantRoleResponse> GrantRoleAsync(
        string user, string role, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthUserGrantRoleRequest { User = user, Role = role },
            isRead: false,
            static (auth, request, options) => auth.UserGrantRoleAsync(request, options),
            cancellationToken);

    /// <summary>Revokes a role from a user.</summary>
    /// <param name="user">The user name.</param>
    /// <param name="role">The role name.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthUserRevokeRoleResponse> RevokeRoleAsync(
        string user, string role, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthUserRevokeRoleRequest { Name = user, Role = role },
            isRead: false,
            static (auth, request, options) => auth.UserRevokeRoleAsync(request, options),
            cancellationToken);

    /// <summary>Adds a role without any permissions.</summary>
    /// <param name="role">The role name. It must not be empty.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthRoleAddResponse> AddRoleAsync(string role, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthRoleAddRequest { Name = role },
            isRead: false,
            static (auth, request, options) => auth.RoleAddAsync(request, options),
            cancellationToken);

    /// <summary>Deletes a role and revokes it from all users.</summary>
    /// <param name="role">The role name.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthRoleDeleteResponse> DeleteRoleAsync(string role, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthRoleDeleteRequest { Role = role },
            isRead: false,
            static (auth, request, options) => auth.RoleDeleteAsync(request, options),
            cancellationToken);

    /// <summary>Gets the permissions of a role.</summary>
    /// <param name="role">The role name.</param>
    /// <param name="cancellationToken">A token that cancels the call.</param>
    public Task<AuthRoleGetResponse> GetRoleAsync(string role, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthRoleGetRequest { Role = role },
            isRead: true,
            static (auth, request, options) => auth.RoleGetAsync(request, options),
            cancellationToken);

    /// <summary>Lists the names of all roles.</summary>
    public Task<AuthRoleListResponse> ListRolesAsync(CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthRoleListRequest(),
            isRead: true,
            static (auth, request, options) => auth.RoleListAsync(request, options),
            cancellationToken);

    /// <summary>Grants a role permission to read a range of keys, to write it, or both.</summary>
    /// <param name="role">The role name.</param>
    /// <param name="type">
    /// The kind of access to grant. It replaces the role's existing permission for the same range.
    /// </param>
    /// <param name="range">The keys that the permission applies to.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthRoleGrantPermissionResponse> GrantPermissionAsync(
        string role, Permission.Types.Type type, KeySelector range, CancellationToken cancellationToken = default) =>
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
    /// <param name="role">The role name.</param>
    /// <param name="range">The range of keys. It must exactly match the range that was granted.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthRoleRevokePermissionResponse> RevokePermissionAsync(
        string role, KeySelector range, CancellationToken cancellationToken = default) =>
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
