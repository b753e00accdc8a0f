using System.Buffers.Binary;
using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Server.Bolt;
using Vigil.Server.Mapping;

namespace Vigil.Server;

/// <summary>Writes a backup as the database of etcd 3.5, without members and alarms.</summary>
/// <remarks>Source: etcd <c>server/storage/schema</c>.</remarks>
internal static class EtcdBackupFormat
{
    /// <summary>Serializes a store and its users. Values are read as the parts are requested.</summary>
    /// <param name="store">A snapshot that the store has opened.</param>
    /// <param name="auth">The users and roles; null for none.</param>
    public static (long Length, IEnumerable<ReadOnlyMemory<byte>> Parts) Write(StoreSnapshot store, AuthSnapshot? auth)
    {
        auth ??= new AuthSnapshot { Revision = 1 };

        // Only the places are sorted, because a full member has no memory for a second list of its versions.
        var versions = store.Entries as IReadOnlyList<IndexEntry> ?? [.. store.Entries];
        var order = Enumerable.Range(0, versions.Count).ToArray();
        Array.Sort(order, (a, b) => versions[a].Version.Revision.CompareTo(versions[b].Version.Revision));
        var values = new ValueReader();

        // etcd's tools take the revision from the last record. After a bump there is none at it, so the empty key
        // is deleted there, which no client sees and no hash counts.
        var last = order is [.., var newest] ? versions[newest].Version.ModRevision : 1;
        BoltRecord[] bump =
            last < store.Revision ? [BoltRecord.Of([.. NameOf(new Revision(store.Revision, 0)), (byte)'t'], [])] : [];

        // etcd can only reject a watch from a skipped revision if that revision is compacted.
        var compacted = store.Metadata.Timeline.Skips.Select(static skip => skip.First).Append(store.CompactRevision);

        // The leases are ordered by ID, and the records by the ID's bytes.
        var leases = store.Leases.Where(static one => one.Id > 0).Concat(store.Leases.Where(static one => one.Id < 0));
        return BoltWriter.Write(
        [
            ("alarm", []),
            ("auth", [
                BoltRecord.Of("authEnabled"u8, [auth.Enabled ? (byte)1 : (byte)0]),
                BoltRecord.Of("authRevision"u8, Number(auth.Revision)),
            ]),
            ("authRoles", Sorted(auth.Roles.Select(static role => BoltRecord.Of(role.Name.Span, role.ToByteArray())))),
            ("authUsers", Sorted(
                auth.Users.Select(static kept => BoltRecord.Of(kept.User.Name.Span, kept.User.ToByteArray())))),
            ("cluster", []),
            ("key", order.Select(place => RecordOf(versions[place], values)).Concat(bump)),
            ("lease", leases.Select(RecordOf)),
            ("members", []),
            ("members_removed", []),
            ("meta", Sorted(MetaOf(compacted.Max()))),
        ]);
    }

    /// <remarks>
    /// A restore replaces Raft's state. It must exist nevertheless: without it, etcd 3.6 takes the file for one of 3.4.
    /// </remarks>
    private static IEnumerable<BoltRecord> MetaOf(long compacted)
    {
        yield return BoltRecord.Of("confState"u8, """{"voters":[1],"auto_leave":false}"""u8.ToArray());
        yield return BoltRecord.Of("consistent_index"u8, Number(1));
        yield return BoltRecord.Of("term"u8, Number(1));
        if (compacted > 0)
        {
            yield return BoltRecord.Of("scheduledCompactRev"u8, NameOf(new Revision(compacted, 0)));
            yield return BoltRecord.Of("finishedCompactRev"u8, NameOf(new Revision(compacted, 0)));
        }
    }

    private static BoltRecord RecordOf(IndexEntry entry, ValueReader values)
    {
        var (name, length) = (NameOf(entry.Version.Revision), entry.Version.Length);
        if (entry.Version.IsTombstone)
        {
            var key = ByteString.CopyFrom(entry.Key.Span);
            return BoltRecord.Of([.. name, (byte)'t'], new Api.KeyValue { Key = key }.ToByteArray());
        }

        var valueBytes = length == 0 ? 0 : 1 + CodedOutputStream.ComputeLengthSize(length) + length;
        return new BoltRecord(
            name,
            entry.With(default).ToWire().CalculateSize() + valueBytes,
            () => values.Read(entry).ToWire().ToByteArray());
    }

    /// <remarks>A <c>leasepb.Lease</c> has the id and the granted seconds, in the fields 1 and 2.</remarks>
    private static BoltRecord RecordOf(LeaseInfo lease)
    {
        using var value = new MemoryStream();
        using (var output = new CodedOutputStream(value, bufferSize: 32, leaveOpen: true))
        {
            output.WriteTag(1, WireFormat.WireType.Varint);
            output.WriteInt64(lease.Id);
            output.WriteTag(2, WireFormat.WireType.Varint);
            output.WriteInt64(lease.Seconds);
        }

        return BoltRecord.Of(Number(lease.Id), value.ToArray());
    }

    private static List<BoltRecord> Sorted(IEnumerable<BoltRecord> records) =>
        [.. records.OrderBy(static record => Bytes.Copy(record.Key))];

    private static byte[] NameOf(Revision revision) => [.. Number(revision.Main), (byte)'_', .. Number(revision.Sub)];

    private static byte[] Number(long number)
    {
        var bytes = new byte[8];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return bytes;
    }
}
