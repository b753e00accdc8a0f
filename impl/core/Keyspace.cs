using System.Runtime.CompilerServices;
using Vigil.Seams;

namespace Vigil.Core;

/// <summary>The keys, their history since the compacted revision, the leases, and the write in progress.</summary>
/// <remarks>
/// The index is in memory, and the values are in <see cref="Segments"/>. A write is a <see cref="Begin()"/>, any
/// number of calls of <see cref="Record"/>, and a <see cref="Commit"/>. Guarded by the store's lock.
/// </remarks>
internal sealed class Keyspace
{
    private readonly StoreScale _scale;
    private bool _isWriting;
    private long _keptBytes;
    private long _copiedBytes;

    /// <summary>The compacted revision for which <see cref="CountCompactedTombstones"/> has counted.</summary>
    private (long Revision, KeyTotals Keys) _compactedTombstones;

    /// <param name="scale">The sizes of its parts.</param>
    /// <param name="current">The current revision; <see cref="StoreLoader"/> adds the history up to it.</param>
    /// <param name="compacted">The compacted revision.</param>
    /// <param name="timeline">The epochs; null for none.</param>
    public Keyspace(StoreScale scale, long current = 1, long compacted = 0, Timeline? timeline = null)
    {
        (_scale, CurrentRevision, CompactRevision, Timeline) = (scale, current, compacted, timeline ?? Timeline.Empty);
        Keys = new KeyTree(scale);
        Log = new RevisionIndex(
            Math.Max(MvccStore.FirstWriteRevision, compacted), Timeline.Skips, scale, Keys.Table.Memory);
        Segments = new ValueSegments(scale);
        LastChanges = new WriteChanges(Keys.Table);
        Leases = new LeaseSet(Keys.Table, scale);
    }

    /// <summary>The versions by key.</summary>
    public KeyTree Keys { get; }

    /// <summary>The changed keys by revision.</summary>
    public RevisionIndex Log { get; }

    /// <summary>The values of all versions.</summary>
    public ValueSegments Segments { get; }

    /// <summary>Reads values under the store's lock, from segments in memory only.</summary>
    public ValueReader Values { get; } = new();

    /// <summary>The most bytes of previous values that one write has copied for its watchers.</summary>
    public long CopiedBytesPeak { get; private set; }

    public LeaseSet Leases { get; }

    /// <summary>The revision of the last write; 1 before the first.</summary>
    public long CurrentRevision { get; private set; }

    /// <summary>Revisions below this one can't be read; 0 before the first compaction.</summary>
    public long CompactRevision { get; set; }

