using System.Runtime.InteropServices;
using Change = Vigil.Core.RevisionIndex.Change;

namespace Vigil.Core;

/// <summary>Rebuilds the index from a manifest. Needs no lock: nobody else has the result yet.</summary>
internal static class StoreLoader
{
    /// <summary>Builds the index of a new store from segments, which no other store may have.</summary>
    /// <exception cref="InvalidDataException">A revision is missing in the snapshot.</exception>
    public static Keyspace Load(Manifest manifest, StoreScale scale)
    {
        var metadata = manifest.Metadata;
        var keyspace = new Keyspace(scale, metadata.Revision, metadata.CompactRevision);
        foreach (var lease in metadata.Leases)
        {
            keyspace.Leases.Add(new Lease(lease.Id, lease.Seconds, lease.Grant));
        }

        keyspace.Leases.Grants = metadata.Grants;
        foreach (var state in manifest.Segments)
        {
            keyspace.Segments.Add(state.Segment);
        }

        var (revisions, keys) = (new List<Revision>(), new List<KeyIndex>());
        foreach (var index in manifest.ReadKeys())
        {
            index.Compact(keyspace.CompactRevision, keyspace.Segments);
            foreach (var version in index.Versions)
            {
                keyspace.Count(new IndexEntry(index.Key, version));
                if (version.ModRevision >= keyspace.Log.First)
                {
                    revisions.Add(version.Revision);
                    keys.Add(index);
                }
            }

            if (!index.IsEmpty)
            {
                keyspace.Keys.Add(index);
                keyspace.Leases.Move(index.Key, 0, index.Live?.Version.Lease ?? 0);
            }
        }

        LoadLog(keyspace, CollectionsMarshal.AsSpan(revisions), CollectionsMarshal.AsSpan(keys));
        return keyspace;
    }

    private static void LoadLog(Keyspace keyspace, Span<Revision> revisions, Span<KeyIndex> keys)
    {
        revisions.Sort(keys);
        var first = keyspace.Log.First;
        if (first == keyspace.CompactRevision && (revisions.IsEmpty || revisions[0].Main != first))
        {
            // etcd retains no delete at the compacted revision, so that revision may have no changes left.
            keyspace.Log.Append([]);
        }

        var changes = new List<Change>();
        for (var i = 0; i < revisions.Length; changes.Clear())
        {
            for (; i < revisions.Length && revisions[i].Main == keyspace.Log.Next; i++)
            {
                changes.Add(new Change(keys[i], revisions[i].Sub));
            }

            if (changes.Count == 0)
            {
                throw new InvalidDataException($"The snapshot has no events for revision {keyspace.Log.Next}.");
            }

            keyspace.Log.Append(CollectionsMarshal.AsSpan(changes));
        }

        if (keyspace.Log.Next != keyspace.CurrentRevision + 1)
        {
            throw new InvalidDataException(
                $"The snapshot does not end at the expected revision {keyspace.CurrentRevision}.");
        }
    }
}
