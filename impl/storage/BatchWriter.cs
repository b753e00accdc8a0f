using System.Buffers.Binary;
using Vigil.Raft;
using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>Builds batches in a reusable buffer, so that an entry's data are copied only once.</summary>
internal sealed class BatchWriter(StorageScale scale)
{
    private byte[] _buffer = new byte[64 << 10];

    /// <summary>The last buffer that was small enough to keep, while a larger one is in use.</summary>
    private byte[]? _kept;
    private int _end = BatchHeader.Bytes;

    /// <summary>The number of frames in the batch.</summary>
    public int Frames { get; private set; }

    /// <summary>Whether the next frame must go into a new batch.</summary>
    public bool IsFull => _end > scale.BatchBytes;

    public void Add(HardState state)
    {
        var bytes = Reserve(BatchFrame.HardStateBytes);
        bytes[0] = (byte)BatchFrameKind.HardState;
        BinaryPrimitives.WriteInt64LittleEndian(bytes[1..], state.Term);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[9..], state.Vote);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[17..], state.Commit);
    }

    public void Add(Entry entry)
    {
        var data = entry.Data.Span;
        var bytes = Reserve(BatchFrame.EntryBytes + data.Length);
        bytes[0] = (byte)BatchFrameKind.Entry;
        bytes[1] = (byte)entry.Kind;
        BinaryPrimitives.WriteInt64LittleEndian(bytes[2..], entry.Term);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[10..], entry.Index);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[18..], data.Length);
        data.CopyTo(bytes[BatchFrame.EntryBytes..]);
    }

    /// <summary>Completes the batch. The result is valid until the next frame is added.</summary>
    public ReadOnlyMemory<byte> Close(
        long number, long offset, long syncedTo, uint previousSum, uint seed, out uint sum)
    {
        var length = _end - BatchHeader.Bytes;
        var body = _buffer.AsSpan(BatchHeader.Bytes, length);
        var header = new BatchHeader(
            number, offset, syncedTo, length, previousSum, Checksum.Add(~seed, body), Frames);
        sum = header.Write(_buffer, seed);
        var whole = (int)(header.End - offset);
        Grow(whole);
        _buffer.AsSpan(_end, whole - _end).Clear();
        Frames = 0;
        _end = BatchHeader.Bytes;
        return _buffer.AsMemory(0, whole);
    }

    /// <summary>Discards the frames of an incomplete batch.</summary>
    public void Reset()
    {
        Frames = 0;
        _end = BatchHeader.Bytes;
        (_buffer, _kept) = (_kept ?? _buffer, null);
    }

    private Span<byte> Reserve(int length)
    {
        Grow(_end + length);
        var bytes = _buffer.AsSpan(_end, length);
        _end += length;
        Frames++;
        return bytes;
    }

    private void Grow(int length)
    {
        if (length > _buffer.Length)
        {
            // A large entry must not double the buffer for the padding that follows it.
            var padded = (long)length + SegmentHeader.SectorBytes;
            var doubled = Math.Min(
                2L * _buffer.Length, padded <= scale.KeptBytes ? scale.KeptBytes : 2L * scale.BatchBytes);
            var size = (int)Math.Min(Array.MaxLength, Math.Max(padded, doubled));
            _kept ??= size > scale.KeptBytes ? _buffer : null;
            var larger = LargeAllocation.NewArray<byte>(size);
            _buffer.CopyTo(larger, 0);
            _buffer = larger;
        }
    }
}
