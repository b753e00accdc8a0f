using Grpc.Core;
using Vigil.Api;
using Vigil.Client.Merging;
using Vigil.Client.Namespaces;

namespace Vigil.Client;

/// <content>Watches.</content>
public sealed partial class VigilClient
{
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
    /// When the stream fails or the server has no leader, the watch resumes transparently on the next server, after the
    /// last delivered event. The position of a watch without events advances about every 10 seconds.
    /// </para>
    /// <para>
    /// The watches of a client share a stream. A watch whose consumer falls behind continues on a stream of its own,
    /// which the client reads only as fast as you consume the responses.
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

    internal bool IsMerging => _hub is not null;

    /// <summary>
    /// How often a watch joined a shared server watch, and how often a consumer was too slow to stay on one.
    /// </summary>
    internal (long Joined, long Full) Shared => _hub?.Totals ?? default;

    /// <summary>The number of server watches that can currently be shared.</summary>
    internal int SharedWatches => _hub?.Count ?? 0;

    /// <summary>Observes the watches that have no observer of their own; null for none.</summary>
    internal IWatchObserver? WatchObserver { get; set; }

    /// <summary>Like the public overload, with an observer of reconnects.</summary>
    internal WatchHandle Watch(
        ClientWatchOptions options, IWatchObserver? observer, CancellationToken cancellationToken)
    {
        options.Check();
        options = _endpoints is NamespacedEndpoints view ? options with { Namespace = view.Prefix } : options;
        var startsNow = !SavedPosition.IsStart(options.StartPosition)
            && (options.FromLastRevision || options is { StartRevision: 0, SnapshotFirst: false });
        var feed = new ConsumerFeed(
            startsNow ? options with { Start = WatchStarts.Add() } : options,
            (watch, start) => _hub is null
                ? Open(watch, start, observer)
                : new MergedWatcher(
                    watch, start, _hub, (own, from) => Open(own, from, observer), ReadAsync, ReadAnywayAsync),
            ReadAsync,
            _snapshots.ReadSnapshotAsync);
        return new WatchHandle(feed, cancellationToken);
    }

    private ResumingWatch Open(ClientWatchOptions options, long startRevision, IWatchObserver? observer) =>
        new(options, startRevision, _watchStreams, ReadAnywayAsync, observer ?? WatchObserver);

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
}
