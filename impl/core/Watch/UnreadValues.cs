namespace Vigil.Core;

/// <summary>
/// The values of the events that a stream's reader has found under the store's lock, and reads after it. Used by that
/// reader only.
/// </summary>
internal sealed class UnreadValues(ReadPins pins)
{
    /// <summary>A linked list: an array for a full buffer would be a large object.</summary>
    private (Node First, Node Last)? _list;
    private IDisposable? _pin;

    /// <summary>Returns a pair whose value may be left to <see cref="Read"/>. Call it under the lock.</summary>
    public KeyValue Add(in IndexEntry entry)
    {
        var value = entry.Version.Segment.Slice(entry.Version);
        var kv = entry.With(value ?? default);
        if (value is null)
        {
            _pin ??= pins.Take();
            var node = new Node(kv, entry.Version);
            _list?.Last.Next = node;
            _list = (_list?.First ?? node, node);
        }

        return kv;
    }

    /// <summary>Gives the pairs their values. Call it outside the store's lock.</summary>
    public void Read()
    {
        if (_list is not var (first, _))
        {
            return;
        }

        var reader = new ValueReader();
        for (var node = first; node is not null; node = node.Next)
        {
            node.Kv.Value = reader.ReadValue(new IndexEntry(node.Kv.Key, node.Version));
        }
    }

    /// <summary>Forgets the pairs, whether they were read or not.</summary>
    public void Clear()
    {
        _pin?.Dispose();
        (_list, _pin) = (null, null);
    }

    private sealed class Node(KeyValue kv, KeyVersion version)
    {
        public KeyValue Kv => kv;

        public KeyVersion Version => version;

        public Node? Next { get; set; }
    }
}
