using System.Runtime.InteropServices;
using Vigil.Seams;

namespace Vigil.Core;

/// <summary>The retained versions of a key, oldest first.</summary>
/// <remarks>
/// <para>
/// A <em>generation</em> begins with the put that creates the key and ends with its tombstone. A put at 2, a put at 3,
/// a delete at 5 and a put at 7 make two generations, {2, 3, 5†} and {7}. They are stored in one array, separated by
/// the tombstone:
/// </para>
/// <code>
///   versions          2  3  5†  7
///   compact(2)        2  3  5†  7     a reader at 2 sees 2
///   compact(4)           3  5†  7     a reader at 4 sees 3
///   compact(5)              5†  7     a watcher from 5 must still receive the delete
///   compact(6)                  7     5 can no longer be requested
/// </code>
/// <para>Guarded by the store's lock. Source: etcd <c>server/storage/mvcc/key_index.go</c>.</para>
/// </remarks>
internal sealed class KeyIndex(Bytes key)
{
    /// <summary>Most keys have one version, which needs no array.</summary>
    private KeyVersion _only;
    private KeyVersion[]? _several;
    private int _count;

    public Bytes Key { get; } = key;

    /// <summary>True if no version is retained, so that the key can be removed from the index.</summary>
    public bool IsEmpty => _count == 0;

    /// <summary>All retained versions, oldest first.</summary>
    public ReadOnlySpan<KeyVersion> Versions => Room[.._count];

    /// <summary>Whether the key exists, and not only in history.</summary>
    public bool IsLive => _count > 0 && !Room[_count - 1].IsTombstone;

    /// <summary>The revision of the last change; 0 if no version is retained.</summary>
    public long LastRevision => _count == 0 ? 0 : Room[_count - 1].ModRevision;

    /// <summary>The current version; null if the key does not exist.</summary>
    public IndexEntry? Live => LiveBefore(_count);

    private Span<KeyVersion> Room => _several ?? MemoryMarshal.CreateSpan(ref _only, 1);

    /// <summary>The version before a change to any key; null if this key did not exist then.</summary>
    public IndexEntry? Before(Revision change)
    {
        var place = FirstAfter(change.Main - 1);
        while (place < _count && Room[place].Revision < change)
        {
            place++;
        }

        return LiveBefore(place);
    }

    /// <summary>The version before the one at <paramref name="place"/>; null if the key did not exist.</summary>
    public IndexEntry? LiveBefore(int place) =>
        place == 0 || Room[place - 1].IsTombstone ? null : new IndexEntry(Key, Room[place - 1]);

    /// <summary>The place of a version in <see cref="Versions"/>; -1 if it is not retained.</summary>
    public int Find(Revision revision)
    {
        var place = FirstAfter(revision.Main) - 1;
        while (place >= 0 && Room[place].Revision > revision)
        {
            place--;
        }

        return place >= 0 && Room[place].Revision == revision ? place : -1;
    }

    public void Append(in KeyVersion version)
    {
        Invariant.Holds(
            _count == 0 || Room[_count - 1].Revision < version.Revision, "A version was appended out of order.");
        if (_count == Room.Length)
        {
            Resize(from: 0, _count * 2);
        }

        Room[_count++] = version;
    }

    /// <summary>Replaces a version with its copy in another segment.</summary>
    public void Replace(int place, in KeyVersion moved) => Room[place] = moved;

    /// <summary>
    /// Removes the versions that no reader at <paramref name="revision"/> or later, and no watcher from it, can see.
    /// </summary>
    /// <param name="revision">The compacted revision.</param>
    /// <param name="segments">Is told which versions are removed.</param>
    /// <returns>The <see cref="IndexEntry.KeptBytes"/> of the removed versions, and those of their values.</returns>
    public (long Kept, long Values) Compact(long revision, ValueSegments segments)
    {
        var keepFrom = KeepFrom(revision);
        var dropped = (Kept: 0L, Values: 0L);
        for (var i = 0; i < keepFrom; i++)
        {
            var entry = new IndexEntry(Key, Room[i]);
            dropped = (dropped.Kept + entry.KeptBytes, dropped.Values + entry.Version.Length);
            segments.Free(entry);
        }

        if (keepFrom > 0)
        {
            Resize(keepFrom, _count - keepFrom);
        }

        return dropped;
    }

    /// <summary>
    /// Adds to <paramref name="entries"/> the versions that remain after a compaction at
    /// <paramref name="compactRevision"/>, even if the others have not been removed yet.
    /// </summary>
    /// <param name="entries">The list to append to.</param>
    /// <param name="compactRevision">0 if nothing was compacted.</param>
    /// <param name="last">The last revision to include.</param>
    public void CopyTo(List<IndexEntry> entries, long compactRevision, long last = long.MaxValue)
    {
        foreach (var version in Versions[KeepFrom(compactRevision)..])
        {
            if (version.ModRevision <= last)
            {
                entries.Add(new IndexEntry(Key, version));
            }
        }
    }

    /// <summary>The index of the first version above <paramref name="revision"/>.</summary>
    public int FirstAfter(long revision)
    {
        // Fast path: most readers request the current revision.
        var versions = Versions;
        if (_count == 0 || versions[^1].ModRevision <= revision)
        {
            return _count;
        }

        int low = 0, high = _count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (versions[middle].ModRevision <= revision)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    private int KeepFrom(long revision)
    {
        var last = FirstAfter(revision) - 1;
        if (last < 0)
        {
            return 0;
        }

        var newest = Room[last];
        if (newest.IsTombstone && newest.ModRevision < revision)
        {
            return last + 1;
        }

        // Nested transactions can put and delete a key at one revision; a watcher from it must receive both.
        while (last > 0 && Room[last - 1].ModRevision == revision)
        {
            last--;
        }

        return last;
    }

    /// <summary>Keeps the versions from a place on, with room for <paramref name="capacity"/>.</summary>
    private void Resize(int from, int capacity)
    {
        var kept = Versions[from..];
        var several = capacity > 1 ? new KeyVersion[capacity] : null;
        if (several is not null)
        {
            kept.CopyTo(several);
        }

        (_only, _several, _count) = (several is null && !kept.IsEmpty ? kept[0] : default, several, kept.Length);
    }
}