    /// <summary>The epochs that have written the revisions. It can be read without the lock.</summary>
    public Timeline Timeline { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>The changes of the last write, until <see cref="ForgetChanges"/>.</summary>
    public WriteChanges LastChanges { get; }

    /// <summary>The keys that exist.</summary>
    public KeyTotals Live { get; private set; }

    /// <summary>The memory that the index holds.</summary>
    public long IndexMemoryBytes => Keys.Table.Memory.Bytes;

    /// <summary>Whether a write has begun, and was not committed.</summary>
    public bool IsWriting => _isWriting;

    /// <summary>The position of the next change that is recorded.</summary>
    public Revision NextChange => new(WriteRevision, _isWriting ? LastChanges.Length : 0);

    /// <summary>
    /// The size of all retained versions and of the leases, in bytes. At least the size of a snapshot.
    /// </summary>
    public long SizeBytes => _keptBytes + (Leases.Count * MvccStore.LeaseBytes);

    /// <summary>The revision that changes get when they are recorded.</summary>
    public long WriteRevision => CurrentRevision + 1;

    /// <summary>The current revision; in a write that has changed something, the one being written.</summary>
    public long LatestRevision => _isWriting && LastChanges.Length > 0 ? WriteRevision : CurrentRevision;

    public StoreError CheckRevision(long revision) =>
        CheckRevision(revision, CurrentRevision, CompactRevision, Timeline);

    public static StoreError CheckRevision(long revision, long current, long compacted, Timeline timeline)
    {
        if (revision > current)
        {
            return StoreError.FutureRevision;
        }

        return revision > 0 && (revision < compacted || timeline.IsSkipped(revision))
            ? StoreError.Compacted
            : StoreError.None;
    }

    /// <summary>Begins an epoch. If it skips revisions, its first revision becomes the current one.</summary>
    public void Begin(Epoch epoch)
    {
        Timeline = Timeline.With(epoch, CompactRevision);
        if (epoch.Skips)
        {
            Log.Skip(epoch);
            CurrentRevision = epoch.First;
        }
    }

    /// <summary>
    /// One of <see cref="LastChanges"/>, with its previous pair. That is left to the watcher's reader if it is in a
    /// file, or if the write would copy more than <paramref name="maxBytes"/>.
    /// </summary>
    public Event WithPrevious(Event change, long maxBytes)
    {
        if (Keys.Table[LastChanges.Keys[change.Revision.Sub].KeyId].Before(change.Revision) is not { } before)
        {
            return change;
        }

        if (!before.Version.Segment.IsInMemory || _copiedBytes + before.Version.Length > maxBytes)
        {
            return change.WithDeferredPrevious(before);
        }

        CopiedBytesPeak = Math.Max(CopiedBytesPeak, _copiedBytes += before.Version.Length);
        var previous = (before with { Key = change.Kv.Key }).With(Values.CopyValue(before));
        return new Event(change.Kv, previous, change.Revision.Sub);
    }

    public void Begin()
    {
        Invariant.Holds(!_isWriting, "A write began before the previous one was committed.");
        (_isWriting, _copiedBytes) = (true, 0);
        ForgetChanges();
    }

    public void Record(KeyIndex index, KeyValue kv)
    {
        var before = index.Live;
        var leased = before?.Version.Lease ?? 0;
        var entry = new IndexEntry(kv.Key, Segments.Append(kv, LastChanges.Length, index));
        Keys.Append(index, entry.Version);
        LastChanges.Add(index, kv);
        if (kv.IsTombstone)
        {
            Live -= KeyTotals.Of(kv.Key.Length, _scale);
        }
        else if (before is null)
        {
            CountLive(kv.Key);
        }

        Count(entry);
        Leases.Move(index, leased, kv.Lease);
    }

    /// <summary>Records the deletion of a key that exists.</summary>
    public void Delete(KeyIndex index) => Record(index, KeyValue.Tombstone(index.Key, WriteRevision));

    public void Commit()
    {
        _isWriting = false;
        if (LastChanges.Length > 0)
        {
            Log.Append(LastChanges.Keys);
            CurrentRevision++;
        }
    }

    public void ForgetChanges() => LastChanges.Clear();

    /// <summary>Adds a version to the size.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Count(in IndexEntry entry) => _keptBytes += entry.KeptBytes;

    /// <summary>Adds a key to <see cref="Live"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void CountLive(Bytes key) => Live += KeyTotals.Of(key.Length, _scale);

    /// <summary>Counts the deletes at the compacted revision. Only a later compaction frees their keys.</summary>
    /// <remarks>The first call after a compaction visits the changes of that revision.</remarks>
    public KeyTotals CountCompactedTombstones()
    {
        if (_compactedTombstones.Revision != CompactRevision && CompactRevision >= Log.First)
        {
            _compactedTombstones = (CompactRevision, default);
            foreach (var (keyId, sub) in Log[CompactRevision])
            {
                var index = Keys.Table[keyId];
                var isDelete = index[index.Find(new Revision(CompactRevision, sub))].IsTombstone;
                _compactedTombstones.Keys += isDelete ? KeyTotals.Of(index.Key.Length, _scale) : default;
            }
        }

        return _compactedTombstones.Keys;
    }

    /// <summary>Removes the versions of a key that a compaction has dropped, and the key if none is left.</summary>
    public void ScrubKey(KeyIndex index, long compacted)
    {
        if (!index.IsEmpty)
        {
            _keptBytes -= index.Compact(compacted, Segments);
            if (index.IsEmpty)
            {
                Keys.Remove(index.Key);
            }
        }
    }

    /// <summary>Collects the next retained changes, ordered by key and then by revision.</summary>
    /// <param name="from">The first key, and the number of its changes that were collected before.</param>
    /// <param name="compacted">The compacted revision at which the collection began. Its history must be held.</param>
    /// <param name="revision">The last revision to include.</param>
    /// <param name="entries">The list to append to.</param>
    /// <returns>The position to continue from; null at the end.</returns>
    public (Bytes Key, int Skipped)? Collect(
        (Bytes Key, int Skipped) from, long compacted, long revision, List<IndexEntry> entries)
    {
        var (cursor, skipped, left) = (Keys.Seek(from.Key), from.Skipped, _scale.CollectedAtOnce);
        for (; cursor.TryNext(out var index); skipped = 0)
        {
            var (first, end) = index.FindRetained(compacted, revision);
            var count = Math.Clamp(end - first - skipped, 0, left);
            for (var i = 0; i < count; i++)
            {
                entries.Add(new IndexEntry(index.Key, index[first + skipped + i]));
            }

            if (left == 0 || first + skipped + count < end)
            {
                return (index.Key, skipped + count);
            }

            left -= Math.Max(1, count);
        }

        return null;
    }
}
