using System.Buffers.Binary;
using System.Text;
using Google.Protobuf;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Migration;

/// <summary>The hash of an etcd's keys, which its members compare.</summary>
public sealed class EtcdHashTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    /// <summary>
    /// Since 3.5.16 a compaction keeps a delete at its revision, and the hash leaves it out, to be the same as that of
    /// an older member.
    /// </summary>
    [Fact]
    public async Task A_delete_at_the_compacted_revision_does_not_change_the_hash()
    {
        var deleted = new Api.KeyValue { Key = ByteString.CopyFromUtf8("a") }.ToByteArray();
        Assert.Equal(
            await HashAsync(Compacted(5)), await HashAsync(Compacted(5).Add("key", Revision(5) + "t", deleted)));
        Assert.NotEqual(
            await HashAsync(Compacted(4).Add("key", Revision(4) + "t", deleted)),
            await HashAsync(Compacted(4).Add("key", Revision(5) + "t", deleted)));
    }

    public void Dispose() => File.Delete(_path);

    private static InlineBoltFile Compacted(long revision) => new InlineBoltFile()
        .Add("key")
        .Add("lease")
        .Add("meta", "finishedCompactRev", Encoding.Latin1.GetBytes(Revision(revision)))
        .Add("meta", "scheduledCompactRev", Encoding.Latin1.GetBytes(Revision(revision)));

    private async Task<uint> HashAsync(InlineBoltFile file)
    {
        await File.WriteAllBytesAsync(_path, file.ToArray());
        return (await Backup.HashAsync(_path, 0, CancellationToken.None)).Hash;
    }

    private static string Revision(long main)
    {
        var bytes = new byte[17];
        BinaryPrimitives.WriteInt64BigEndian(bytes, main);
        bytes[8] = (byte)'_';
        return Encoding.Latin1.GetString(bytes);
    }
}
