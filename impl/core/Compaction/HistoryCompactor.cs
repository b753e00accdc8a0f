namespace Vigil.Core;

/// <summary>Compacts history: revisions become unreadable at once, and their memory is freed in small steps.</summary>
/// <remarks>Guarded by the store's lock.</remarks>
/// <param name="keyspace">New or just loaded, so that it has no compacted versions.</param>
/// <param name="scale">The sizes of the steps.</param>
internal sealed class HistoryCompactor(Keyspace keyspace, StoreScale scale)
{
    /// <summary>The next revision whose keys must be scrubbed.</summary>
    private long _scrubNext = keyspace.Log.First;

    /// <summary>The number of its changes that were scrubbed for <see cref="_target"/>.</summary>
    private int _scrubPlace;

    /// <summary>The compacted revision up to which scrubbing is in progress or complete.</summary>
    private long _target = keyspace.CompactRevision;

    /// <summary>The compacted revision up to which scrubbing is complete.</summary>
    private long _scrubbed = keyspace.CompactRevision;

    /// <summary>The rest of the segment in memory that is being compacted; null if none is.</summary>
    private ValueSegment.IndexReader? _moving;

    /// <summary>The readers that need history.</summary>
    public HistoryHolds Holds { get; } = new(keyspace, scale);

    /// <summary>Whether some compacted history can't be freed yet, because a call may read it.</summary>
    public bool IsHeld => Holds.FreeBelow < keyspace.CompactRevision;

    /// <summary>True while compacted history still takes memory.</summary>
    public bool NeedsScrub => keyspace.CompactRevision > _scrubbed || _moving is not null;

    /// <summary>
    /// Makes every revision below <paramref name="revision"/> unreadable. <see cref="Scrub"/> frees the memory.
    /// </summary>
    public Result<CompactResult> Compact(long revision)
    {
        if (revision == 0 && keyspace.CompactRevision == 0)
        {
            // Like etcd: before the first compaction, compacting at 0 succeeds and changes nothing.
            return new CompactResult(keyspace.CurrentRevision);
        }

        if (revision <= keyspace.CompactRevision)
        {
            return StoreError.Compacted;
        }

        if (revision > keyspace.CurrentRevision)
        {
            return StoreError.FutureRevision;
        }

        keyspace.CompactRevision = revision;
        return new CompactResult(keyspace.CurrentRevision);
    }

    /// <summary>
    /// Frees the memory of up to <paramref name="revisionsMax"/> compacted revisions. The cost depends on the changes
    /// in them, not on the number of keys: only keys that changed since the last compaction can have versions to
    /// remove. After that, each call moves as many versions out of a segment in memory that is mostly garbage.
    /// </summary>
    public void Scrub(int revisionsMax)
    {
        if (Holds.FreeBelow > _target)
        {
            // The keys of a revision that was the target may have more versions to remove now.
            (_target, _scrubPlace) = (Holds.FreeBelow, _scrubNext < _target ? _scrubPlace : 0);
        }

        if (_target > _scrubbed)
        {
            ScrubRevisions(revisionsMax);
        }

        if (_target == _scrubbed)
        {
            CompactSegment(revisionsMax);
        }
    }

    /// <summary>Appends a version again, if it is still needed where it was read.</summary>
    public void Move(KeyValue kv, in KeyVersion from)
    {
        if (Locate(kv.Key, from) is var (index, place))
        {
            index.Replace(place, keyspace.Segments.Append(kv, from.Sub, index));
            keyspace.Segments.Free(new IndexEntry(kv.Key, from));
        }
    }

    private (KeyIndex Index, int Place)? Locate(Bytes key, in KeyVersion version) =>
        keyspace.Keys.Find(key) is { } index && index.Find(version.Revision) is >= 0 and var place
        && index[place].Segment == version.Segment
            ? (index, place)
            : null;

    private void CompactSegment(int maxVersions)
    {
        var bytes = 0L;
        while (maxVersions-- > 0 && bytes < scale.MovedAtOnce && _moving is not null)
        {
            // A segment that was flushed since is compacted outside the lock.
            if (!_moving.Segment.IsInMemory || !_moving.TryRead(out var entry))
            {
                _moving = null;
            }
            else if (Locate(entry.Key, entry.Version) is not null)
            {
                Move(keyspace.Values.Read(entry), entry.Version);
                bytes += entry.KeptBytes;
            }
        }

        _moving ??= keyspace.Segments.FindWastefulInMemory()?.OpenIndex(scale);
    }

    private void ScrubRevisions(int revisionsMax)
    {
        _scrubNext = keyspace.Log.AtOrAfter(_scrubNext);
        var stop = Math.Min(_target, _scrubNext + revisionsMax - 1);

        // Revisions may be large, so the changes are limited too. A write frees more than it adds.
        var left = Math.Max(Math.Min(scale.ScrubbedAtOnce, revisionsMax + 8L), 2 * keyspace.LastChanges.Length);
        while (_scrubNext <= stop && left > 0)
        {
            var changes = keyspace.Log[_scrubNext];
            for (; _scrubPlace < changes.Length && left > 0; _scrubPlace++, left--)
            {
                // If the ID names another key by now, scrubbing that key does no harm.
                keyspace.ScrubKey(keyspace.Keys.Table[changes[_scrubPlace].KeyId], _target);
            }

            if (_scrubPlace == changes.Length)
            {
                (_scrubNext, _scrubPlace) = (keyspace.Log.AtOrAfter(_scrubNext + 1), 0);
            }
        }

        if (_scrubNext > _target)
        {
            // The last write's changes may reference keys that were removed.
            keyspace.ForgetChanges();
            keyspace.Segments.CombineWaste();

            // A tombstone at the compacted revision is kept for watchers from there; the next compaction visits it
            // again.
            _scrubbed = _target;
            _scrubNext = Math.Max(MvccStore.FirstWriteRevision, _target);
        }

        keyspace.Log.TrimBefore(_scrubNext);
    }
}
