using Vigil.Seams;

namespace Vigil.Core;

/// <summary>The events that wait for a watcher's reader: a ring buffer, limited by number and memory.</summary>
/// <remarks>
/// Contains only whole revisions. A revision that doesn't fit is rejected, unless the buffer is empty, because it
/// would never fit. Allocates no memory until the first event. Guarded by the store's lock.
/// </remarks>
internal sealed class EventBuffer(int maxEvents, int maxBytes, WatchMemoryLimit? limit = null)
{
    private const int FirstLength = 4;

    /// <summary>The maximum capacity that is kept when the buffer becomes empty.</summary>
    private const int LengthKept = 64;

    private Event[] _ring = [];
    private int _head;

    public int Count { get; private set; }

    /// <summary>The memory of the buffered events in bytes.</summary>
    public long SizeBytes { get; private set; }

    public bool IsEmpty => Count == 0;

    /// <summary>The buffered events, oldest first.</summary>
    public IEnumerable<Event> Events => Enumerable.Range(0, Count).Select(At);

    /// <summary>The watcher that owns the buffer.</summary>
    public Watcher? Owner { get; set; }

    /// <summary>True while it is in the queue of non-empty buffers; see <see cref="WatchMemoryLimit"/>.</summary>
    public bool IsQueued { get; set; }

    /// <summary>The neighboring buffer in that queue.</summary>
    public EventBuffer? Earlier { get; set; }

    /// <inheritdoc cref="Earlier"/>
    public EventBuffer? Later { get; set; }

    public bool HoldsOneRevision => Count > 0 && FirstRevision == LastRevision;

    /// <summary>The revision of the oldest event.</summary>
    public long FirstRevision => At(0).Revision.Main;

    /// <summary>The revision of the newest event.</summary>
    public long LastRevision => At(Count - 1).Revision.Main;

    /// <summary>
    /// Adds an event. If it exceeds a limit, returns false and removes the other events of its revision.
    /// </summary>
    public bool TryAdd(Event added)
    {
        var revision = added.Revision.Main;
        var isFirst = Count == 0 || FirstRevision == revision;
        var isFull = !isFirst && (Count >= maxEvents || SizeBytes + added.SizeBytes > maxBytes);
        if (isFull || limit?.TryMakeRoom(this, added, mayExceedLimit: isFirst) == false)
        {
            RemoveRevision(revision);
            return false;
        }

        if (Count == _ring.Length)
        {
            Grow();
        }

        _ring[(_head + Count) & (_ring.Length - 1)] = added;
        Count++;
        SizeBytes += added.SizeBytes;
        var heldBytes = WatchMemoryLimit.Hold(added);
        limit?.Account(this, 1, heldBytes);
        return true;
    }

    /// <summary>Measures the oldest revisions, until their events take at least <paramref name="bytes"/>.</summary>
    public (long LastRevision, long Bytes) MeasureBatch(long bytes)
    {
        if (SizeBytes <= bytes)
        {
            return (LastRevision, SizeBytes);
        }

        var (revision, total) = (FirstRevision, 0L);
        for (var place = 0; place < Count && (total < bytes || At(place).Revision.Main == revision); place++)
        {
            revision = At(place).Revision.Main;
            total += At(place).SizeBytes;
        }

        return (revision, total);
    }

    /// <summary>Moves the oldest events to <paramref name="target"/>, in whole revisions.</summary>
    /// <param name="target">Overwritten; enlarged if a single revision needs more room.</param>
    /// <param name="maxTake">The maximum number of events, unless the first revision alone has more.</param>
    /// <param name="maxRevision">The last revision to move, inclusive.</param>
    public int Drain(ref Event[] target, int maxTake, long maxRevision)
    {
        var (taken, freedBytes) = (0, 0L);
        while (Count > 0)
        {
            var next = At(0);
            var revision = next.Revision.Main;
            var isSameRevision = taken > 0 && target[taken - 1].Revision.Main == revision;
            if (revision > maxRevision || (taken >= maxTake && !isSameRevision))
            {
                break;
            }

            // Never split a revision: check that all of it fits before taking its first event.
            if (!isSameRevision && taken > 0 && taken + LengthOfFirstRevision() > maxTake)
            {
                break;
            }

            if (taken == target.Length)
            {
                Array.Resize(ref target, target.Length * 2);
            }

            target[taken++] = next;
            _ring[_head] = Nothing;
            _head = (_head + 1) & (_ring.Length - 1);
            Count--;
            SizeBytes -= next.SizeBytes;
            freedBytes += WatchMemoryLimit.Drop(next);
        }

        if (Count == 0)
        {
            Invariant.Holds(SizeBytes == 0, "An empty buffer still counts bytes.");
            _head = 0;

            // Don't keep the memory that one large revision needed.
            _ring = _ring.Length > LengthKept ? [] : _ring;
        }

        limit?.Account(this, -taken, -freedBytes);
        limit?.WasRead(this);
        return taken;
    }

    /// <summary>Frees the capacity that a burst needed, if the buffer is empty.</summary>
    public void Trim()
    {
        if (Count == 0 && _ring.Length > FirstLength)
        {
            _ring = [];
        }
    }

    /// <summary>Removes all events and frees the memory.</summary>
    public void Clear()
    {
        var (events, freedBytes) = (Count, 0L);
        for (var place = 0; place < Count; place++)
        {
            freedBytes += WatchMemoryLimit.Drop(At(place));
        }

        _ring = [];
        _head = 0;
        Count = 0;
        SizeBytes = 0;
        limit?.Account(this, -events, -freedBytes);
    }

    private static Event Nothing { get; } = new(KeyValue.Tombstone(default, 0), null, 0);

    private Event At(int place) => _ring[(_head + place) & (_ring.Length - 1)];

    private int LengthOfFirstRevision()
    {
        var revision = FirstRevision;
        var length = 1;
        while (length < Count && At(length).Revision.Main == revision)
        {
            length++;
        }

        return length;
    }

    private void RemoveRevision(long revision)
    {
        var (events, freedBytes) = (Count, 0L);
        while (Count > 0 && At(Count - 1).Revision.Main == revision)
        {
            var place = (_head + Count - 1) & (_ring.Length - 1);
            SizeBytes -= _ring[place].SizeBytes;
            freedBytes += WatchMemoryLimit.Drop(_ring[place]);
            _ring[place] = Nothing;
            Count--;
        }

        limit?.Account(this, Count - events, -freedBytes);
    }

    private void Grow()
    {
        var larger = new Event[Math.Max(FirstLength, _ring.Length * 2)];
        for (var i = 0; i < Count; i++)
        {
            larger[i] = At(i);
        }

        _ring = larger;
        _head = 0;
    }
}
