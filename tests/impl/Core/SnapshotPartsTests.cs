using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>A snapshot can be read in parts of any length, and damage is found in any of them.</summary>
public sealed class SnapshotPartsTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(500)]
    [InlineData(100_000)]
    public void Reads_the_same_in_parts_of_any_length(int length)
    {
        var wanted = Lived();
        var found = Read(BytesOf(wanted), length);
        Assert.Equal(wanted.Revision, found.Revision);
        Assert.Equal(wanted.CompactRevision, found.CompactRevision);
        Assert.Equal(wanted.Leases, found.Leases);
        Assert.Equal(wanted.Grants, found.Grants);
        Assert.Equal(BytesOf(wanted), BytesOf(found));
    }

    [Fact]
    public void Reports_damage_at_every_byte()
    {
        var bytes = BytesOf(Lived());
        for (var at = 0; at < bytes.Length; at++)
        {
            bytes[at] ^= 0x80;
            var refusal = Assert.Throws<InvalidDataException>(() => Read(bytes, 300));
            Assert.Contains(at < 8 ? "VIGILSN2" : "checksum", refusal.Message, StringComparison.Ordinal);
            bytes[at] ^= 0x80;
        }

        Assert.Throws<InvalidDataException>(() => Read(bytes[..^1], 300));
        Assert.Throws<InvalidDataException>(() => Read([.. bytes, 1], 300));
    }

    private static StoreSnapshot Lived()
    {
        var store = new WatchableStore();
        store.Apply(new GrantLeaseCommand(5, 60));
        for (var i = 0; i < 12; i++)
        {
            store.Apply(new WriteCommand(new PutOp($"key{i % 5}", Bytes.Wrap(new byte[i * 40])) { Lease = i % 2 * 5 }));
        }

        store.Apply(new CompactCommand(7));
        store.Apply(new WriteCommand(new DeleteRangeOp(KeyRange.Exact("key1"))));
        return store.ReadSnapshot().Value;
    }

    private static byte[] BytesOf(StoreSnapshot snapshot) =>
        [.. SnapshotFormat.Write(snapshot).SelectMany(part => part.ToArray())];

    private static StoreSnapshot Read(byte[] bytes, int length) =>
        SnapshotFormat.Read(bytes.Chunk(length).Select(static part => (ReadOnlyMemory<byte>)part), bytes.Length);
}
