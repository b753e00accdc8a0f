using System.Runtime.CompilerServices;

namespace Vigil.Core;

/// <summary>Represents a stream that delivers the responses of many watchers to a single reader.</summary>
/// <remarks>
/// <para>
/// The responses of each watcher arrive in order. Any thread can create and cancel watchers at any time, but only one
/// reader can wait at a time.
/// </para>
/// <para>
/// The stream does no background work. A watcher that is behind reads history during the reader's calls, so a stream
/// that nobody reads does no catch-up work.
/// </para>
/// <para>
/// The stream defers a progress response until all its watchers are up to date. See <see cref="RequestProgress"/>.
/// </para>
/// <para>
/// The store's lock protects the state of the stream. Based on etcd's <c>watcher.go</c> and <c>api/v3rpc/watch.go</c>.
/// </para>
/// </remarks>
public sealed class WatchStream : IDisposable
{
    /// <summary>The unread responses that a stream may have even if the watches have no memory left.</summary>
    private const int FewUnread = 16;

    private readonly StoreLock _lock;
    private readonly WatchRegistry _registry;
    private readonly WatchDelivery _delivery;
    private readonly EventBatch _batch = new();

    /// <summary>Serializes the public reads, which use buffers of the stream outside the store's lock.</summary>
    private readonly object _reading = new();

    internal WatchStream(
        StoreLock storeLock,
        WatchRegistry registry,
        WatchDelivery delivery,
        ReadPins pins,
        long number,
        int maxWatchers)
    {
        Unread = new UnreadValues(pins);
        _lock = storeLock;
        _registry = registry;
        _delivery = delivery;
        Number = number;
        MaxWatchers = maxWatchers;
        Answers = new StreamAnswers(registry.Memory.Tally);
        Queue = new WatcherQueue(Answers);
        registry.Memory.CountStream(1);
    }

    /// <summary>Creates a watcher on this stream.</summary>
    /// <returns>
    /// The ID of the watcher, or <see langword="null"/> if the watcher was rejected. In that case, the reader receives
    /// a <see cref="WatchResponseKind.Refused"/> response with the reason.
    /// </returns>
    /// <exception cref="ObjectDisposedException">The stream is closed.</exception>
    public long? Create(WatchOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        using (_lock.Enter())
        {
            return _registry.CreateWatcher(this, options);
        }
    }

    /// <summary>
    /// Queues a <see cref="WatchResponseKind.Refused"/> response for a watch request that your own code rejects.
    /// </summary>
    /// <remarks>The reader receives the reason in request order, like the responses to other requests.</remarks>
    /// <exception cref="ObjectDisposedException">The stream is closed.</exception>
    public void Refuse(string reason)
    {
        ArgumentNullException.ThrowIfNull(reason);
        using (_lock.Enter())
        {
            _registry.RefuseWatcher(this, reason);
        }
    }

    /// <summary>Cancels a watcher.</summary>
    /// <returns>
    /// <see langword="true"/> if the watcher was canceled; <see langword="false"/> if the stream has no watcher with
    /// this ID.
    /// </returns>
    /// <remarks>
    /// The watcher's undelivered events are dropped, and the reader receives a <see cref="WatchResponseKind.Canceled"/>
    /// response.
    /// </remarks>
    public bool Cancel(long watchId)
    {
        using (_lock.Enter())
        {
            return _registry.CancelWatcher(this, watchId);
        }
    }

    /// <summary>Requests a progress response for the whole stream.</summary>
    /// <remarks>
    /// <para>
    /// The reader receives the progress response after all watchers have delivered every event up to the revision of
    /// that response.
    /// </para>
    /// <para>
    /// Each request gets its own response, in order with the stream's other responses. The exception is a stream with a
    /// watcher that is behind: the progress response is then deferred, and later responses can overtake it.
    /// </para>
    /// <para>
    /// The request gets no response if a watcher is waiting for a future start revision. If you create such a watcher
    /// while the response is deferred, the creation follows the progress response. If another response then has to wait
    /// behind that creation, the progress request gets no response.
    /// </para>
    /// </remarks>
    public void RequestProgress()
    {
        using (_lock.Enter())
        {
            _registry.RequestProgress(this);
        }
    }

    /// <summary>
    /// Sends a progress response to each idle watcher that set <see cref="WatchOptions.ProgressNotify"/>.
    /// </summary>
    /// <remarks>
    /// A watcher is idle if it had no events since the previous call. A watcher that is behind gets no progress
    /// response, because it still has events to deliver.
    /// </remarks>
    public void NotifyProgress()
    {
        using (_lock.Enter())
        {
            _registry.NotifyProgress(this);
        }
    }

