using System.Collections.Immutable;
using System.Runtime.ExceptionServices;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client.Caching;

/// <summary>Represents an in-memory copy of a range of keys that a watch keeps up to date.</summary>
/// <remarks>
/// <para>
/// Reads from the cache don't contact the server, and are consistent as of a known revision. This class is thread-safe.
/// </para>
/// <para>
/// The cache can lag behind the store. To see a particular write, pass its revision to <see cref="WaitForAsync"/>. With
/// etcd versions before 3.4.25 and 3.5.8, that wait can read the range again, because the server can report progress
/// ahead of events (etcd issue 15220).
/// </para>
/// <para>
/// If the watch needs history that was compacted, the cache reads the range again. It does the same if the store is
/// reset (see <see cref="StoreResetException"/>). After a reset, the revision of the cache can decrease.
/// </para>
/// <para>
/// If its server has no leader, the cache switches to another server. While it can't reach a server that has a leader,
/// the cache sets <see cref="Failure"/>.
/// </para>
/// </remarks>
public sealed class RangeCache : IAsyncDisposable, IWatchHealth
{
    private static readonly ImmutableSortedDictionary<ByteString, KeyValue> Nothing =
        ImmutableSortedDictionary.Create<ByteString, KeyValue>(
            Comparer<ByteString>.Create(static (one, other) => one.Span.SequenceCompareTo(other.Span)));

    private readonly CancellationTokenSource _ending = new();
    private readonly IRangeFeed _feed;
    private readonly RangeChangeHandler? _onChanged;
    private readonly WatchOutage _outage;

    /// <summary>Guards the fields below.</summary>
    private readonly object _gate = new();
    private readonly List<Waiter> _waiters = [];
    private RangeView _current = new(revision: 0, Nothing);
    private Exception? _failure;

    /// <summary>The view before <see cref="_current"/> while the handler runs; otherwise null.</summary>
    private RangeView? _handled;

    /// <summary>Whether the updates ended before the cache was disposed.</summary>
    private bool _hasFailed;
    private Task _following = Task.CompletedTask;

    private RangeCache(
        Func<IWatchHealth, CancellationToken, IRangeFeed> open, TimeProvider time, RangeChangeHandler? onChanged)
    {
        (_outage, _onChanged) = (new WatchOutage(time), onChanged);
        _feed = open(this, _ending.Token);
    }

    /// <summary>Gets the most recent state that the cache has received.</summary>
    /// <exception cref="InvalidOperationException">
    /// The cache has permanently stopped updating. The inner exception gives the reason.
    /// </exception>
    public RangeView Current
    {
        get
        {
            lock (_gate)
            {
                ThrowIfFailed();
                return _current;
            }
        }
    }

    /// <summary>
    /// Gets the reason why the cache is not being updated, or <see langword="null"/> if there is no failure.
    /// </summary>
    /// <remarks>
    /// A <see cref="TimeoutException"/> means that no member with a leader has been reachable for 10 seconds. The cache
    /// keeps retrying, and clears the failure when it reconnects. Any other failure, such as a revoked permission, is
    /// permanent, and <see cref="Current"/> and <see cref="WaitForAsync"/> then throw.
    /// </remarks>
    public Exception? Failure
    {
        get
        {
            lock (_gate)
            {
                return _failure ?? _outage.Failure;
            }
        }
    }

    /// <summary>Creates a cache that reads a range and keeps it up to date until the cache is disposed.</summary>
    /// <param name="client">The client that the cache uses to read and watch the range.</param>
    /// <param name="range">The keys to cache. The cache holds all of them in memory.</param>
    /// <param name="cancellationToken">A token that cancels the wait for the first read.</param>
    /// <exception cref="Grpc.Core.RpcException">The range can't be read.</exception>
    public static Task<RangeCache> OpenAsync(
        VigilClient client, KeySelector range, CancellationToken cancellationToken) =>
        OpenAsync(client, range, onChanged: null, cancellationToken);

