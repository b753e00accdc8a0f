using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Vigil.Seams;
using Change = Vigil.Core.RevisionIndex.Change;

namespace Vigil.Core;

/// <summary>The keys, their history since the compacted revision, the leases, and the write in progress.</summary>
/// <remarks>
/// The index is in memory, and the values are in <see cref="Segments"/>. A write is a <see cref="Begin"/>, any number
/// of calls of <see cref="Record"/>, and a <see cref="Commit"/>. Guarded by the store's lock.
/// </remarks>
/// <param name="scale">The sizes of its parts.</param>
/// <param name="current">The current revision; <see cref="StoreLoader"/> adds the history up to it.</param>
/// <param name="compacted">The compacted revision.</param>
internal sealed class Keyspace(StoreScale scale, long current = 1, long compacted = 0)
{
    private readonly List<Event> _changes = [];

    /// <summary>The keys of <see cref="_changes"/>.</summary>
    private readonly List<Change> _changed = [];
    private bool _isWriting;
    private long _keptBytes;
    private long _valueBytes;
    private long _copiedBytes;

    /// <summary>The versions by key.</summary>
    public KeyTree Keys { get; } = new(scale);

    /// <summary>The changed keys by revision.</summary>
    public RevisionIndex Log { get; } = new(Math.Max(MvccStore.FirstWriteRevision, compacted), scale);

    /// <summary>The values of all versions.</summary>
    public ValueSegments Segments { get; } = new(scale);

    /// <summary>Reads values under the store's lock, from segments in memory only.</summary>
    public ValueReader Values { get; } = new();

    /// <summary>The most bytes of previous values that one write has copied for its watchers.</summary>
    public long CopiedBytesPeak { get; private set; }

    public LeaseSet Leases { get; } = new();

    /// <summary>The revision of the last write; 1 before the first.</summary>
    public long CurrentRevision { get; private set; } = current;

    /// <summary>Revisions below this one can't be read; 0 before the first compaction.</summary>
    public long CompactRevision { get; set; } = compacted;

    /// <summary>The changes of the last write, without previous pairs. Valid until the next write.</summary>
    public ReadOnlySpan<Event> LastChanges => CollectionsMarshal.AsSpan(_changes);

    /// <summary>Whether a write has begun, and was not committed.</summary>
    public bool IsWriting => _isWriting;

    /// <summary>The position of the next change that is recorded.</summary>
    public Revision NextChange => new(WriteRevision, _isWriting ? _changes.Count : 0);

    /// <summary>
    /// The size of all retained versions and of the leases, in bytes. At least the size of a snapshot.
    /// </summary>
    public long SizeBytes => _keptBytes + (Leases.Count * MvccStore.LeaseBytes);

    /// <summary>The part of <see cref="SizeBytes"/> that is always in memory: all but the values.</summary>
    public long IndexBytes => SizeBytes - _valueBytes;

    /// <summary>The revision that changes get when they are recorded.</summary>
    public long WriteRevision => CurrentRevision + 1;

    /// <summary>The current revision; in a write that has changed something, the one being written.</summary>
    public long LatestRevision => _isWriting && _changes.Count > 0 ? WriteRevision : CurrentRevision;

    public StoreError CheckRevision(long revision) => CheckRevision(revision, CurrentRevision, CompactRevision);

    public static StoreError CheckRevision(long revision, long current, long compacted)
    {
        if (revision > current)
        {
            return StoreError.FutureRevision;
        }

        return revision > 0 && revision < compacted ? StoreError.Compacted : StoreError.None;
    }

    /// <summary>
    /// One of <see cref="LastChanges"/>, with its previous pair. That is left to the watcher's reader if it is in a
    /// file, or if the write would copy more than <paramref name="maxBytes"/>.
    /// </summary>
    public Event WithPrevious(Event change, long maxBytes)
    {
        if (Keys.Table[_changed[change.Revision.Sub].KeyId].Before(change.Revision) is not { } before)
        {
            return change;
        }

        if (!before.Version.Segment.IsInMemory || _copiedBytes + before.Version.Length > maxBytes)
        {
            return change.WithDeferredPrevious(before);
        }

        CopiedBytesPeak = Math.Max(CopiedBytesPeak, _copiedBytes += before.Version.Length);
        return new Event(change.Kv, before.With(Values.CopyValue(before)), change.Revision.Sub);
    }

    public void Begin()
    {
        Invariant.Holds(!_isWriting, "A write began before the previous one was committed.");
        (_isWriting, _copiedBytes) = (true, 0);
        ForgetChanges();
    }

    public void Record(KeyIndex index, KeyValue kv)
    {
        var (leased, sub) = (index.Live?.Version.Lease ?? 0, _changes.Count);
        var entry = new IndexEntry(kv.Key, Segments.Append(kv, sub));
        Keys.Append(index, entry.Version);
        _changes.Add(new Event(kv, prevKv: null, sub));
        _changed.Add(new Change(index.Id, sub));
        Count(entry);
        Leases.Move(kv.Key, leased, kv.Lease);
    }

    public void Commit()
    {
        _isWriting = false;
        if (_changes.Count > 0)
        {
            Log.Append(CollectionsMarshal.AsSpan(_changed));
            CurrentRevision++;
        }
    }

    public void ForgetChanges()
    {
        _changes.Clear();
        _changed.Clear();
    }

    /// <summary>Adds a version to the size.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Count(in IndexEntry entry) =>
        (_keptBytes, _valueBytes) = (_keptBytes + entry.KeptBytes, _valueBytes + entry.Version.Length);

    /// <summary>Removes the versions of a key that no readable revision needs, and the key if none is left.</summary>
    public void ScrubKey(KeyIndex index)
    {
        if (!index.IsEmpty)
        {
            var freed = index.Compact(CompactRevision, Segments);
            (_keptBytes, _valueBytes) = (_keptBytes - freed.Kept, _valueBytes - freed.Values);
            if (index.IsEmpty)
            {
                Keys.Remove(index.Key);
            }
        }
    }

    /// <summary>Collects the retained changes of up to <paramref name="maxKeys"/> keys.</summary>
    /// <param name="from">The first key, inclusive.</param>
    /// <param name="revision">The last revision to include.</param>
    /// <param name="maxKeys">At least 1.</param>
    /// <param name="entries">The list to append to.</param>
    /// <returns>The key to continue from; null at the end.</returns>
    public Bytes? Collect(Bytes from, long revision, int maxKeys, List<IndexEntry> entries)
    {
        var cursor = Keys.Seek(from);
        while (cursor.TryNext(out var index))
        {
            if (maxKeys-- == 0)
            {
                return index.Key;
            }

            index.CopyTo(entries, CompactRevision, revision);
        }

        return null;
    }
}
