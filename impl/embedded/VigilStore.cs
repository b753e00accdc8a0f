using Vigil.Core;
using Vigil.Embedded.Remote;
using Vigil.Seams;

namespace Vigil.Embedded;

/// <summary>
/// Represents a key-value store with etcd's revisions, transactions, leases and watches. The store runs inside your
/// process, or on a Vigil or etcd server.
/// </summary>
/// <remarks>
/// <para>
/// All members are thread-safe, and all operations are linearizable. A write to a durable store completes after it has
/// been flushed to disk. A write that is canceled or interrupted by disposal may still take effect.
/// </para>
/// <para>
/// A rejected request throws <see cref="StoreException"/> and changes nothing. A <see langword="null"/> argument, an
/// empty key or a request larger than 64 MiB throws <see cref="ArgumentException"/>. After a disk failure, all
/// operations throw <see cref="IOException"/>. After disposal, all operations throw
/// <see cref="ObjectDisposedException"/>.
/// </para>
/// <para>
/// If the server of a remote store can't be reached, an operation throws <see cref="IOException"/>, and a write may
/// still take effect. A failed login or a missing permission throws <see cref="UnauthorizedAccessException"/>.
/// </para>
/// </remarks>
public sealed partial class VigilStore : IAsyncDisposable, IDisposable
{
    private readonly IStoreBackend _backend;

    internal VigilStore(StoreEngine engine) => _backend = new LocalBackend(engine);

    private VigilStore(IStoreBackend backend) => _backend = backend;

    /// <summary>Gets the revision of the last write, or 1 for a new store.</summary>
    /// <remarks>For a remote store, this is the latest revision that this object has received.</remarks>
    public long CurrentRevision => _backend.CurrentRevision;

    /// <summary>Gets the lowest revision that can be read or watched, or 0 before the first compaction.</summary>
    /// <remarks>A remote store knows only its own compactions, and the compactions that ended its watches.</remarks>
    public long CompactRevision => _backend.CompactRevision;

    /// <summary>What runs the requests.</summary>
    internal IStoreBackend Backend => _backend;

    /// <summary>Connects to Vigil or etcd through a client, with its TLS settings, login and namespace.</summary>
    /// <param name="client">The client. Disposing the store does not dispose the client.</param>
    /// <param name="cancellationToken">A token that cancels the operation.</param>
    /// <exception cref="IOException">No server can be reached.</exception>
    /// <exception cref="UnauthorizedAccessException">The login failed.</exception>
    public static Task<VigilStore> ConnectAsync(
        Client.VigilClient client, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        using (CallerContext.Leave())
        {
            return ConnectAsync(new RemoteConnection(client, ownsClient: false), cancellationToken);
        }
    }

    /// <summary>
    /// Watches a range of keys and delivers every change after this call, one event at a time and in order.
    /// </summary>
    /// <param name="range">The keys to watch. A string selects a single key.</param>
    /// <param name="cancellationToken">
    /// A token that stops the watch with an <see cref="OperationCanceledException"/>.
    /// </param>
    /// <remarks>A slow consumer never blocks writers. The watch catches up from history instead.</remarks>
    /// <exception cref="WatchCompactedException">
    /// History was compacted before the watch delivered its events.
    /// </exception>
    public IAsyncEnumerable<Event> WatchAsync(KeyRange range, CancellationToken cancellationToken = default)
    {
        var watch = _backend.Watch(StoreWatchOptions.For(range), nameof(range));
        return new CallerStream<Event>(watch.ReadEventsAsync, cancellationToken);
    }

    /// <summary>Watches a range of keys and delivers responses that contain whole revisions or a snapshot.</summary>
    /// <param name="options">The keys to watch, the start of the watch and other options.</param>
    /// <param name="cancellationToken">
    /// A token that stops the watch with an <see cref="OperationCanceledException"/>.
    /// </param>
    /// <remarks>
    /// The watch can start at a specific revision, with a snapshot of the range, or at the time of this call.
    /// </remarks>
    /// <exception cref="WatchCompactedException">
    /// History was compacted before the watch delivered its events, and <see cref="StoreWatchOptions.Resync"/> is not
    /// set.
    /// </exception>
    public IAsyncEnumerable<StoreWatchResponse> WatchAsync(
        StoreWatchOptions options, CancellationToken cancellationToken = default)
    {
        var watch = _backend.Watch(options, nameof(options));
        return new CallerStream<StoreWatchResponse>(watch.ReadResponsesAsync, cancellationToken);
    }

    /// <summary>Closes the store, stops all watches and pending operations, and unlocks the data directory.</summary>
    public ValueTask DisposeAsync()
    {
        using (CallerContext.Leave())
        {
            return _backend.DisposeAsync();
        }
    }

    private static async Task<VigilStore> ConnectAsync(RemoteConnection connection, CancellationToken cancellationToken)
    {
        var backend = new RemoteBackend(connection);
        try
        {
            // Checks the connection and the login, and reads the current revision.
            await backend.ReachAsync(cancellationToken);
            return new VigilStore(backend);
        }
        catch
        {
            await backend.DisposeAsync();
            throw;
        }
    }
}
