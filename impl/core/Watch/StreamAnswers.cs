using Vigil.Seams;

namespace Vigil.Core;

/// <summary>
/// A stream's responses other than events: creations, rejections, cancellations and progress. Each request gets one
/// response, in the order of the requests.
/// </summary>
/// <remarks>
/// <para>
/// Responses are read before events, so the creation of a watcher precedes its events, and clients can match
/// responses to pipelined requests. A progress response keeps its place too: first come the events up to its
/// revision, then the progress, then later responses. Only while a watcher is behind is it deferred, so that others
/// overtake it.
/// </para>
/// <para>Guarded by the store's lock. Source: the control channel of etcd <c>api/v3rpc/watch.go</c>.</para>
/// </remarks>
/// <param name="tally">Counts the memory of the queue.</param>
internal sealed class StreamAnswers(MemoryTally tally)
{
    /// <summary>The largest capacity that an empty queue keeps.</summary>
    private const int CapacityKept = 4;

    private readonly Queue<Answer> _queue = new();

    /// <summary>The number of progress requests in the queue, without the deferred ones.</summary>
    private int _requests;

    /// <summary>
    /// The number of progress requests in the queue that were deferred since, and are skipped there. They come before
    /// the others.
    /// </summary>
    private int _skipped;

    /// <summary>The number of queued responses of which each watcher can have only one of each kind.</summary>
    private int _ofWatchers;

    /// <summary>The number of progress requests that are deferred until no watcher is behind.</summary>
    private int _deferred;

    /// <summary>
    /// The revision of the next progress response; 0 if there is none. Until that response is sent, no event above
    /// this revision is read.
    /// </summary>
    public long Promised { get; private set; }

    /// <summary>Whether there is a response to read, or one that waits for events to be read.</summary>
    public bool HasWork => _queue.Count > _skipped || Promised > 0;

    /// <summary>The number of pending responses that is not limited by the number of watchers.</summary>
    public int Unread => _queue.Count - _skipped - _ofWatchers + _deferred;

    /// <summary>
    /// Whether no progress is pending, so that a new response with the current revision would be in order.
    /// </summary>
    public bool IsProgressFree => _requests == 0 && _deferred == 0 && Promised == 0;

    /// <summary>Adds a response.</summary>
    /// <param name="answer">The response.</param>
    /// <param name="start">For a creation, the start revision of the watcher.</param>
    public void Add(WatchResponse answer, long start = 0)
    {
        MakeRoom();
        _ofWatchers += IsOfWatcher(answer) ? 1 : 0;
        _queue.Enqueue(new Answer(answer, IsPromise: false, start));
    }

    /// <summary>
    /// Adds a progress request. It is answered when all events up to <paramref name="revision"/> have been read.
    /// </summary>
    public void AddProgress(long revision)
    {
        MakeRoom();
        _requests++;
        _queue.Enqueue(new Answer(ProgressAt(revision), IsPromise: true));
    }

    /// <summary>Takes the next response; returns false if there is none, or if it waits for events.</summary>
    /// <param name="behind">The number of watchers that are behind.</param>
    /// <param name="current">The store's revision.</param>
    /// <param name="response">The response.</param>
    public bool TryTake(int behind, long current, out WatchResponse response)
    {
        while (TryPeek(out var next))
        {
            response = next.Response;
            if (!next.IsPromise)
            {
                if (_deferred > 0 && !TryOvertakeDeferred(next.Start, behind, current))
                {
                    return false;
                }

                _queue.Dequeue();
                _ofWatchers -= IsOfWatcher(response) ? 1 : 0;
                return true;
            }

            if (Promised == 0 && behind == 0)
            {
                Promised = response.Revision;
            }

            if (Promised > 0)
            {
                return false;
            }

            DropRequest();
            _deferred++;
        }

        response = default;
        return false;
    }

