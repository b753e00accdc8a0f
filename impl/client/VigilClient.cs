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
/// <para>
/// Strings are encoded as UTF-8. A string that contains a lone surrogate has no such encoding, so the call throws an
/// <see cref="System.Text.EncoderFallbackException"/>.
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
    private readonly Requests _reserveRequests;

    /// <summary>Sends the reads of watches, which need not follow the start of any watch.</summary>
    private readonly Requests _watchRequests;
    private readonly WatchStreamPool _watchStreams;
    private readonly RangePages _snapshots;
    private readonly StreamingCalls _streams;
    private readonly LeaseKeeper _leases;
    private readonly LeaseHistories _leaseHistories = new();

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
        _watchStreams = new WatchStreamPool(_endpoints, options, _headers, time, _backoff);
        _snapshots = CreatePages(watchStarts: null);
        Pages = CreatePages(WatchStarts);
        _requests = new Requests(_endpoints, options, _headers, time, _backoff, WatchStarts, _leaseHistories);
        _streams = new StreamingCalls(_endpoints, _headers, WatchStarts);
        _leases = new LeaseKeeper(_endpoints, options, _headers, time, _backoff);
        RetryForever = new RetryForever(_requests);
        _reserveRequests = new Requests(_endpoints, options, _headers, time, _backoff, WatchStarts, _leaseHistories)
        {
            UsesReserve = true,
        };
        WithReserve = new RetryForever(_reserveRequests);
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
        var endpoints = new NamespacedEndpoints(_endpoints, StrictUtf8.Encode(prefix));
        return new VigilClient(endpoints, _backoff, _headers, _options, _time, _spawner, owned: [], WatchStarts);
    }

    /// <summary>The clock for time-outs.</summary>
    internal TimeProvider Time => _time;

    /// <inheritdoc cref="VigilClientOptions.RequestTimeout"/>
    internal TimeSpan RequestTimeout => _options.RequestTimeout;

    /// <summary>Sends requests that are retried for as long as no server can be reached.</summary>
    internal RetryForever RetryForever { get; }

    /// <summary>Like <see cref="RetryForever"/>, for the writes that a full store needs to shrink.</summary>
    internal RetryForever WithReserve { get; }

    /// <summary>Reads ranges of any size.</summary>
    internal RangePages Pages { get; }

    /// <summary>The watches that don't know their start yet. A client shares them with its namespaces.</summary>
    internal WatchStarts WatchStarts { get; }

    /// <summary>Waits for the backoff after <paramref name="failures"/> consecutive failures; at least 1.</summary>
    internal Task PauseAsync(int failures, CancellationToken cancellationToken) =>
        _backoff.WaitAsync(failures, cancellationToken);

    /// <inheritdoc cref="Backoff.Draw"/>
    internal int Draw(int count) => _backoff.Draw(count);

    /// <inheritdoc cref="Backoff.WaitAfterConflictAsync"/>
    internal Task PauseAfterConflictAsync(int conflicts, long begin, CancellationToken cancellationToken) =>
        _backoff.WaitAfterConflictAsync(conflicts, begin, cancellationToken);

    /// <summary>
    /// Stops shared watches and closes the connections that the client owns. Pending requests and watches on
    /// those connections fail.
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

    private RangePages CreatePages(WatchStarts? watchStarts) => new(
        limits => new Requests(_endpoints, limits, _headers, _time, _backoff, watchStarts), _options, _time, _backoff);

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
}
