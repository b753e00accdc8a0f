using System.Buffers.Binary;
using System.Text;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Core;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Migration;
using Xunit;

namespace Vigil.Tests.Impl.Migration;

/// <summary>Differences between the databases of etcd 3.5 and 3.6 and that of 3.4.</summary>
public sealed class NewerDatabaseTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    [Fact]
    public async Task A_database_of_etcd_3_6_can_be_read()
    {
        var backup = await ReadAsync(File36()
            .Add("key", Revision(4), Kv("a", create: 2, mod: 4, version: 3))
            .Add("key", Revision(5) + "t", new Api.KeyValue { Key = Utf8("b") }.ToByteArray())
            .Add("key", Revision(6), Kv("a", create: 2, mod: 6, version: 4)));
        Assert.Equal(("3.6.0", 6L, 1L), (backup.Version, backup.Revision, backup.TotalKeys));
        Assert.Equal(5, backup.Snapshot.CompactRevision);
        Assert.Equal(["4.0", "6.0", "5.0"], backup.Snapshot.Events.Select(change => $"{change.Revision}"));
        var member = Assert.Single(backup.Members);
        Assert.Equal(("a", "http://10.0.0.1:2380"), (member.Name, Assert.Single(member.PeerUrls)));
        Assert.Equal(["NOSPACE"], backup.Alarms);
    }

    /// <summary>etcdutl writes an empty value at the revision from which it continues.</summary>
    [Fact]
    public async Task A_revision_bumped_by_etcdutl_is_continued()
    {
        var backup = await ReadAsync(File36(compacted: 1006)
            .Add("key", Revision(4), Kv("a", create: 2, mod: 4, version: 3))
            .Add("key", Revision(1006), []));
        Assert.Equal((1006L, 1006L), (backup.Snapshot.Revision, backup.Snapshot.CompactRevision));
        var store = new WatchableStore(backup.Snapshot);
        Assert.Equal(1007, store.Put(new PutOp("b", "1")).Value.Revision);

        // The first revision has no change, which snapshots and compactions must cope with.
        store = new WatchableStore(store.ReadSnapshot().Value);
        Assert.True(store.Compact(1007).IsOk);
        store.Scrub(int.MaxValue);
        Assert.Equal(1008, store.Put(new PutOp("a", "2")).Value.Revision);
        Assert.Equal(2, new WatchableStore(store.ReadSnapshot().Value).Range(new RangeOp(KeyRange.All)).Value.Count);
    }

    [Theory]
    [InlineData(6, 1, "is inconsistent with the key's history")]
    [InlineData(6, 3, "is inconsistent with the key's history")]
    [InlineData(4, 2, "is inconsistent with the key's history")]
    public async Task Impossible_revisions_and_versions_are_refused(long revision, long version, string why)
    {
        var file = File36()
            .Add("key", Revision(6), Kv("a", create: 6, mod: revision, version: 1))
            .Add("key", Revision(7), Kv(revision == 6 ? "a" : "b", create: 6, mod: 7, version));
        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => ReadAsync(file));
        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_version_is_detected()
    {
        var refusal = await Assert.ThrowsAsync<InvalidDataException>(
            () => ReadAsync(File36().Add("key", Revision(6), Kv("a", create: 2, mod: 6, version: 2))));
        Assert.Contains("the version before a=v @6 v2 since 2 is missing", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_bbolt_file_of_another_program_is_refused()
    {
        var refusal = await Assert.ThrowsAsync<InvalidDataException>(
            () => ReadAsync(new InlineBoltFile().Add("jobs", "1", [1]).Add("key").Add("meta")));
        Assert.Contains("not etcd's: it has the buckets jobs, key, meta", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose() => File.Delete(_path);

    private static InlineBoltFile File36(long compacted = 5) => new InlineBoltFile()
        .Add("alarm", Encoding.Latin1.GetString(
            new AlarmMember { MemberID = 9, Alarm = AlarmType.Nospace }.ToByteArray()), [])
        .Add("cluster", "clusterVersion", "3.6.0"u8.ToArray())
        .Add("lease")
        .Add("members", "8e9e05c52164694d", """
            {"id":10276657743932975437,"peerURLs":["http://10.0.0.1:2380"],"name":"a"}
            """u8.ToArray())
        .Add("members", "9e9e05c52164694d", """
            {"id":11429579248539822413,"peerURLs":["http://10.0.0.2:2380"],"isLearner":true,"name":"b"}
            """u8.ToArray())
        .Add("members_removed", "7e9e05c52164694d", "removed"u8.ToArray())
        .Add("meta", "confState", """{"voters":[10276657743932975437],"auto_leave":false}"""u8.ToArray())
        .Add("meta", "consistent_index", Number(12))
        .Add("meta", "finishedCompactRev", Encoding.Latin1.GetBytes(Revision(compacted)))
        .Add("meta", "scheduledCompactRev", Encoding.Latin1.GetBytes(Revision(compacted)))
        .Add("meta", "storageVersion", "3.6.0"u8.ToArray())
        .Add("meta", "term", Number(3));

    private async Task<Backup> ReadAsync(InlineBoltFile file)
    {
        await File.WriteAllBytesAsync(_path, file.ToArray());
        return await Backup.ReadAsync(_path, SumCheck.IfPresent, CancellationToken.None);
    }

    private static string Revision(long main) => Encoding.Latin1.GetString([.. Number(main), (byte)'_', .. Number(0)]);

    private static byte[] Number(long number)
    {
        var bytes = new byte[8];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return bytes;
    }

    private static byte[] Kv(string key, long create, long mod, long version) => new Api.KeyValue
    {
        Key = Utf8(key),
        Value = Utf8("v"),
        CreateRevision = create,
        ModRevision = mod,
        Version = version,
    }.ToByteArray();

    private static ByteString Utf8(string text) => ByteString.CopyFromUtf8(text);
}
