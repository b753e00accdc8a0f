using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client.Merging;

/// <summary>
/// A consumer of a shared watch, with its filters and its buffered responses. Guarded by the hub's lock.
/// </summary>
internal sealed class Subscription(ClientWatchOptions wanted, long from, VigilClientOptions bounds)
{
    /// <summary>Each size is stored, because another consumer can modify the shared events.</summary>
    private readonly Queue<(WatchResponse Response, int Bytes)> _waiting = new();

    /// <summary>The response that was buffered last, if it is a progress response.</summary>
    private WatchResponse? _lastProgress;
    private int _events;
    private long _bytes;
    private volatile TaskCompletionSource? _reader;

    /// <summary>
    /// Lower revisions were buffered, or were not requested. Progress may overtake events (etcd #15220).
    /// </summary>
    private long _first = from;

    /// <summary>The first revision that was not buffered; everything requested below it was.</summary>
    public long Next { get; private set; } = from;

    /// <summary>The highest revision that the store has reported, even in responses that were filtered out.</summary>
    public long StoreRevision { get; private set; }

    /// <summary>See <see cref="ClientWatchOptions.Health"/>.</summary>
    public IWatchHealth? Health => wanted.Health;

    /// <summary>True when nothing more will be buffered.</summary>
    public bool IsOver { get; set; }

    /// <summary>True if it ended because the consumer was too slow.</summary>
    public bool IsFull { get; private set; }

    /// <summary>Set by a progress request.</summary>
    public bool WantsProgress { get; set; } = wanted.ProgressNotify;

    /// <summary>
    /// Buffers the requested events of a response. If they don't fit, buffers nothing and ends the subscription.
    /// </summary>
    /// <returns>True if the reader must be woken.</returns>
    public bool Offer(WatchResponse response)
    {
        StoreRevision = Math.Max(StoreRevision, response.Header.Revision);
        if (response.Created)
        {
            return false;
        }

        if (response.IsProgressNotify)
        {
            return OfferProgress(response);
        }

        var mine = Filter(response);
        var last = response.Events[^1].Kv.ModRevision;
        var bytes = mine.CalculateSize();
        if (mine.Events.Count > 0 && _waiting.Count > 0
            && (_events + mine.Events.Count > bounds.SharedEventsMax || _bytes + bytes > bounds.SharedBytesMax))
        {
            // The buffer is not empty, so its reader is not waiting.
            IsOver = IsFull = true;
            return false;
        }

        _first = Math.Max(_first, last + 1);
        Next = _first;
        if (mine.Events.Count == 0)
        {
            return false;
        }

        _waiting.Enqueue((mine, bytes));
        _lastProgress = null;
        _events += mine.Events.Count;
        _bytes += bytes;
        return true;
    }

    /// <summary>Takes the oldest buffered response; null if there is none.</summary>
    public WatchResponse? Take()
    {
        if (!_waiting.TryDequeue(out var oldest))
        {
            return null;
        }

        _events -= oldest.Response.Events.Count;
        _bytes -= oldest.Bytes;
        Invariant.Holds(_events > 0 || _bytes == 0, "A buffer without events has a size.");
        return oldest.Response;
    }

    /// <summary>The completion that the reader must wait for; null if it need not wait.</summary>
    public TaskCompletionSource? Await() => _waiting.Count > 0 || IsOver
        ? null
        : _reader = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Wakes the reader. Must be called outside the lock.</summary>
    public void Wake() => _reader?.TrySetResult();

    private bool OfferProgress(WatchResponse response)
    {
        if (!WantsProgress || response.Header.Revision + 1 < Next)
        {
            return false;
        }

        Next = response.Header.Revision + 1;
        WantsProgress = wanted.ProgressNotify;
        if (_waiting.Count >= bounds.SharedEventsMax && _lastProgress is { } unread)
        {
            // The consumer may have requested this response, so it must not be dropped.
            unread.Header = response.Header;
            return false;
        }

        _lastProgress = new WatchResponse { Header = response.Header, WatchId = response.WatchId };
        _waiting.Enqueue((_lastProgress, 0));
        return true;
    }

    private WatchResponse Filter(WatchResponse response)
    {
        var mine = new WatchResponse { Header = response.Header, WatchId = response.WatchId };
        foreach (var change in response.Events)
        {
            if (IsWanted(change))
            {
                // Consumers with the same needs share the event objects.
                mine.Events.Add(wanted.PrevKv || change.PrevKv is null
                    ? change
                    : new Event { Type = change.Type, Kv = change.Kv });
            }
        }

        return mine;
    }

    private bool IsWanted(Event change)
    {
        if (change.Kv.ModRevision < _first)
        {
            return false;
        }

        var isFiltered = change.Type == Event.Types.EventType.Put ? wanted.NoPut : wanted.NoDelete;
        return !isFiltered && wanted.Range.Contains(change.Kv.Key);
    }
}
