using System.Collections.Immutable;
using System.Runtime.ExceptionServices;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client.Caching;

/// <summary>
/// An in-memory copy of a range of keys, kept up to date by a watch. Reads need no call, and are consistent as of a
/// known revision. Thread-safe.
/// </summary>
/// <remarks>
/// The cache may lag behind the store. To see a particular write, wait for its revision (<see cref="WaitForAsync"/>).
/// If the watch needs history that was compacted, the cache reads the range again. Before 3.4.25 and 3.5.8, etcd may
/// report progress ahead of events (etcd #15220); with such a server the wait may end too early.
/// </remarks>
public sealed class RangeCache : IAsyncDisposable
{
    private static readonly ImmutableSortedDictionary<ByteString, KeyValue> Nothing =
        ImmutableSortedDictionary.Create<ByteString, KeyValue>(
            Comparer<ByteString>.Create(static (one, other) => one.Span.SequenceCompareTo(other.Span)));

    private readonly VigilClient _client;
    private readonly CancellationTokenSource _ending = new();
    private readonly WatchHandle _watch;

    /// <summary>Guards the fields below.</summary>
    private readonly object _gate = new();
    private readonly List<Waiter> _waiters = [];
    private RangeView _current = new(revision: 0, Nothing);
    private Exception? _failure;
    private Task _following = Task.CompletedTask;

    private RangeCache(VigilClient client, KeySelector range)
    {
        _client = client;
        var options = ClientWatchOptions.For(range) with { SnapshotFirst = true, Resync = true, ProgressNotify = true };
        _watch = client.Watch(options, _ending.Token);
    }

    /// <summary>The most recent state that the cache has received.</summary>
    public RangeView Current
    {
        get
        {
            lock (_gate)
            {
                return _current;
            }
        }
    }

    /// <summary>
    /// The failure that ended the watch, such as a revoked permission; the cache is no longer updated. Null while it
    /// is.
    /// </summary>
    public Exception? Failure
    {
        get
        {
            lock (_gate)
            {
                return _failure;
            }
        }
    }

    /// <summary>Reads a range, and keeps it up to date until the cache is disposed.</summary>
    /// <param name="client">The client to read and watch with.</param>
    /// <param name="range">The keys; all of them are held in memory.</param>
    /// <param name="cancellationToken">Cancels waiting for the first read.</param>
    /// <exception cref="Grpc.Core.RpcException">The range can't be read.</exception>
    public static Task<RangeCache> OpenAsync(
        VigilClient client, KeySelector range, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(client);
        using (CallerContext.Leave())
        {
            return StartAsync(new RangeCache(client, range), cancellationToken);
        }
    }

    /// <summary>Waits until the cache includes every change up to a revision.</summary>
    /// <param name="revision">For example, the one in the response to a write. May be in the future.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The range at that revision or a later one.</returns>
    /// <exception cref="InvalidOperationException">
    /// The cache is no longer updated; the inner exception is the reason.
    /// </exception>
    public Task<RangeView> WaitForAsync(long revision, CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return AwaitAsync(revision, cancellationToken);
        }
    }

    /// <summary>Ends the watch. The cached state can still be read.</summary>
    public ValueTask DisposeAsync()
    {
        using (CallerContext.Leave())
        {
            _ending.Cancel();
            return new ValueTask(_following);
        }
    }

    private static async Task<RangeCache> StartAsync(RangeCache cache, CancellationToken cancellationToken)
    {
        cache._following = cache.FollowAsync();
        try
        {
            await cache.AwaitAsync(revision: 1, cancellationToken);
        }
        catch (InvalidOperationException) when (cache.Failure is Grpc.Core.RpcException refusal)
        {
            ExceptionDispatchInfo.Throw(refusal);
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
            await foreach (var response in _watch)
            {
                Apply(response);
            }
        }
        catch (Exception failure)
        {
            // Readers see the failure in the property; waiters get an exception.
            End(failure);
        }
    }

    private void Apply(WatchResponse response)
    {
        List<Waiter> reached;
        RangeView next;
        lock (_gate)
        {
            _current = next = After(_current, response);
            reached = _waiters.FindAll(waiter => waiter.Revision <= next.Revision);
            _waiters.RemoveAll(reached.Contains);
        }

        reached.ForEach(waiter => waiter.Reached.TrySetResult(next));
    }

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
            if (_current.Revision >= revision)
            {
                return _current;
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
                await _watch.RequestProgressAsync();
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
        await _client.PauseAsync(times, cancellationToken);

    private static InvalidOperationException Ended(Exception failure) => new(
        $"The cache is no longer updated: {failure.Message} Open another one when that is fixed.", failure);

    /// <summary>A caller that waits for a revision.</summary>
    private sealed class Waiter(long revision)
    {
        public long Revision => revision;

        /// <summary>Completed outside the lock.</summary>
        public TaskCompletionSource<RangeView> Reached { get; } = new();
    }
}
