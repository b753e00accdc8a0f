using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Embedded;

/// <summary>A key-value store inside this process, with etcd's revisions, transactions, leases and watches.</summary>
/// <remarks>
/// <para>
/// All members are thread-safe, and all operations are linearizable. A write to a durable store completes after it was
/// flushed to the disk. A write that is canceled, or that is interrupted by disposal, may still take effect.
/// </para>
/// <para>
/// A rejected request throws <see cref="StoreException"/> and changes nothing. A null argument, an empty key or a
/// request above 64 MiB throws <see cref="ArgumentException"/>. After a disk failure, all operations throw
/// <see cref="IOException"/>. After disposal, they throw <see cref="ObjectDisposedException"/>.
/// </para>
/// </remarks>
public sealed partial class VigilStore : IAsyncDisposable, IDisposable
{
    private readonly StoreEngine _engine;

    internal VigilStore(StoreEngine engine) => _engine = engine;

    /// <summary>The revision of the last write; 1 for a new store.</summary>
    public long CurrentRevision => _engine.Store.CurrentRevision;

    /// <summary>The lowest revision that can be read or watched; 0 before the first compaction.</summary>
    public long CompactRevision => _engine.Store.CompactRevision;

    /// <summary>Delivers every change after this call, one event at a time and in order.</summary>
    /// <param name="range">The keys to watch. A string selects a single key.</param>
    /// <param name="cancellationToken">Ends the watch with an <see cref="OperationCanceledException"/>.</param>
    /// <remarks>A slow consumer never blocks writers. It catches up from history.</remarks>
    /// <exception cref="WatchCompactedException">Events that were not delivered yet were compacted.</exception>
    public IAsyncEnumerable<Event> WatchAsync(KeyRange range, CancellationToken cancellationToken = default)
    {
        var watch = new StoreWatch(_engine, StoreWatchOptions.For(range), nameof(range));
        return new CallerStream<Event>(watch.ReadEventsAsync, cancellationToken);
    }

    /// <summary>Delivers changes in whole revisions, from a past revision, from a snapshot or from this call.</summary>
    /// <param name="options">What the watch delivers.</param>
    /// <param name="cancellationToken">Ends the watch with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="WatchCompactedException">
    /// Events that were not delivered yet were compacted, and <see cref="StoreWatchOptions.Resync"/> is not set.
    /// </exception>
    public IAsyncEnumerable<StoreWatchResponse> WatchAsync(
        StoreWatchOptions options, CancellationToken cancellationToken = default)
    {
        var watch = new StoreWatch(_engine, options, nameof(options));
        return new CallerStream<StoreWatchResponse>(watch.ReadResponsesAsync, cancellationToken);
    }

    /// <summary>Discards the history before a revision. The current keys and values stay.</summary>
    /// <exception cref="StoreException">The revision is already compacted, or is in the future.</exception>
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

    /// <summary>Ends all watches and pending operations, and unlocks the data directory.</summary>
    public ValueTask DisposeAsync()
    {
        using (CallerContext.Leave())
        {
            return _engine.DisposeAsync();
        }
    }
}
