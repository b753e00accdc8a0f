using Vigil.Seams;

namespace Vigil.Core;

/// <summary>The array in which a stream lends the events of one response to its reader.</summary>
/// <remarks>Used by the reader only.</remarks>
internal sealed class EventBatch
{
    private const int FirstLength = 4;

    private Event[] _events = new Event[FirstLength];
    private int _count;

    /// <summary>Replaces the events of the last response with events from a watcher's buffer.</summary>
    public Memory<Event> Fill(EventBuffer buffer, int maxEvents, long lastRevision)
    {
        Clear();
        if (_events.Length > maxEvents)
        {
            // Only one large revision needed this much memory.
            _events = new Event[FirstLength];
        }

        _count = buffer.Drain(ref _events, maxEvents, lastRevision);
        Invariant.Holds(_count > 0, "The watcher's buffer returned no events.");
        return _events.AsMemory(0, _count);
    }

    /// <summary>Copies the events for a program. Each copy replaces its event, which halves the memory.</summary>
    public Event[] Detach()
    {
        var copies = new Event[_count];
        for (var place = 0; place < _count; place++)
        {
            copies[place] = _events[place] = _events[place].Detach();
        }

        Clear();
        return copies;
    }

    /// <summary>Releases the events.</summary>
    public void Clear()
    {
        Array.Clear(_events, 0, _count);
        _count = 0;
    }

    /// <summary>Releases the array that a burst needed. The batch must be clear.</summary>
    public void Trim()
    {
        if (_events.Length > FirstLength)
        {
            _events = new Event[FirstLength];
        }
    }
}
