using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Embedded;

/// <summary>
/// Represents a key-value store that runs inside your process, with etcd's revisions, transactions, leases and watches.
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
/// </remarks>
public sealed partial class VigilStore : IAsyncDisposable, IDisposable
{
    private readonly StoreEngine _engine;

    internal VigilStore(StoreEngine engine) => _engine = engine;

    /// <summary>Gets the revision of the last write, or 1 for a new store.</summary>
    public long CurrentRevision => _engine.Store.CurrentRevision;

    /// <summary>Gets the lowest revision that can be read or watched, or 0 before the first compaction.</summary>
    public long CompactRevision => _engine.Store.CompactRevision;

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
        var watch = new StoreWatch(_engine, StoreWatchOptions.For(range), nameof(range));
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
        var watch = new StoreWatch(_engine, options, nameof(options));
        return new CallerStream<StoreWatchResponse>(watch.ReadResponsesAsync, cancellationToken);
    }

    /// <summary>Discards the history before a revision. The current keys and values are not affected.</summary>
    /// <exception cref="StoreException">The revision is already compacted or is in the future.</exception>
    public Task<CompactResult> CompactAsync(long revision, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(revision);
        return _engine.CallAsync(
            async member =>
            {
                var result = await _engine.WriteAsync<CompactResult>(new CompactCommand(revision), cancellationToken);
                member.Supervisor.Run("store.scrub", member.ScrubAsync);
                return result;
            },
            cancellationToken);
    }

    /// <summary>Closes the store, stops all watches and pending operations, and unlocks the data directory.</summary>
    public ValueTask DisposeAsync()
    {
        using (CallerContext.Leave())
        {
            return _engine.DisposeAsync();
        }
    }
}
