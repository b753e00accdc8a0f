using Vigil.Seams;

namespace Vigil.Core;

/// <summary>
/// Limits the total memory of all watchers' event buffers, and selects the buffers to evict when it is exceeded.
/// </summary>
/// <remarks>
/// <para>
/// Non-empty buffers are in a queue, ordered by how long they have not been read. To make room, buffers are evicted
/// from the front: their watchers become unsynced from the first unread event, and read the events again from
/// history, so nothing is lost.
/// </para>
/// <para>
/// There is one exception to the limit: a single watcher may buffer a single revision of any size, because revisions
/// can't be split. Guarded by the store's lock.
/// </para>
/// </remarks>
internal sealed class WatchMemoryLimit(long maxBytes)
{
    private EventBuffer? _leastRecentlyRead;
    private EventBuffer? _mostRecentlyRead;

    /// <summary>The memory of all buffered events, in bytes.</summary>
    public long UsedBytes { get; private set; }

    /// <summary>The number of buffered events.</summary>
    public int Events { get; private set; }

    /// <summary>
    /// The highest value of <see cref="UsedBytes"/>, not counting the exception for a single revision.
    /// </summary>
    public long PeakBytes { get; private set; }

    /// <summary>How often a buffer was evicted.</summary>
    public long EvictedTotal { get; private set; }

    /// <summary>Watchers whose buffers were evicted, and that must still be removed from the synced group.</summary>
    public List<Watcher> Evicted { get; } = [];

    /// <summary>Makes room for an event by evicting buffers that have not been read for longer.</summary>
    /// <param name="buffer">The buffer that needs room; it is not evicted itself.</param>
    /// <param name="added">The event.</param>
    /// <param name="mayExceedLimit">
    /// True if the buffer would contain only the event's revision, which has no limit.
    /// </param>
    /// <returns>False if there is no room.</returns>
    public bool TryMakeRoom(EventBuffer buffer, Event added, bool mayExceedLimit)
    {
        while (UsedBytes + CostOf(added) > maxBytes && _leastRecentlyRead is { } oldest)
        {
            if (oldest == buffer)
            {
                // All other buffers were read more recently, and are only evicted for an event that must be
                // buffered.
                if (!mayExceedLimit || buffer.Later is null)
                {
                    break;
                }

                oldest = buffer.Later;
            }

            Evict(oldest);
        }

        return UsedBytes + CostOf(added) <= maxBytes || mayExceedLimit;
    }

    /// <summary>Counts a buffer that holds an event now, and returns the memory that this takes.</summary>
    public static int Hold(Event added)
    {
        var bytes = CostOf(added);
        added.Buffers++;
        return bytes;
    }

    /// <summary>Counts a buffer that no longer holds an event, and returns the memory that this frees.</summary>
    public static int Drop(Event removed)
    {
        removed.Buffers--;
        return CostOf(removed);
    }

    /// <summary>Updates the totals and the queue after a buffer has changed.</summary>
    public void Account(EventBuffer buffer, int events, long bytes)
    {
        Events += events;
        UsedBytes += bytes;
        if (buffer.IsEmpty)
        {
            Leave(buffer);
        }
        else if (!buffer.IsQueued)
        {
            Join(buffer);
        }

        var isOneRevision = _leastRecentlyRead is { Later: null, HoldsOneRevision: true };
        if (!isOneRevision)
        {
            PeakBytes = Math.Max(PeakBytes, UsedBytes);
        }
    }

    /// <summary>Moves a buffer to the end of the queue after it was read.</summary>
    public void WasRead(EventBuffer buffer)
    {
        if (buffer.IsQueued && _mostRecentlyRead != buffer)
        {
            Leave(buffer);
            Join(buffer);
        }
    }

    /// <summary>Lists the buffers that have events, without visiting idle watchers.</summary>
    public IEnumerable<EventBuffer> ListBuffers()
    {
        for (var buffer = _leastRecentlyRead; buffer is not null; buffer = buffer.Later)
        {
            yield return buffer;
        }
    }

    /// <summary>Empties a buffer. Its watcher reads the events again from history.</summary>
    public void Evict(EventBuffer buffer)
    {
        Invariant.Holds(buffer.Owner is not null, "The buffer to evict has no watcher.");
        EvictedTotal++;
        Evicted.Add(buffer.Owner);
        buffer.Owner.Evict();
    }

    /// <summary>Buffers share the keys and values of an event, so only the first one pays for them.</summary>
    private static int CostOf(Event added) => added.Buffers == 0 ? added.SizeBytes : Event.OverheadBytes;

    private void Join(EventBuffer buffer)
    {
        buffer.IsQueued = true;
        buffer.Earlier = _mostRecentlyRead;
        if (_mostRecentlyRead is null)
        {
            _leastRecentlyRead = buffer;
        }
        else
        {
            _mostRecentlyRead.Later = buffer;
        }

        _mostRecentlyRead = buffer;
    }

    private void Leave(EventBuffer buffer)
    {
        if (!buffer.IsQueued)
        {
            return;
        }

        if (buffer.Earlier is null)
        {
            _leastRecentlyRead = buffer.Later;
        }
        else
        {
            buffer.Earlier.Later = buffer.Later;
        }

        if (buffer.Later is null)
        {
            _mostRecentlyRead = buffer.Earlier;
        }
        else
        {
            buffer.Later.Earlier = buffer.Earlier;
        }

        buffer.IsQueued = false;
        buffer.Earlier = buffer.Later = null;
    }
}
