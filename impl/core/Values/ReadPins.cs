namespace Vigil.Core;

/// <summary>
/// Tracks who may use files of segments outside the store's lock. A file that is no longer needed is deleted only when
/// all pins that were taken before are released. Thread-safe.
/// </summary>
internal sealed class ReadPins
{
    /// <summary>Guards the fields below; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();
    private readonly LinkedList<long> _held = [];
    private readonly LinkedList<HashSet<ValueSegment>> _kept = [];
    private long _taken;

    /// <summary>The number of the oldest pin that is held, and that of the next one to be taken.</summary>
    /// <remarks>They are equal if none is held.</remarks>
    public (long Oldest, long Next) Numbers
    {
        get
        {
            lock (_gate)
            {
                return (_held.First?.Value ?? _taken, _taken);
            }
        }
    }

    /// <summary>Takes a pin, before positions are taken from the index. Dispose it once.</summary>
    public IDisposable Take()
    {
        lock (_gate)
        {
            return new Pin<long>(this, _held.AddLast(_taken++));
        }
    }

    /// <summary>Keeps only the files of some versions, for a reader that takes long. Dispose the result once.</summary>
    /// <remarks>Call it while the pin with which they were found is held.</remarks>
    public IDisposable Keep(IEnumerable<IndexEntry> entries)
    {
        var segments = entries.Select(static entry => entry.Version.Segment).ToHashSet();
        lock (_gate)
        {
            return new Pin<HashSet<ValueSegment>>(this, _kept.AddLast(segments));
        }
    }

    /// <summary>The numbers of the files that <see cref="Keep"/> keeps. Read <see cref="Numbers"/> first.</summary>
    public HashSet<long> FindKeptFiles()
    {
        lock (_gate)
        {
            return [.. _kept.SelectMany(static segments => segments).Select(static segment => segment.Number)];
        }
    }

    private sealed class Pin<T>(ReadPins pins, LinkedListNode<T> node) : IDisposable
    {
        public void Dispose()
        {
            lock (pins._gate)
            {
                node.List?.Remove(node);
            }
        }
    }
}
