using System.Buffers.Binary;
using Google.Protobuf;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Server.Bolt;
using Vigil.Server.Mapping;

namespace Vigil.Server.Hosting.Migration;

/// <summary>The versions of all keys, as in etcd's bucket <c>key</c>, ordered by revision.</summary>
/// <remarks>
/// <code>revision 8 | "_" | place among the revision's changes 8 | "t" of a delete only</code>
/// Big-endian. The value is a <c>mvccpb.KeyValue</c>. Source: etcd <c>server/storage/mvcc/revision.go</c>.
/// </remarks>
internal sealed class EtcdHistory
{
    private const int RevisionBytes = 17;

    private readonly KeyTree _keys = new(StoreScale.Default);
    private readonly ValueSegments _values = new(StoreScale.Default);

    /// <summary>The last revision with missing changes, which is only valid if it was compacted.</summary>
    private long _incomplete;

    /// <summary>The last added revision; 0.0 before the first.</summary>
    public Revision Last { get; private set; }

    /// <summary>The number of keys that exist at the last revision.</summary>
    public long LiveKeys => _keys.CountLive(KeyRange.All);

    /// <summary>Adds the next version.</summary>
    /// <exception cref="InvalidDataException">
    /// The item is not a version, or does not follow the previous one.
    /// </exception>
    public void Add(BoltItem item)
    {
        var name = item.Key.Span;
        var isTombstone = name.Length == RevisionBytes + 1 && name[RevisionBytes] == 't';
        if (!(name.Length == RevisionBytes || isTombstone) || name[8] != '_')
        {
            throw new InvalidDataException($"a key has the invalid revision {Convert.ToHexStringLower(name)}");
        }

        var (main, sub) = (BinaryPrimitives.ReadInt64BigEndian(name), BinaryPrimitives.ReadInt64BigEndian(name[9..]));
        var revision = new Revision(main, (int)Math.Clamp(sub, 0, int.MaxValue));
        if (sub != revision.Sub || revision <= Last || main < MvccStore.FirstWriteRevision)
        {
            throw new InvalidDataException($"revision {main}.{sub} comes after {Last}");
        }

        // Every revision has at least one change, and its changes are numbered from 0.
        _incomplete = sub != (main == Last.Main ? Last.Sub + 1L : 0) ? main
            : main > Math.Max(Last.Main, 1) + 1 ? main - 1
            : _incomplete;
        Last = revision;
        Add(revision, isTombstone, Parse(revision, item.Value));
    }

    /// <summary>The history that can still be read, as a snapshot.</summary>
    /// <param name="compacted">
    /// The compacted revision; 0 for none. Versions that its compaction retained are included.
    /// </param>
    /// <param name="leases">The leases, ordered by id.</param>
    /// <exception cref="InvalidDataException">A version is missing.</exception>
    public StoreSnapshot ToSnapshot(long compacted, IReadOnlyList<LeaseInfo> leases)
    {
        if (_incomplete > compacted)
        {
            throw new InvalidDataException($"a change of revision {_incomplete} is missing");
        }

        var entries = new List<IndexEntry>();
        var cursor = _keys.Seek(Bytes.Empty);
        while (cursor.TryNext(out var index))
        {
            // A compaction may have been scheduled but not finished.
            var first = entries.Count;
            for (var (place, end) = index.FindRetained(compacted); place < end; place++)
            {
                entries.Add(new IndexEntry(index.Key, index[place]));
            }

            if (entries.Count > first && entries[first].Version is { Number: > 1 } oldest
                && oldest.ModRevision > compacted)
            {
                var kv = new ValueReader().Read(entries[first]);
                throw new InvalidDataException($"the version before {kv} is missing");
            }
        }

        // Revision 1 is the empty store.
        var revision = Math.Max(1, Math.Max(Last.Main, compacted));
        return StoreSnapshot.Of(new SnapshotMetadata(revision, compacted, leases, leases.Count), entries);
    }

    private void Add(Revision revision, bool isTombstone, Api.KeyValue stored)
    {
        if (stored.Key.IsEmpty)
        {
            // A snapshot that etcdutl restored with --bump-revision has an empty key at the revision that it
            // compacted.
            _incomplete = revision.Main;
            return;
        }

        var index = _keys.FindOrAdd(stored.Key.ToStore());
        var before = index.Live?.With(default);
        var kv = isTombstone ? KeyValue.Tombstone(index.Key, revision.Main) : new KeyValue(
            index.Key, stored.Value.ToStore(), stored.CreateRevision, stored.ModRevision, stored.Version, stored.Lease);
        if (kv.ModRevision != revision.Main || (!isTombstone && !Follows(kv, before)))
        {
            throw new InvalidDataException(
                $"revision {revision} has {kv}, which is inconsistent with the key's history");
        }

        _keys.Append(index, _values.Append(kv, revision.Sub));
    }

    /// <remarks>The previous version may have been compacted.</remarks>
    private static bool Follows(KeyValue kv, KeyValue? before) => before is null
        ? kv.Version > 0 && kv.CreateRevision > 0 && kv.CreateRevision <= kv.ModRevision
            && kv.Version == 1 == (kv.CreateRevision == kv.ModRevision)
        : kv.Version == before.Version + 1 && kv.CreateRevision == before.CreateRevision;

    private static Api.KeyValue Parse(Revision revision, ReadOnlyMemory<byte> value)
    {
        try
        {
            return Api.KeyValue.Parser.ParseFrom(value.Span);
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new InvalidDataException($"revision {revision} has a record that is not a key-value pair", e);
        }
    }
}
