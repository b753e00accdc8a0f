using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>The responses that wait for one consumer of a shared stream or watch. Not thread-safe.</summary>
internal sealed class ResponseBuffer(VigilClientOptions bounds)
{
    /// <summary>Each size is stored, because another consumer can modify shared events.</summary>
    private readonly Queue<(WatchResponse Response, int Bytes)> _waiting = new();

    /// <summary>The newest waiting response, if it is a progress response.</summary>
    private WatchResponse? _lastProgress;
    private int _events;
    private long _bytes;

    public bool IsEmpty => _waiting.Count == 0;

    /// <summary>Adds a response, unless its events don't fit. Any response fits into a buffer without events.</summary>
    public bool TryAdd(WatchResponse response)
    {
        if (response.IsProgressNotify && _lastProgress is { } unread
            && unread.Header.Revision <= response.Header.Revision)
        {
            // The newer revision answers the requests for both responses.
            (unread.Header, unread.WatchId) = (response.Header, Math.Min(unread.WatchId, response.WatchId));
            unread.MayOvertakeEvents |= response.MayOvertakeEvents;
            return true;
        }

        var events = response.Events.Count;
        var bytes = events > 0 ? response.CalculateSize() : 0;
        if (events > 0 && _events > 0
            && (_events + events > bounds.SharedEventsMax || _bytes + bytes > bounds.SharedBytesMax))
        {
            return false;
        }

        _waiting.Enqueue((response, bytes));
        _lastProgress = response.IsProgressNotify ? response : null;
        _events += events;
        _bytes += bytes;
        return true;
    }

    /// <summary>Takes the oldest response; null if there is none.</summary>
    public WatchResponse? Take()
    {
        if (!_waiting.TryDequeue(out var oldest))
        {
            return null;
        }

        _lastProgress = IsEmpty ? null : _lastProgress;
        _events -= oldest.Response.Events.Count;
        _bytes -= oldest.Bytes;
        Invariant.Holds(_events > 0 || _bytes == 0, "A buffer without events has a size.");
        return oldest.Response;
    }
}