    /// <summary>Creates a cache that also reports each change of its range to a handler.</summary>
    /// <param name="client">The client that the cache uses to read and watch the range.</param>
    /// <param name="range">The keys to cache. The cache holds all of them in memory.</param>
    /// <param name="onChanged">
    /// The handler, or <see langword="null"/> for none. It has processed the first read when the task completes.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the wait for the first read.</param>
    /// <exception cref="Grpc.Core.RpcException">The range can't be read.</exception>
    public static Task<RangeCache> OpenAsync(
        VigilClient client, KeySelector range, RangeChangeHandler? onChanged, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(client);
        return OpenAsync(
            (health, ending) => new ClientRangeFeed(client, range, health, ending),
            client.Time,
            onChanged,
            cancellationToken);
    }

    /// <summary>Creates a cache on any feed. The feed's token is canceled when the cache is disposed.</summary>
    internal static Task<RangeCache> OpenAsync(
        Func<IWatchHealth, CancellationToken, IRangeFeed> open,
        TimeProvider time,
        RangeChangeHandler? onChanged,
        CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return StartAsync(new RangeCache(open, time, onChanged), cancellationToken);
        }
    }

    /// <summary>Waits until the cache and its handler have processed every change up to a revision.</summary>
    /// <remarks>
    /// While the cache is reconnecting, this method waits even for a revision that the cache has already reached,
    /// because the store might have been reset in the meantime. <see cref="Current"/> never waits.
    /// </remarks>
    /// <param name="revision">
    /// The revision to wait for, such as the revision in the response to a write. It can be in the future.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    /// <returns>A view of the range at <paramref name="revision"/> or a later revision.</returns>
    /// <exception cref="InvalidOperationException">
    /// The cache has permanently stopped updating, or the store was reset during the wait and has not reached the
    /// revision. The inner exception gives the reason.
    /// </exception>
    public Task<RangeView> WaitForAsync(long revision, CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return AwaitAsync(revision, cancellationToken);
        }
    }

    /// <summary>Stops updating the cache. You can still read the cached state afterward.</summary>
    public ValueTask DisposeAsync()
    {
        using (CallerContext.Leave())
        {
            _ending.Cancel();
            return new ValueTask(_following);
        }
    }

    /// <inheritdoc/>
    void IWatchHealth.Interrupted(Exception? cause)
    {
        lock (_gate)
        {
            _outage.Interrupted(cause);
            if (cause is StoreResetException reset)
            {
                _waiters.ForEach(waiter => waiter.Reset = reset);
            }
        }
    }

    /// <inheritdoc/>
    void IWatchHealth.Connected()
    {
        _outage.Connected();
        ReleaseWaiters();
    }

    private static async Task<RangeCache> StartAsync(RangeCache cache, CancellationToken cancellationToken)
    {
        cache._following = cache.FollowAsync();
        try
        {
            await cache.AwaitAsync(revision: 1, cancellationToken);
        }
        catch (InvalidOperationException) when (cache.Failure is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
        catch
        {
            await cache.DisposeAsync();
            throw;
        }

        return cache;
    }

    private async Task FollowAsync()
    {
        try
        {
            await foreach (var response in _feed.Responses)
            {
                await ApplyAsync(response);
            }
        }
        catch (Exception failure)
        {
            // Readers and waiters get the failure as an inner exception.
            End(failure);
        }
    }

    private async ValueTask ApplyAsync(WatchResponse response)
    {
        RangeView before, after;
        lock (_gate)
        {
            (before, after) = (_current, After(_current, response));
            (_handled, _current) = (before, after);
        }

        if (_onChanged is not null && RangeChanges.Of(response, before, after) is var changes
            && (changes.Count > 0 || before.Revision == 0))
        {
            await _onChanged(after, changes, _ending.Token);
        }

        lock (_gate)
        {
            _handled = null;
            if (response.Snapshot is not null)
            {
                _outage.Connected();
            }
        }

        ReleaseWaiters();
    }

    private void ReleaseWaiters()
    {
        List<Waiter> released;
        RangeView view;
        lock (_gate)
        {
            view = Handled;
            released = _waiters.FindAll(waiter => Includes(waiter.Revision) || waiter.Reset is not null);
            _waiters.RemoveAll(released.Contains);
        }

        released.ForEach(waiter => waiter.Complete(view));
    }

    /// <summary>The latest view that the handler has processed; requires the lock.</summary>
    private RangeView Handled => _handled ?? _current;

    /// <summary>Whether that view is known to include a revision; requires the lock.</summary>
    private bool Includes(long revision) => Handled.Revision >= revision && !_outage.IsActive;

    private RangeView After(RangeView view, WatchResponse response)
    {
        var kvs = view.All.ToBuilder();
        if (response.Snapshot is { } snapshot)
        {
            kvs.Clear();

            foreach (var kv in snapshot.Kvs)
            {
                kvs[kv.Key] = kv;
            }
        }

        foreach (var change in response.Events)
        {
            if (change.Type == Event.Types.EventType.Delete)
            {
                kvs.Remove(change.Kv.Key);
            }
            else
            {
                kvs[change.Kv.Key] = change.Kv;
            }
        }

        // A response with events has whole revisions, and says nothing about later ones.
        var revision = response.Events.Count > 0 ? response.Events[^1].Kv.ModRevision : response.Header.Revision;
        return new RangeView(revision, kvs.ToImmutable());
    }

    private void End(Exception failure)
    {
        List<Waiter> waiting;
        lock (_gate)
        {
            _failure = failure;
            _hasFailed = !_ending.IsCancellationRequested;
            waiting = [.. _waiters];
            _waiters.Clear();
        }

        waiting.ForEach(waiter => waiter.Reached.TrySetException(Ended(failure)));
    }

    private async Task<RangeView> AwaitAsync(long revision, CancellationToken cancellationToken)
    {
        var waiter = new Waiter(revision);
        lock (_gate)
        {
            ThrowIfFailed();
            if (Includes(revision))
            {
                return Handled;
            }

            if (_failure is not null)
            {
                throw Ended(_failure);
            }

            _waiters.Add(waiter);
        }

        try
        {
            // If nothing changes in the range, the server sends nothing, so request progress; repeatedly, as it may
            // lag.
            using var asking = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            for (var times = 1; !waiter.Reached.Task.IsCompleted; times++)
            {
                await _feed.RequestProgressAsync();
                await Task.WhenAny(waiter.Reached.Task, PauseAsync(times, asking.Token));
                cancellationToken.ThrowIfCancellationRequested();
            }

            asking.Cancel();
        }
        finally
        {
            lock (_gate)
            {
                _waiters.Remove(waiter);
            }
        }

        // Don't run the caller's continuation inside the watch loop, on which other callers depend.
        await Task.Yield();
        return await waiter.Reached.Task;
    }

    /// <remarks>
    /// A canceled delay would complete <c>WhenAny</c> on the thread pool, outside a simulation. An await returns to the
    /// context first.
    /// </remarks>
    private async Task PauseAsync(int times, CancellationToken cancellationToken) =>
        await _feed.PauseAsync(times, cancellationToken);

    /// <summary>Requires the lock.</summary>
    private void ThrowIfFailed()
    {
        if (_hasFailed && _failure is not null)
        {
            throw Ended(_failure);
        }
    }

    private static InvalidOperationException Ended(Exception failure) => new(
        $"The cache is no longer updated: {failure.Message} Fix the cause, and open a new cache.", failure);

    /// <summary>A caller that waits for a revision.</summary>
    private sealed class Waiter(long revision)
    {
        public long Revision => revision;

        /// <summary>Completed outside the lock.</summary>
        public TaskCompletionSource<RangeView> Reached { get; } = new();

        /// <summary>The reset that was detected during the wait; null if there was none.</summary>
        public StoreResetException? Reset { get; set; }

        /// <remarks>
        /// The first view after a reset was read after the wait began, so a revision that it lacks can't be that of a
        /// write to the new store.
        /// </remarks>
        public void Complete(RangeView view)
        {
            if (view.Revision >= revision)
            {
                Reached.TrySetResult(view);
                return;
            }

            Reached.TrySetException(new InvalidOperationException(
                $"The store was reset to revision {view.Revision} during the wait for revision {revision}, so that"
                + " write may be lost. The cache now follows the new store; repeat the write if it is still needed.",
                Reset));
        }
    }
}
