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
public sealed partial class VigilClient : IAsyncDisposable, IDisposable
{
    private readonly VigilClientOptions _options;
    private readonly TimeProvider _time;
    private readonly IEndpoints _endpoints;
    private readonly Backoff _backoff;
    private readonly CallHeaders _headers;
    private readonly Requests _requests;
    private readonly LeaseKeeper _leases;

    /// <summary>Null when watches are not merged.</summary>
    private readonly WatchHub? _hub;

    /// <summary>
    /// The endpoints and connections that can be replaced; null when the caller supplied the connections.
    /// </summary>
    private readonly (Endpoints Ring, Connections Connections)? _ownServers;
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
        _ownServers = ((Endpoints)_endpoints, connections);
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
                : new MergedWatcher(watch, start, _hub, (own, from) => Open(own, from, observer), GetAsync),
            GetAsync,
            (request, token) =>
            {
                observer?.Resyncing(request);
                return RetryForever.GetAsync(request, token);
            });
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
        return new ClientWatcher(options, startRevision, streams, _options, observer);
    }

    private Task<PutResponse> PutAsync(ByteString key, ByteString value, CancellationToken cancellationToken) =>
        PutAsync(new PutRequest { Key = key, Value = value }, cancellationToken);
}
