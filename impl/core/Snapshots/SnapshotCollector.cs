namespace Vigil.Core;

/// <summary>Collects what a store retains, for hashes, backups and new members.</summary>
/// <remarks>Thread-safe: it takes the store's lock, for a bounded number of keys at a time.</remarks>
internal sealed class SnapshotCollector(StoreLock storeLock, MvccStore mvcc, StoreOptions options)
{
    /// <inheritdoc cref="WatchableStore.OpenSnapshot"/>
    public Result<StoreSnapshot> Open(long revision) => Read(revision, (snapshot, versions) =>
    {
        var entries = new List<IndexEntry>(versions);
        entries.AddRange(snapshot.Entries);
        return StoreSnapshot.Of(snapshot.Metadata, entries, StoreSnapshot.Measure(entries), options.KeepRoom);
    });

    /// <summary>Reads a snapshot in steps, without memory for all its versions.</summary>
    /// <param name="revision">The last revision to include; 0 or less for the current revision.</param>
    /// <param name="read">Gets the snapshot, which is valid until it returns, and the most versions in it.</param>
    public Result<T> Read<T>(long revision, Func<StoreSnapshot, int, T> read)
        where T : class
    {
        SnapshotMetadata metadata;
        Keyspace keyspace;
        HistoryHold hold;
        int versions;
        using (storeLock.Enter())
        {
            // This reader keeps the old content if a snapshot replaces it.
            keyspace = mvcc.Keyspace;
            var error = keyspace.CheckRevision(revision);
            if (error != StoreError.None)
            {
                return error;
            }

            metadata = revision > 0
                ? CaptureState() with { Revision = revision, Timeline = keyspace.Timeline.Through(revision) }
                : CaptureState();
            versions = (int)keyspace.Keys.Table.Versions.Count;
            hold = mvcc.Compactor.Holds.HoldForCall(storeLock);
        }

        using (hold)
        {
            return read(StoreSnapshot.Of(metadata, Collect(keyspace, metadata), keepRoom: options.KeepRoom), versions);
        }
    }

    /// <summary>Reads all values of an open snapshot for a program, which may keep any of its events.</summary>
    public static StoreSnapshot Detach(StoreSnapshot snapshot)
    {
        var events = new List<Event>();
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
        new(mvcc.CurrentRevision, mvcc.CompactRevision, mvcc.ListLeases(), mvcc.Leases.Grants)
        {
            Timeline = mvcc.Keyspace.Timeline,
        };

    private IEnumerable<IndexEntry> Collect(Keyspace keyspace, SnapshotMetadata metadata)
    {
        var step = new List<IndexEntry>();
        for ((Bytes, int)? from = (Bytes.Empty, 0); from is not null; step.Clear())
        {
            using (storeLock.Enter())
            {
                // History up to the revision is immutable, so the parts are consistent with each other.
                from = keyspace.Collect(from.Value, metadata.CompactRevision, metadata.Revision, step);
            }

            foreach (var entry in step)
            {
                yield return entry;
            }
        }
    }
}
