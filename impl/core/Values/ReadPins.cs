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
            return new Pin(this, _held.AddLast(_taken++));
        }
    }

    private sealed class Pin(ReadPins pins, LinkedListNode<long> node) : IDisposable
    {
        public void Dispose()
        {
            lock (pins._gate)
            {
                pins._held.Remove(node);
            }
        }
    }
}
