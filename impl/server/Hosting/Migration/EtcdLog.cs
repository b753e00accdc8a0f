using System.Buffers.Binary;
using Google.Protobuf;
using Vigil.Core;

namespace Vigil.Server.Hosting.Migration;

/// <summary>Checks the log of an etcd member, which is ahead of the database if the member was killed.</summary>
/// <remarks>
/// A file is a sequence of records, which ends with zeros or with the file:
/// <code>the record's length 7 | 0, or 0x80 and the padding's length 1 | walpb.Record | padding</code>
/// Each record has the CRC-32C of all data up to and including its own. Source: etcd <c>server/storage/wal</c>.
/// </remarks>
internal static class EtcdLog
{
    private const int Entry = 2;
    private const int State = 3;
    private const int Sum = 4;
    private const int Snapshot = 5;

    private const string Remedy = "; start etcd, save a copy with etcdctl snapshot save, and migrate that";

    /// <summary>
    /// Finds the snapshot with which etcd would replace a database: a follower that is killed after it has logged a
    /// snapshot of the leader may not have replaced its database yet. Source: etcd <c>server/storage/backend.go</c>,
    /// <c>RecoverSnapshotBackend</c>.
    /// </summary>
    /// <param name="directory">The directory with the log's files.</param>
    /// <param name="path">The path of the database.</param>
    /// <param name="database">The database.</param>
    /// <returns>The path of the snapshot; null if the log continues the database.</returns>
    /// <exception cref="InvalidDataException">The snapshot is missing, or the log is damaged.</exception>
    /// <exception cref="IOException">A file can't be read.</exception>
    public static string? FindSnapshot(string directory, string path, EtcdDatabase database)
    {
        var (snapshots, committed) = (new List<ulong>(), 0UL);
        foreach (var (kind, data, _) in Files(directory).SelectMany(Records))
        {
            if (kind == State)
            {
                committed = Parse(data, 1, 3, 0)?.Other ?? committed;
            }
            else if (kind == Snapshot)
            {
                snapshots.Add(Parse(data, 1, 2, 0)?.One ?? 0);
            }
        }

        var newest = snapshots.Where(index => index <= committed).DefaultIfEmpty().Max();
        if (newest <= database.ConsistentIndex)
        {
            return null;
        }

        var file = Path.Combine(Path.GetDirectoryName(path) ?? "", $"{newest:x16}.snap.db");
        return File.Exists(file) ? file : throw new InvalidDataException(
            $"etcd was killed before it had replaced its database with the leader's snapshot at entry {newest}, and"
            + $" {file} does not exist{Remedy}");
    }

    /// <summary>Looks for changes that were logged, and perhaps acknowledged, but are not in the database.</summary>
    /// <param name="directory">The directory with the log's files.</param>
    /// <param name="database">The database of the same member.</param>
    /// <exception cref="InvalidDataException">
    /// There are such changes, or the log is damaged; the message contains a remedy.
    /// </exception>
    /// <exception cref="IOException">A file can't be read.</exception>
    public static void Check(string directory, EtcdDatabase database)
    {
        // Uncommitted entries may be replaced by later ones with the same index.
        var late = new Stack<(ulong Index, byte[] Request)>();
        foreach (var path in FilesFrom(directory, database.ConsistentIndex + 1))
        {
            foreach (var (index, data) in Entries(path))
            {
                while (late.TryPeek(out var last) && last.Index >= index)
                {
                    late.Pop();
                }

                if (index > database.ConsistentIndex)
                {
                    late.Push((index, data));
                }
            }
        }

        var requests = new LoggedRequests(database);
        var missing = late.Reverse()
            .Select(entry => (entry.Index, Change: requests.Apply(entry.Request)))
            .Where(entry => entry.Change is not null)
            .ToList();
        if (missing.Count > 0)
        {
            var (index, change) = missing[0];
            var others = missing.Count > 1 ? $", and {missing.Count - 1} more" : "";
            throw new InvalidDataException(
                $"etcd was killed before it had written everything to its database: entry {index} of its WAL, a"
                + $" {change}, may be missing{others}{Remedy}");
        }
    }

    /// <summary>
    /// The file that contains an entry, and those after it. A file's name has its number and its first entry's index.
    /// </summary>
    private static IEnumerable<string> FilesFrom(string directory, ulong index)
    {
        var files = Files(directory);
        var first = files.FindLastIndex(path => FirstOf(path) <= index);
        return first >= 0 ? files[first..] : throw new InvalidDataException(
            $"the WAL in {directory} lacks entry {index}, which follows the database{Remedy}");
    }

    private static List<string> Files(string directory) =>
        [.. Directory.GetFiles(directory, "*.wal").Order(StringComparer.Ordinal)];

    private static ulong FirstOf(string path) =>
        Path.GetFileNameWithoutExtension(path).Split('-') is [_, var index]
        && ulong.TryParse(index, System.Globalization.NumberStyles.HexNumber, null, out var first)
            ? first
            : throw new InvalidDataException($"{path} is not an etcd WAL file{Remedy}");

    private static IEnumerable<(ulong Index, byte[] Request)> Entries(string path)
    {
        foreach (var (_, data, end) in Records(path).Where(record => record.Kind == Entry))
        {
            var (isChangeOfMembers, index, request) = Parse(data, 1, 3, 4) ?? throw Damaged(path, end);
            yield return (index, isChangeOfMembers == 0 ? request : []);
        }
    }

    private static IEnumerable<(ulong Kind, byte[] Data, long End)> Records(string path)
    {
        using var file = new BufferedStream(File.OpenRead(path), 1 << 16);
        var sum = 0U;
        var head = new byte[8];
        while (file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false) == head.Length
            && BinaryPrimitives.ReadInt64LittleEndian(head) is var frame and not 0)
        {
            var length = frame & 0xff_ffff_ffff_ffff;
            var padding = frame < 0 ? (frame >> 56) & 7 : 0;
            if (length > file.Length - file.Position)
            {
                throw Damaged(path, file.Position);
            }

            var record = new byte[length + padding];
            file.ReadAtLeast(record, record.Length, throwOnEndOfStream: false);
            var (kind, expected, data) =
                Parse(record.AsSpan(0, (int)length), 1, 2, 3) ?? throw Damaged(path, file.Position);
            sum = kind == Sum ? (uint)expected : ~StoreHash.Add(~sum, data);
            if (sum != expected)
            {
                throw Damaged(path, file.Position);
            }

            yield return (kind, data, file.Position);
        }
    }

    /// <summary>
    /// Reads two numbers and a byte field of a message by their field numbers; null if the message is malformed.
    /// </summary>
    private static (ulong One, ulong Other, byte[] Data)? Parse(
        ReadOnlySpan<byte> message, int one, int other, int data)
    {
        var found = (One: 0UL, Other: 0UL, Data: Array.Empty<byte>());
        try
        {
            using var input = new CodedInputStream(message.ToArray());
            while (input.ReadTag() is var tag and > 0)
            {
                var field = WireFormat.GetTagFieldNumber(tag);
                if (field == data)
                {
                    found.Data = input.ReadBytes().ToByteArray();
                }
                else if (field == one)
                {
                    found.One = input.ReadUInt64();
                }
                else if (field == other)
                {
                    found.Other = input.ReadUInt64();
                }
                else
                {
                    input.SkipLastField();
                }
            }

            return found;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static InvalidDataException Damaged(string path, long end) =>
        new($"{path} is damaged before byte {end}{Remedy}");
}
