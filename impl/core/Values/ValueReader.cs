using System.Buffers.Binary;
using Vigil.Seams;

namespace Vigil.Core;

/// <summary>Reads values from segments, and checks them. Reads ahead while they follow each other in a file.</summary>
/// <remarks>Not thread-safe. Outside the store's lock, hold a pin: see <see cref="ReadPins"/>.</remarks>
internal sealed class ValueReader
{
    private const int MinWindowBytes = 4 << 10;
    private const int MaxWindowBytes = 64 << 10;

    /// <summary>The segment of the last value that came from a file, and where that value ended.</summary>
    private ValueSegment? _segment;
    private long _end;

    /// <summary>What was read ahead in that segment, and from where.</summary>
    private byte[] _window = [];
    private (long From, long To) _windowed;
    private byte[] _borrowed = [];

    /// <summary>The number of values that were read from files.</summary>
    public long FileReads { get; private set; }

    /// <summary>The bytes that the caller is about to read, which saves reading ahead in small steps.</summary>
    public long ExpectedBytes { get; set; }

    public KeyValue Read(in IndexEntry entry) => entry.With(ReadValue(entry));

    /// <summary>Returns a value, which may be a part of its segment's memory.</summary>
    public Bytes ReadValue(in IndexEntry entry) => entry.Version.Segment.Slice(entry.Version) ?? CopyValue(entry);

    /// <summary>Returns a value in an array of its own, for whoever may keep it for long.</summary>
    public Bytes CopyValue(in IndexEntry entry)
    {
        var length = entry.Version.Length;
        return length == 0
            ? default
            : ReadInto(LargeAllocation.NewBuffer(ValueSegment.StoredBytes(length)), entry);
    }

    /// <summary>Returns a value that is only valid until the next call.</summary>
    public Bytes Borrow(in IndexEntry entry)
    {
        if (entry.Version.Segment.Slice(entry.Version) is { } inMemory)
        {
            return inMemory;
        }

        return ReadInto(GetBorrowed(ValueSegment.StoredBytes(entry.Version.Length)), entry);
    }

    /// <summary>Reads a value in pieces, each of which is only valid until the next read.</summary>
    /// <remarks>The checksum is verified before the last piece is returned.</remarks>
    public IEnumerable<Bytes> BorrowPieces(IndexEntry entry, int pieceBytes)
    {
        var version = entry.Version;
        var sum = ValueSegment.SumOf(version.Revision, []);
        var done = 0;
        while (done < version.Length)
        {
            var length = Math.Min(pieceBytes, version.Length - done);
            var isLast = done + length == version.Length;
            var buffer = GetBorrowed(ValueSegment.StoredBytes(length));
            Fill(version.Segment, version.Offset + done, buffer.AsSpan(0, ValueSegment.StoredBytes(length)));
            sum = StoreHash.Add(sum, buffer.AsSpan(0, length));
            if (isLast)
            {
                CheckSum(entry, sum, buffer.AsSpan(length));
            }

            done += length;
            yield return Bytes.Slice(buffer, 0, length);
        }
    }

    /// <summary>Returns the last value of <see cref="Borrow"/> in a form that stays valid.</summary>
    public Bytes Retain(Bytes value) => value.Span.Overlaps(_borrowed) ? Bytes.Copy(value.Span) : value;

    private static void CheckSum(in IndexEntry entry, uint actual, ReadOnlySpan<byte> stored)
    {
        if (actual != BinaryPrimitives.ReadUInt32LittleEndian(stored))
        {
            var version = entry.Version;
            throw version.Segment.Damaged(
                version.Offset, $"the checksum of the value of revision {version.Revision} is wrong", entry.Key);
        }
    }

    private byte[] GetBorrowed(int bytes) =>
        _borrowed = bytes > _borrowed.Length ? LargeAllocation.NewBuffer(bytes) : _borrowed;

    private Bytes ReadInto(byte[] buffer, in IndexEntry entry)
    {
        var version = entry.Version;
        var stored = buffer.AsSpan(0, ValueSegment.StoredBytes(version.Length));
        var value = Bytes.Slice(buffer, 0, version.Length);
        Fill(version.Segment, version.Offset, stored);
        CheckSum(entry, ValueSegment.SumOf(version.Revision, value.Span), stored[version.Length..]);
        return value;
    }

    private void Fill(ValueSegment segment, long offset, Span<byte> stored)
    {
        if (segment.IsInMemory)
        {
            segment.Read(offset, stored);
            return;
        }

        FileReads++;
        var follows = segment == _segment && offset == _end;
        _windowed = segment == _segment ? _windowed : default;
        (_segment, _end) = (segment, offset + stored.Length);
        if (offset < _windowed.From || _end > _windowed.To)
        {
            if (!follows || stored.Length > MaxWindowBytes / 4)
            {
                segment.Read(offset, stored);
                return;
            }

            var wanted = Math.Max(ExpectedBytes, Math.Max(4 * stored.Length, 2 * _window.Length));
            ReadAhead(segment, offset, (int)Math.Clamp(wanted, MinWindowBytes, MaxWindowBytes));
        }

        _window.AsSpan((int)(offset - _windowed.From), stored.Length).CopyTo(stored);
    }

    private void ReadAhead(ValueSegment segment, long offset, int bytes)
    {
        _window = bytes > _window.Length ? LargeAllocation.NewBuffer(bytes) : _window;
        _windowed = default;
        bytes = (int)Math.Min(bytes, segment.ValueBytes - offset);
        segment.Read(offset, _window.AsSpan(0, bytes));
        _windowed = (offset, offset + bytes);
    }
}
