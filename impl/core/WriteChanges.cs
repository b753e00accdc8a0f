using System.Runtime.InteropServices;
using Vigil.Seams;
using KeyChange = Vigil.Core.RevisionIndex.KeyChange;

namespace Vigil.Core;

/// <summary>The changes of one write, without previous pairs. Guarded by the store's lock.</summary>
/// <remarks>
/// A request bounds the number of its puts, but not of its deletes. The event of a delete is therefore created only
/// when it is read.
/// </remarks>
internal sealed class WriteChanges(KeyTable table)
{
    /// <summary>The number of changes for which the lists keep their memory between writes.</summary>
    private const int KeptCapacity = 1024;

    private readonly List<KeyChange> _keys = [];
    private readonly List<Event> _puts = [];
    private long _revision;

    public int Length => _keys.Count;

    /// <summary>The changed keys, in the order of their sub-revisions.</summary>
    public ReadOnlySpan<KeyChange> Keys => CollectionsMarshal.AsSpan(_keys);

    /// <summary>Makes room for further changes, so that a large delete needs no spare capacity.</summary>
    public void Expect(int count) => LargeAllocation.Reserve(_keys, count);

    public void Add(KeyIndex index, KeyValue kv)
    {
        _revision = kv.ModRevision;
        if (!kv.IsTombstone)
        {
            _puts.Add(new Event(kv, prevKv: null, _keys.Count));
        }

        _keys.Add(new KeyChange(index.Id, _keys.Count));
    }

    public void Clear()
    {
        (_revision, var isLarge) = (0, _keys.Capacity > KeptCapacity);
        _keys.Clear();
        _puts.Clear();
        if (isLarge)
        {
            _keys.TrimExcess();
            _puts.TrimExcess();
        }
    }

    public Enumerator GetEnumerator() => new(this, table);

    /// <summary>Enumerates the events, in the order of their sub-revisions.</summary>
    internal struct Enumerator(WriteChanges changes, KeyTable table)
    {
        private int _sub;
        private int _put;
        private Event? _current;

        public readonly Event Current => _current ?? throw new InvalidOperationException("Call MoveNext first.");

        public bool MoveNext()
        {
            if (_sub == changes.Length)
            {
                return false;
            }

            _current = _put < changes._puts.Count && changes._puts[_put].Revision.Sub == _sub
                ? changes._puts[_put++]
                : CreateDelete();
            _sub++;
            return true;
        }

        private readonly Event CreateDelete()
        {
            var key = Bytes.Copy(table.KeyOf(changes._keys[_sub].KeyId).Span);
            return new Event(KeyValue.Tombstone(key, changes._revision), prevKv: null, _sub);
        }
    }
}
