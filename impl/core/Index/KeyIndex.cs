using System.Runtime.CompilerServices;
using Vigil.Seams;

namespace Vigil.Core;

/// <summary>A key of a <see cref="KeyTable"/> and its retained versions, oldest first.</summary>
/// <remarks>
/// <para>
/// A <em>generation</em> begins with the put that creates the key and ends with its tombstone. A put at 2, a put at 3,
/// a delete at 5 and a put at 7 make two generations, {2, 3, 5†} and {7}. They are stored in one list, separated by
/// the tombstone:
/// </para>
/// <code>
///   versions          2  3  5†  7
///   compact(2)        2  3  5†  7     a reader at 2 sees 2
///   compact(4)           3  5†  7     a reader at 4 sees 3
///   compact(5)              5†  7     a watcher from 5 must still receive the delete
///   compact(6)                  7     5 can no longer be requested
/// </code>
/// <para>Valid while the store's lock is held. Source: etcd <c>server/storage/mvcc/key_index.go</c>.</para>
/// </remarks>
internal readonly struct KeyIndex(KeyTable table, int id)
{
    public int Id => id;

    /// <inheritdoc cref="KeyTable.KeyOf"/>
    public Bytes Key => table.KeyOf(id);

    /// <summary>The number of retained versions.</summary>
    public int Count => History.Length;

    /// <summary>True if no version is retained, or if the key was removed.</summary>
    public bool IsEmpty => !table.Contains(id) || Count == 0;

    /// <summary>Whether the key exists, and not only in history.</summary>
    public bool IsLive
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => History is [.., var last] && !table.Versions.IsTombstone(last);
    }

    /// <summary>The revision of the last change; 0 if no version is retained.</summary>
    public long LastRevision
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => History is [.., var last] ? table.Versions.RevisionOf(last).Main : 0;
    }

    /// <summary>The current version; null if the key does not exist.</summary>
    public IndexEntry? Live => LastOf(History);

    private Span<int> History
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => table.HistoryOf(id);
    }

    /// <summary>The version at a place, from 0 to <see cref="Count"/> - 1.</summary>
    public KeyVersion this[int place] => table.Versions[History[place]];

    /// <summary>The revision of the version at a place.</summary>
    public Revision RevisionAt(int place) => table.Versions.RevisionOf(History[place]);

    /// <summary>The version before a change to any key; null if this key did not exist then.</summary>
    public IndexEntry? Before(Revision change)
    {
        var history = History;
        return LastOf(history[..CountBefore(history, change)]);
    }

    /// <summary>The place of a version; -1 if it is not retained.</summary>
    public int Find(Revision revision)
    {
        var place = CountBefore(History, revision);
        return place < Count && RevisionAt(place) == revision ? place : -1;
    }

    public void Append(in KeyVersion version)
    {
        Invariant.Holds(
            Count == 0 || RevisionAt(Count - 1) < version.Revision, "A version was appended out of order.");
        table.AppendVersion(id, version);
    }

    /// <summary>Replaces a version with its copy in another segment.</summary>
    /// <remarks>The copy gets the lowest free ID, so compacting a segment also drains sparse pages.</remarks>
    public void Replace(int place, in KeyVersion moved)
    {
        var replaced = History[place];
        History[place] = table.Versions.Add(moved);
        table.Versions.Remove(replaced);
    }

    /// <summary>
    /// Removes the versions that no reader at <paramref name="revision"/> or later, and no watcher from it, can see.
    /// </summary>
    /// <param name="revision">The compacted revision.</param>
    /// <param name="segments">Is told which versions are removed.</param>
    /// <returns>The <see cref="IndexEntry.KeptBytes"/> of the removed versions.</returns>
    public long Compact(long revision, ValueSegments segments)
    {
        var keepFrom = KeepFrom(revision);
        var dropped = 0L;
        for (var i = 0; i < keepFrom; i++)
        {
            var entry = new IndexEntry(Key, this[i]);
            dropped += entry.KeptBytes;
            segments.Free(entry);
        }

        if (keepFrom > 0)
        {
            table.RemoveVersions(id, keepFrom);
        }

        return dropped;
    }

    /// <summary>Finds the places of the versions that a compaction keeps, even if it hasn't freed the others.</summary>
    /// <param name="compactRevision">0 if nothing was compacted.</param>
    /// <param name="last">The last revision to include.</param>
    public (int First, int End) FindRetained(long compactRevision, long last = long.MaxValue) =>
        (KeepFrom(compactRevision), FirstAfter(last));

    /// <summary>The index of the first version above <paramref name="revision"/>.</summary>
    public int FirstAfter(long revision) => CountBefore(History, new Revision(revision, int.MaxValue));

    /// <summary>The last of some versions; null if there is none, or if it is a tombstone.</summary>
    private IndexEntry? LastOf(ReadOnlySpan<int> history) =>
        history is [.., var last] && !table.Versions.IsTombstone(last) ? new(Key, table.Versions[last]) : null;

    /// <summary>The number of versions before a change to any key.</summary>
    private int CountBefore(ReadOnlySpan<int> history, Revision change)
    {
        // Fast path: most readers request the current revision.
        if (history.IsEmpty || table.Versions.RevisionOf(history[^1]) < change)
        {
            return history.Length;
        }

        int low = 0, high = history.Length - 1;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (table.Versions.RevisionOf(history[middle]) < change)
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

        var newest = this[last];
        if (newest.IsTombstone && newest.ModRevision < revision)
        {
            return last + 1;
        }

        // Nested transactions can put and delete a key at one revision; a watcher from it must receive both.
        while (last > 0 && RevisionAt(last - 1).Main == revision)
        {
            last--;
        }

        return last;
    }
}