    /// <summary>
    /// Takes the next progress response, once all events up to <see cref="Promised"/> have been read.
    /// </summary>
    /// <param name="response">The response.</param>
    public bool TryTakeProgress(out WatchResponse response)
    {
        response = ProgressAt(Promised);
        if (Promised == 0)
        {
            return false;
        }

        if (_deferred > 0)
        {
            _deferred--;
        }
        else
        {
            DropRequest();
        }

        Promised = _deferred > 0 ? Promised : 0;
        return true;
    }

    /// <summary>
    /// Defers all progress requests. Necessary when a watcher is created that must still read events up to their
    /// revision, or is canceled with unread events, since the response about that must come first. Their revision is
    /// determined again later, because the last of these requests may have a higher one.
    /// </summary>
    public void DeferProgress()
    {
        if (_requests == 0)
        {
            return;
        }

        _deferred += _requests;
        _skipped += _requests;
        _requests = 0;
        Promised = 0;
    }

    /// <summary>
    /// Sets the revision of deferred progress, and of progress requested since, once no watcher is behind.
    /// </summary>
    public void PromiseDeferred(long current)
    {
        if (_deferred > 0 && Promised == 0)
        {
            DeferProgress();
            Promised = current;
        }
    }

    /// <summary>Withdraws the revision if a watcher must still read events from <paramref name="next"/> on.</summary>
    public void Withdraw(long next)
    {
        if (Promised >= next)
        {
            Promised = 0;
        }
    }

    /// <summary>Removes all responses when the stream is closed.</summary>
    public void Clear()
    {
        _queue.Clear();
        _requests = _skipped = _ofWatchers = _deferred = 0;
        Promised = 0;
        SetCapacity(0);
    }

    /// <summary>Frees the capacity that a burst of requests needed, if the queue is empty.</summary>
    public void Trim()
    {
        if (_queue.Count == 0 && _queue.Capacity > CapacityKept)
        {
            SetCapacity(0);
        }
    }

    private void MakeRoom()
    {
        if (_queue.Count == _queue.Capacity)
        {
            SetCapacity(Math.Max(1, 2 * _queue.Count));
        }
    }

    private void SetCapacity(int capacity)
    {
        tally.Add(-MemoryTally.SizeOfArray<Answer>(_queue.Capacity));
        _queue.TrimExcess(capacity);
        tally.Add(MemoryTally.SizeOfArray<Answer>(_queue.Capacity));
    }

    private static WatchResponse ProgressAt(long revision) =>
        new(WatchResponseKind.Progress, WatchResponse.NoWatchId, revision);

    private static bool IsOfWatcher(WatchResponse response) =>
        response.Kind == WatchResponseKind.Created
        || response is { Kind: WatchResponseKind.Progress, WatchId: not WatchResponse.NoWatchId };

    /// <summary>Ensures that no deferred progress below the start of a watcher follows its creation.</summary>
    /// <returns>False if the creation must wait for the progress.</returns>
    private bool TryOvertakeDeferred(long start, int behind, long current)
    {
        if (start > current + 1)
        {
            // The watcher has no events yet, so its creation can wait unless that delays other responses.
            if (_queue.Count == 1)
            {
                return false;
            }

            // The earlier requests get no response, like any request beside a watcher of a future revision.
            _deferred = _skipped;
            Promised = _deferred > 0 ? Promised : 0;
        }
        else if (Promised > 0 && Promised < start - 1)
        {
            Promised = 0;
            if (behind == 0)
            {
                PromiseDeferred(current);
            }
        }

        return true;
    }

    private bool TryPeek(out Answer next)
    {
        while (_queue.TryPeek(out next) && next.IsPromise && _skipped > 0)
        {
            _queue.Dequeue();
            _skipped--;
        }

        return _queue.Count > 0;
    }

    private void DropRequest()
    {
        Invariant.Holds(
            _queue.TryDequeue(out var request) && request.IsPromise, "The next response is not progress.");
        _requests--;
    }

    /// <summary>A response. For a promise, it is the progress response to send unless it is deferred.</summary>
    private readonly record struct Answer(WatchResponse Response, bool IsPromise, long Start = 0);
}
