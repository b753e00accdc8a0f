namespace Vigil.Core;

/// <summary>Collects what a store retains, for hashes, backups and new members.</summary>
/// <remarks>Thread-safe: it takes the store's lock, for a bounded number of keys at a time.</remarks>
internal sealed class SnapshotCollector(StoreLock storeLock, MvccStore mvcc, StoreScale scale)
{
    /// <inheritdoc cref="WatchableStore.OpenSnapshot"/>
    public Result<StoreSnapshot> Open(long revision)
    {
        SnapshotMetadata metadata;
        Keyspace keyspace;
        HistoryHold hold;
        int keys;
        using (storeLock.Enter())
        {
            // This reader keeps the old content if a snapshot replaces it.
            keyspace = mvcc.Keyspace;
            var error = keyspace.CheckRevision(revision);
            if (error != StoreError.None)
            {
                return error;
            }

            metadata = revision > 0 ? CaptureState() with { Revision = revision } : CaptureState();
            keys = keyspace.Keys.Count;
            hold = mvcc.Compactor.Holds.HoldForCall(storeLock);
        }

        using (hold)
        {
            return StoreSnapshot.Of(metadata, Collect(keyspace, metadata, keys));
        }
    }

    /// <summary>Reads all values of an open snapshot for a program, which may keep any of its events.</summary>
    public static StoreSnapshot Detach(StoreSnapshot snapshot)
    {
        var events = new List<Event>(snapshot.Entries.Count);
        foreach (var change in snapshot.Stream)
        {
            events.Add(new Event(change.Kv.Detach(), change.PrevKv is null ? null : events[^1].Kv, change.Revision));
        }

        return new StoreSnapshot(snapshot.Metadata, events);
    }

    /// <summary>Seals the segments, and returns the current state: a copy of the leases, and a bit a version.</summary>
    public Manifest Checkpoint()
    {
        using (storeLock.Enter())
        {
            mvcc.ThrowIfFailed();
            return new Manifest(CaptureState(), mvcc.Keyspace.Segments.CaptureState());
        }
    }

    private SnapshotMetadata CaptureState() =>
        new(mvcc.CurrentRevision, mvcc.CompactRevision, mvcc.ListLeases(), mvcc.Leases.Grants);

    private List<IndexEntry> Collect(Keyspace keyspace, SnapshotMetadata metadata, int keys)
    {
        var entries = new List<IndexEntry>(keys);
        for (Bytes? from = Bytes.Empty; from is not null;)
        {
            using (storeLock.Enter())
            {
                // History up to the revision is immutable, so the parts are consistent with each other.
                from = keyspace.Collect(
                    from.Value, metadata.CompactRevision, metadata.Revision, scale.CollectedAtOnce, entries);
            }
        }

        return entries;
    }
}
