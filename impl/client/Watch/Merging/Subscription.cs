using Vigil.Api;

namespace Vigil.Client.Merging;

/// <summary>
/// A consumer of a shared watch, with its filters and its buffered responses. Guarded by the hub's lock.
/// </summary>
internal sealed class Subscription(ClientWatchOptions wanted, long from, VigilClientOptions bounds)
{
    private readonly ResponseBuffer _buffer = new(bounds);
    private volatile TaskCompletionSource? _reader;

    /// <summary>
    /// Lower revisions were buffered, or were not requested. Progress may overtake events (etcd #15220).
    /// </summary>
    private long _first = from;

    /// <summary>The first revision that was not buffered; everything requested below it was.</summary>
    public long Next { get; private set; } = from;

    /// <summary>The header of the response that has last advanced <see cref="Next"/>; null if none has.</summary>
    public ResponseHeader? Header { get; private set; }

    /// <summary>The consumer's mark when it joined.</summary>
    public StoreMark Origin => wanted.Origin;

    /// <summary>See <see cref="ClientWatchOptions.Health"/>.</summary>
    public IWatchHealth? Health => wanted.Health;

    /// <summary>True when nothing more will be buffered.</summary>
    public bool IsOver { get; set; }

    /// <summary>True if it ended because the consumer was too slow.</summary>
    public bool IsFull { get; private set; }

    /// <summary>The consumer's progress requests that no buffered response answers.</summary>
    public List<ProgressRequest> Requests { get; } = [];

    /// <summary>
    /// Buffers the requested events of a response. If they don't fit, buffers nothing and ends the subscription.
    /// </summary>
    /// <returns>True if the reader must be woken.</returns>
    public bool Offer(WatchResponse response)
    {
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
        if (mine.Events.Count > 0 && !_buffer.TryAdd(mine))
        {
            // The buffer is not empty, so its reader is not waiting.
            IsOver = IsFull = true;
            return false;
        }

        Header = last >= _first ? response.Header : Header;
        _first = Math.Max(_first, last + 1);
        Next = _first;
        return mine.Events.Count > 0;
    }

    /// <summary>Takes the oldest buffered response; null if there is none.</summary>
    public WatchResponse? Take() => _buffer.Take();

    /// <summary>The completion that the reader must wait for; null if it need not wait.</summary>
    public TaskCompletionSource? Await() => !_buffer.IsEmpty || IsOver
        ? null
        : _reader = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Wakes the reader. Must be called outside the lock.</summary>
    public void Wake() => _reader?.TrySetResult();

    /// <remarks>An old etcd's response to the request of another consumer may be ahead of events.</remarks>
    private bool OfferProgress(WatchResponse response)
    {
        var isForOthers = response.WatchId == MultiplexedStream.AllWatches && Requests.Count == 0;
        if (isForOthers || response.Header.Revision + 1 < Next)
        {
            return false;
        }

        if (!response.MayOvertakeEvents)
        {
            (Next, Header) = (response.Header.Revision + 1, response.Header);
        }

        Requests.RemoveAll(request => request.IsAnsweredBy(response.Header.Revision));
        return _buffer.TryAdd(new WatchResponse
        {
            Header = response.Header,
            WatchId = response.WatchId,
            MayOvertakeEvents = response.MayOvertakeEvents,
        });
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
