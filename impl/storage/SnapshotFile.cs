using System.Buffers.Binary;
using Vigil.Raft;
using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>The file format of snapshots.</summary>
/// <remarks>
/// <code>
///   magic "VIGILSTA" 8 | version 4 | voters 4 | learners 4 | index 8 | term 8 | cluster 8 | data length 8
///   ids of the voters and of the learners, 8 each | data | sum of all before 4
/// </code>
/// Little-endian. The data of version 1 have all keys and values; those of version 2 name files of values.
/// Those of version 3 also have the store's epochs.
/// </remarks>
internal static class SnapshotFile
{
    public const int HeaderBytes = 52;
    public const int SumBytes = 4;

    /// <summary>No cluster has as many voters or learners.</summary>
    public const int MaxMembers = 1 << 20;

    private const int Version = 3;

    private static ReadOnlySpan<byte> Magic => "VIGILSTA"u8;

    /// <summary>Writes a snapshot, which is durable when this returns.</summary>
    public static ValueTask WriteAsync(AtomicFileWriter atomicWriter, ulong cluster, Snapshot snapshot)
    {
        var length = snapshot.Length;
        var (voters, learners) = (snapshot.Conf.Voters, snapshot.Conf.Learners);
        var head = new byte[HeaderBytes + (8 * (voters.Count + learners.Count))];
        Magic.CopyTo(head);
        BinaryPrimitives.WriteUInt32LittleEndian(head.AsSpan(8), Version);
        BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(12), voters.Count);
        BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(16), learners.Count);
        BinaryPrimitives.WriteInt64LittleEndian(head.AsSpan(20), snapshot.Index);
        BinaryPrimitives.WriteInt64LittleEndian(head.AsSpan(28), snapshot.Term);
        BinaryPrimitives.WriteUInt64LittleEndian(head.AsSpan(36), cluster);
        BinaryPrimitives.WriteInt64LittleEndian(head.AsSpan(44), length);
        var at = HeaderBytes;
        foreach (var member in voters.Concat(learners))
        {
            BinaryPrimitives.WriteUInt64LittleEndian(head.AsSpan(at), member);
            at += 8;
        }

        return atomicWriter.WriteAsync(
            FileNames.Snapshot(snapshot.Index, snapshot.Term), Checksum.Append(Counted(head, length, snapshot.Parts)));
    }

    private static IEnumerable<ReadOnlyMemory<byte>> Counted(
        byte[] head, long length, IEnumerable<ReadOnlyMemory<byte>> data)
    {
        yield return head;
        foreach (var part in data)
        {
            length -= part.Length;
            yield return part;
        }

        Invariant.Holds(length == 0, "The snapshot's length differs from its declared length.");
    }

    /// <summary>Why a header can't be read; null if it can.</summary>
    public static string? FindTrouble(ReadOnlySpan<byte> head)
    {
        if (!head.StartsWith(Magic))
        {
            return "it has no snapshot header";
        }

        var version = BinaryPrimitives.ReadUInt32LittleEndian(head[8..]);
        return version > Version ? $"it has format {version}, and this build reads up to {Version}" : null;
    }

    /// <summary>The number of voters and learners, and the length of the data in bytes.</summary>
    public static (int Voters, int Learners, long Data) ReadLengths(ReadOnlySpan<byte> head) => (
        BinaryPrimitives.ReadInt32LittleEndian(head[12..]),
        BinaryPrimitives.ReadInt32LittleEndian(head[16..]),
        BinaryPrimitives.ReadInt64LittleEndian(head[44..]));

    /// <summary>Whether a header is that of a certain snapshot, of any cluster if that is null.</summary>
    public static bool IsOf(ReadOnlySpan<byte> head, ulong? cluster, long index, long term) =>
        BinaryPrimitives.ReadInt64LittleEndian(head[20..]) == index
        && BinaryPrimitives.ReadInt64LittleEndian(head[28..]) == term
        && (cluster is null || BinaryPrimitives.ReadUInt64LittleEndian(head[36..]) == cluster);

    /// <summary>Reads the members, which follow the header.</summary>
    public static ConfState ReadConf(ReadOnlySpan<byte> head, int voters, int learners) => new(
        ReadIds(head[HeaderBytes..], voters), ReadIds(head[(HeaderBytes + (8 * voters))..], learners));

    private static ulong[] ReadIds(ReadOnlySpan<byte> bytes, int count)
    {
        var ids = new ulong[count];
        for (var i = 0; i < count; i++)
        {
            ids[i] = BinaryPrimitives.ReadUInt64LittleEndian(bytes[(8 * i)..]);
        }

        return ids;
    }
}