    /// <summary>
    /// The store's revision, now or when the stream was closed, if the reader had read everything by then; otherwise 0.
    /// </summary>
    internal long IdleRevision
    {
        get
        {
            using (_lock.Enter())
            {
                return _registry.FindIdleRevision(this);
            }
        }
    }

    /// <summary>Whether the unread responses exceed a number, or take memory that the watches don't have.</summary>
    internal bool IsOverrun(int maxUnread)
    {
        using (_lock.Enter())
        {
            return Answers.Unread > maxUnread || (Answers.Unread > FewUnread && _registry.Memory.IsOverdrawn);
        }
    }

    /// <summary>Returns the ranges of the current watchers.</summary>
    internal IReadOnlyList<KeyRange> ListRanges()
    {
        using (_lock.Enter())
        {
            return [.. Watchers.Values.Select(static watcher => watcher.Options.Range)];
        }
    }

    /// <summary>Reads the next response, if one is available.</summary>
    /// <returns>
    /// <see langword="true"/> if a response was read; <see langword="false"/> if all responses up to the store's
    /// current revision have been read or the stream is closed.
    /// </returns>
    /// <remarks>
    /// The response stays valid after later reads. If this method throws an exception, for example because memory runs
    /// out, the stream is closed. Other streams are not affected.
    /// </remarks>
    public bool TryRead(out WatchResponse response) => TryRead(CancellationToken.None, out response);

