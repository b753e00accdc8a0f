using Vigil.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Storage;

/// <summary>Tests the validation of a WAL batch header.</summary>
public sealed class BatchHeaderTests
{
    private const uint SegmentChecksum = 7;

    private static readonly BatchHeader Header =
        new(Number: 3, Offset: 1024, SyncedTo: 512, Length: 100, PreviousSum: 5, BodySum: 6, Frames: 2);

    private readonly byte[] _bytes = new byte[BatchHeader.Bytes];

    public BatchHeaderTests() => Header.Write(_bytes, SegmentChecksum);

    [Fact]
    public void An_intact_header_is_read() => Assert.Equal(Header, Read(_bytes));

    /// <summary>This includes the bits of the magic number, which the checksum doesn't cover.</summary>
    [Fact]
    public void A_header_with_any_bit_flipped_is_rejected() => Assert.All(Enumerable.Range(0, 8 * _bytes.Length), bit =>
    {
        byte[] damaged = [.. _bytes];
        damaged[bit / 8] ^= (byte)(1 << (bit % 8));
        Assert.Null(Read(damaged));
    });

    [Fact]
    public void A_truncated_header_is_rejected() =>
        Assert.All(Enumerable.Range(0, _bytes.Length), length => Assert.Null(Read(_bytes.AsSpan(0, length))));

    private static BatchHeader? Read(ReadOnlySpan<byte> bytes) =>
        BatchHeader.Read(bytes, Header.Offset, SegmentChecksum, out _);
}
