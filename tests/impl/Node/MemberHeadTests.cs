using System.Buffers.Binary;
using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Replica;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>The head of a snapshot is written and read in parts, with the bytes of one protobuf message.</summary>
public sealed class MemberHeadTests
{
    [Theory]
    [InlineData(0, 1)]
    [InlineData(3, 1)]
    [InlineData(5000, 7)]
    [InlineData(5000, 1_000_000)]
    public void Writes_back_the_bytes_of_the_whole_message(int leases, int partBytes)
    {
        var state = Generate(leases);
        var snapshot = Read(BytesOf(state), partBytes);
        Assert.Equal(leases, snapshot.Store.Metadata.Leases.Count);
        Assert.Equal(BytesOf(state), Join(snapshot.Write()));
        Assert.Equal(BytesOf(state).Length, snapshot.Length);

        state.Store = null;
        var (length, parts) = snapshot.Export();
        var exported = Join(parts);
        Assert.Equal(length, exported.Length);
        Assert.Equal(BytesOf(state), exported[..BytesOf(state).Length]);
        Assert.Equal(snapshot.Store.Metadata.Leases, Read(exported, partBytes).Store.Metadata.Leases);
    }

    [Fact]
    public void Accepts_a_changed_head_only_if_protobuf_reads_the_same_from_it()
    {
        var original = Generate(leases: 3).ToByteArray();
        var rejected = 0;
        foreach (var (at, bit) in Enumerable.Range(0, 8 * original.Length).Select(i => Math.DivRem(i, 8)))
        {
            byte[] bytes = [.. original];
            bytes[at] ^= (byte)(1 << bit);
            var reader = new MemberHeadReader(bytes.Length);
            Array.ForEach([.. bytes.Chunk(5)], part => reader.Add(part));
            try
            {
                var (head, _, leases, times) = reader.End();
                var wanted = MemberState.Parser.ParseFrom(bytes);
                Assert.Equal(wanted.Store?.Leases.Select(one => one.Id) ?? [], leases.Select(one => one.Id));
                Assert.Equal(wanted.Leases?.Times.Select(KeptTime.Of) ?? [], times?.Times.ToList() ?? []);
                (wanted.Store, wanted.Leases) = (null, null);
                Assert.Equal(wanted.ToByteArray(), head.ToByteArray());
            }
            catch (InvalidDataException)
            {
                rejected++;
            }
        }

        Assert.InRange(rejected, 1, (8 * original.Length) - 1);
    }

    [Fact]
    public void Reading_allocates_one_compact_copy_of_the_leases_and_writing_allocates_none()
    {
        const int Leases = 100_000;
        var bytes = BytesOf(Generate(Leases));
        var snapshot = Read(bytes, 1 << 16);

        Assert.InRange(CountAllocatedBytes(() => Read(bytes, 1 << 16).Length), 49 * Leases, 55 * Leases);
        Assert.InRange(CountAllocatedBytes(() => snapshot.Write().Sum(part => part.Length)), 1, 400_000);
        Assert.InRange(CountAllocatedBytes(() => snapshot.Export().Parts.Sum(part => part.Length)), 1, 400_000);
    }

    /// <summary>A state with fields before and after the leases, and with numbers of all lengths.</summary>
    private static MemberState Generate(int leases)
    {
        var random = new Random(leases);
        var state = new MemberState
        {
            Members = { new Api.Member { ID = 5, Name = "first" } },
            Applied = 9,
            Versions = { [5] = 2 },
            Store = new KeptStore { Revision = 1, Grants = leases },
            Leases = new LeaseTimes { Term = leases },
            AutomaticAlarms = { 5 },
            IsCopy = true,
        };
        for (var i = 0; i < leases; i++)
        {
            state.Store.Leases.Add(new KeptLease { Id = Next(), Seconds = Next(), Grant = Next() });
            state.Leases.Times.Add(
                new LeaseTime { Id = Next(), Grant = Next(), Milliseconds = Next(), Extended = i % 2 == 0 });
        }

        return state;

        long Next() => random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64);
    }

    private static byte[] BytesOf(MemberState state)
    {
        byte[] bytes = [0, 0, 0, 0, .. state.ToByteArray()];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, bytes.Length - 4);
        return bytes;
    }

    private static byte[] Join(IEnumerable<ReadOnlyMemory<byte>> parts) => [.. parts.SelectMany(one => one.ToArray())];

    private static MemberSnapshot Read(byte[] bytes, int partBytes)
    {
        var reader = MemberSnapshotReader.Create(bytes.Length);
        for (var at = 0; at < bytes.Length; at += partBytes)
        {
            reader.Add(bytes.AsSpan(at, Math.Min(partBytes, bytes.Length - at)));
        }

        return (MemberSnapshot)reader.End();
    }

    private static long CountAllocatedBytes(Func<long> action)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        action();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
