using System.Buffers.Binary;
using System.Text;
using Google.Protobuf;
using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Migration;

/// <summary>
/// An etcd follower that was killed after it had logged a snapshot of the leader, and before its database was replaced.
/// </summary>
public sealed class ReceivedSnapshotTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-migration-");

    private string Source => Path.Combine(_folder.FullName, "etcd");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(9, "revision 5")]
    [InlineData(8, "revision 2")]
    public async Task The_snapshot_replaces_the_database_if_it_was_committed(int committed, string revision)
    {
        Write(committed);
        var received = Path.Combine(Source, "member/snap/0000000000000009.snap.db");
        File.WriteAllBytes(received, Database(index: 9, revision: 5));
        var target = Path.Combine(_folder.FullName, "vigil");
        var printed = await EtcdMember.RunAsync("migrate", Source, "--data-dir", target);
        Assert.Contains(revision, printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_snapshot_is_refused()
    {
        Write(committed: 9);
        var target = Path.Combine(_folder.FullName, "vigil");
        var (code, _, errors) = await EtcdMember.TryAsync("migrate", Source, "--data-dir", target);
        Assert.Equal(1, code);
        Assert.Contains("the leader's snapshot at entry 9", errors, StringComparison.Ordinal);
        Assert.Contains("0000000000000009.snap.db does not exist; start etcd", errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(target));
    }

    /// <summary>A database at entry 4, and a log with a snapshot at entry 9.</summary>
    private void Write(int committed)
    {
        Directory.CreateDirectory(Path.Combine(Source, "member/snap"));
        Directory.CreateDirectory(Path.Combine(Source, "member/wal"));
        File.WriteAllBytes(Path.Combine(Source, "member/snap/db"), Database(index: 4, revision: 2));
        using var log = new MemoryStream();
        var sum = 0U;
        Add(4, []);
        Add(5, Numbers((1, 9), (2, 2)));
        Add(3, Numbers((1, 2), (3, committed)));
        log.Write(new byte[64]);
        File.WriteAllBytes(Path.Combine(Source, "member/wal/0000000000000000-0000000000000000.wal"), log.ToArray());

        void Add(int kind, byte[] data)
        {
            sum = ~StoreHash.Add(~sum, data);
            using var record = new MemoryStream();
            using (var output = new CodedOutputStream(record, leaveOpen: true))
            {
                output.WriteTag(1, WireFormat.WireType.Varint);
                output.WriteInt64(kind);
                output.WriteTag(2, WireFormat.WireType.Varint);
                output.WriteUInt32(sum);
                output.WriteTag(3, WireFormat.WireType.LengthDelimited);
                output.WriteBytes(ByteString.CopyFrom(data));
            }

            var padding = (8 - (record.Length % 8)) % 8;
            var head = new byte[8];
            BinaryPrimitives.WriteInt64LittleEndian(
                head, record.Length | (padding == 0 ? 0 : unchecked((long)((0x80UL | (ulong)padding) << 56))));
            log.Write(head);
            log.Write(record.ToArray());
            log.Write(new byte[padding]);
        }
    }

    private static byte[] Numbers(params (int Field, long Value)[] fields)
    {
        using var message = new MemoryStream();
        using (var output = new CodedOutputStream(message, leaveOpen: true))
        {
            foreach (var (field, value) in fields)
            {
                output.WriteTag(field, WireFormat.WireType.Varint);
                output.WriteInt64(value);
            }
        }

        return message.ToArray();
    }

    /// <summary>A database with one key, which was written at each revision from 2 on.</summary>
    private static byte[] Database(long index, int revision)
    {
        var file = new InlineBoltFile().Add("lease").Add("meta", "consistent_index", BigEndian(index))
            .Add("members", "1", Encoding.UTF8.GetBytes("""{"name":"m0","peerURLs":["http://127.0.0.1:2380"]}"""));
        for (var at = 2; at <= revision; at++)
        {
            using var kv = new MemoryStream();
            new Api.KeyValue
            {
                Key = ByteString.CopyFromUtf8("a"),
                Value = ByteString.CopyFromUtf8($"{at}"),
                CreateRevision = 2,
                ModRevision = at,
                Version = at - 1,
            }.WriteTo(kv);
            file.Add("key", Encoding.Latin1.GetString([.. BigEndian(at), (byte)'_', .. BigEndian(0)]), kv.ToArray());
        }

        return file.ToArray();
    }

    private static byte[] BigEndian(long number)
    {
        var bytes = new byte[8];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return bytes;
    }
}