    /// <summary>Like the public overload, but checks a token before each step through history.</summary>
    internal bool TryRead(CancellationToken cancellationToken, out WatchResponse response)
    {
        lock (_reading)
        {
            bool hasWork;
            do
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (TryBorrow(out response, out hasWork))
                {
                    response = response.Events.IsEmpty ? response : response with { Events = KeepBorrowed() };
                    return true;
                }
            }
            while (hasWork);

            return false;
        }
    }

    /// <summary>Takes one bounded step without copying events. The next read overwrites the events.</summary>
    /// <returns>
    /// False if the step produced no response. <see cref="WaitToReadAsync"/> says whether there is more work.
    /// </returns>
    internal bool TryBorrow(out WatchResponse response) => TryBorrow(out response, out _);

    private bool TryBorrow(out WatchResponse response, out bool hasWork)
    {
        try
        {
            bool isRead;
            using (_lock.Enter())
            {
                isRead = _delivery.Read(this, out response);
                hasWork = HasWork;
                ReleaseSpares(isRead);
            }

            Unread.Read();
            return isRead;
        }
        catch
        {
            // Events were taken that can't be delivered, so no later one may be.
            Dispose();
            throw;
        }
        finally
        {
            Unread.Clear();
        }
    }

    /// <summary>Keeps an idle stream from holding its last events, and the arrays that a burst needed.</summary>
    private void ReleaseSpares(bool isBatchInUse)
    {
        Answers.Trim();
        if (isBatchInUse)
        {
            return;
        }

        ReturnBorrowed();
        if (!_registry.Memory.KeepsSpares)
        {
            _batch.Trim();
        }
    }

    /// <summary>Waits until a response might be available.</summary>
    /// <returns>
    /// <see langword="true"/> if you should try to read; <see langword="false"/> if the stream is closed and has no
    /// more responses.
    /// </returns>
    /// <exception cref="OperationCanceledException">
    /// The token was canceled. No response is lost, and you can call the method again.
    /// </exception>
    /// <exception cref="InvalidOperationException">Another reader is already waiting.</exception>
    public ValueTask<bool> WaitToReadAsync(CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<bool>(cancellationToken);
        }

        var reader = Await();
        if (reader is null)
        {
            return ValueTask.FromResult(!IsClosed);
        }

        reader.CancelWith(cancellationToken);
        return new ValueTask<bool>(reader.Task);
    }

    /// <summary>Reads all responses until the stream is closed or the token is canceled.</summary>
    /// <exception cref="OperationCanceledException">The token was canceled. No response is lost.</exception>
    public async IAsyncEnumerable<WatchResponse> ReadAllAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (await WaitToReadAsync(cancellationToken))
        {
            while (TryRead(cancellationToken, out var response))
            {
                yield return response;
            }
        }
    }

    /// <summary>Closes the stream, removes all its watchers and wakes a waiting reader.</summary>
    /// <remarks>You can call this method at any time, and more than once.</remarks>
    public void Dispose()
    {
        WaitingReader? reader;
        using (_lock.Enter())
        {
            reader = _registry.Close(this);
        }

        reader?.Wake(hasMore: false);
    }

    /// <summary>The completion that the reader must wait for; null if it need not wait.</summary>
    private WaitingReader? Await()
    {
        using (_lock.Enter())
        {
            if (IsClosed || HasWork)
            {
                return null;
            }

            return Reader = Reader is null or { Task.IsCompleted: true }
                ? new WaitingReader()
                : throw new InvalidOperationException(
                    "Another reader is waiting for this stream. Open a separate stream for each reader.");
        }
    }

    /// <summary>The sequence number of the stream in its store, which orders the streams.</summary>
    internal long Number { get; }

    /// <summary>The ID of the next watcher, unless it specifies its own or this one is in use.</summary>
    internal long NextWatchId { get; set; }

    /// <summary>The <see cref="IdleRevision"/> of a closed stream.</summary>
    internal long ClosedAt { get; set; }

    internal bool IsClosed
    {
        // WaitToReadAsync reads this property after it has released the lock.
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Sorted by ID, so that operations on all watchers happen in a deterministic order.</summary>
    internal SortedDictionary<long, Watcher> Watchers { get; } = [];

    /// <summary>The pending responses other than events.</summary>
    internal StreamAnswers Answers { get; }

    /// <summary>The watchers that have something to deliver.</summary>
    internal WatcherQueue Queue { get; }

    /// <summary>The maximum number of watchers at a time.</summary>
    internal int MaxWatchers { get; }

    /// <summary>Reserved before events are taken; without room, a read has no response. Null for no limit.</summary>
    internal IResponseMemory? Memory { get; init; }

    /// <inheritdoc cref="StoreOptions.BatchBytesMax"/>
    internal long BatchBytesMax { get; set; }

    /// <summary>Lets the reader lower <see cref="StoreOptions.RevisionBytesMax"/> for its next reads.</summary>
    internal long RevisionBytesMax { get; set; } = long.MaxValue;

    /// <summary>The values that the current read has yet to read.</summary>
    internal UnreadValues Unread { get; }

    /// <summary>Set while the reader waits.</summary>
    internal WaitingReader? Reader { get; set; }

    /// <summary>The number of watchers that are behind.</summary>
    internal int BehindCount { get; set; }

    /// <inheritdoc cref="WatchRegistry.Behind"/>
    internal SortedSet<Watcher> AllBehind => _registry.Behind;

    /// <summary>The highest start revision of a watcher so far.</summary>
    internal long LatestStart { get; set; }

    /// <summary>The highest number of watchers so far.</summary>
    internal int WatchersPeak { get; set; }

    internal bool HasWork => Answers.HasWork || !Queue.IsEmpty;

    /// <summary>Whether no watcher has events to read, now or from history.</summary>
    internal bool IsIdle => Queue.IsEmpty && BehindCount == 0;

    /// <summary>Releases the events of the last borrowed response. Used by the reader only.</summary>
    internal void ReturnBorrowed() => _batch.Clear();

    /// <summary>Like <see cref="ReturnBorrowed"/>, but returns copies that stay valid.</summary>
    internal Event[] KeepBorrowed() => _batch.Detach();

    internal void Forget(Watcher watcher)
    {
        Watchers.Remove(watcher.Id);
        watcher.Buffer.Clear();
        if (watcher.IsBehind)
        {
            BehindCount--;
            AllBehind.Remove(watcher);
        }

        watcher.Turn.List?.Remove(watcher.Turn);
    }

    internal Memory<Event> Drain(Watcher watcher, int maxEvents, long lastRevision)
    {
        var maxRevision = Answers.Promised > 0 ? Answers.Promised : long.MaxValue;
        var events = _batch.Fill(watcher.Buffer, maxEvents, Math.Min(maxRevision, lastRevision));
        if (!_registry.Memory.KeepsSpares)
        {
            watcher.Buffer.Trim();
        }

        return events;
    }

    internal void DropAll()
    {
        foreach (var watcher in Watchers.Values)
        {
            watcher.Buffer.Clear();
            AllBehind.Remove(watcher);
            _registry.Memory.CountWatcher(watcher.Options, -1);
        }

        _registry.Memory.CountStream(-1);
        Watchers.Clear();
        Answers.Clear();
        Queue.Clear();
    }
}
