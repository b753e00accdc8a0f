namespace Vigil.Core;

/// <summary>Collects what a store retains, for hashes, backups and new members.</summary>
/// <remarks>Thread-safe: it takes the store's lock, for a bounded number of keys at a time.</remarks>
internal sealed class SnapshotCollector(StoreLock storeLock, MvccStore mvcc, StoreScale scale)
{
    /// <inheritdoc cref="WatchableStore.OpenSnapshot"/>
    public Result<StoreSnapshot> Open(long revision)
    {
        while (true)
        {
            SnapshotMetadata metadata;
            int keys;
            using (storeLock.Enter())
            {
                var error = mvcc.Keyspace.CheckRevision(revision);
                if (error != StoreError.None)
                {
                    return error;
                }

                metadata = revision > 0 ? CaptureState() with { Revision = revision } : CaptureState();
                keys = mvcc.Keyspace.Keys.Count;
            }

            if (Collect(metadata.Revision, metadata.CompactRevision, keys) is { } entries)
            {
                return StoreSnapshot.Of(metadata, entries);
            }
        }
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

    /// <summary>Returns null if history was compacted meanwhile.</summary>
    private List<IndexEntry>? Collect(long revision, long compacted, int keys)
    {
        var entries = new List<IndexEntry>(keys);
        for (Bytes? from = Bytes.Empty; from is not null;)
        {
            using (storeLock.Enter())
            {
                if (mvcc.CompactRevision != compacted)
                {
                    return null;
                }

                // History up to the revision is immutable, so the parts are consistent with each other.
                from = mvcc.Keyspace.Collect(from.Value, revision, scale.CollectedAtOnce, entries);
            }
        }

        return entries;
    }
}
