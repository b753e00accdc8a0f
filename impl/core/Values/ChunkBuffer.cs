namespace Vigil.Core;

/// <summary>Bytes that are only appended to, in chunks, so that growing never copies them.</summary>
/// <remarks>One thread appends at a time. Any thread may read what was appended, also meanwhile.</remarks>
/// <param name="chunkBytes">The size of a chunk in bytes; at least 1.</param>
internal sealed class ChunkBuffer(int chunkBytes)
{
    private volatile byte[][] _chunks = [];

    public long Length { get; private set; }

    public long MemoryBytes => MemoryTally.SizeOf(_chunks)
        + ((Length + chunkBytes - 1) / chunkBytes * MemoryTally.SizeOfArray<byte>(chunkBytes));

    /// <summary>The content, in order.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Parts
    {
        get
        {
            for (var at = 0L; at < Length; at += chunkBytes)
            {
                yield return _chunks[at / chunkBytes].AsMemory(0, (int)Math.Min(chunkBytes, Length - at));
            }
        }
    }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var (chunk, at) = Math.DivRem(Length, chunkBytes);
            if (chunk == _chunks.Length)
            {
                var more = new byte[(2 * chunk) + 1][];
                _chunks.CopyTo(more, 0);
                _chunks = more;
            }

            var taken = Math.Min(bytes.Length, chunkBytes - (int)at);
            bytes[..taken].CopyTo((_chunks[chunk] ??= new byte[chunkBytes]).AsSpan((int)at));
            bytes = bytes[taken..];
            Length += taken;
        }
    }

    /// <summary>Refers to bytes without copying them; null if they are not in one chunk.</summary>
    public Bytes? Slice(int offset, int length)
    {
        var (chunk, at) = Math.DivRem(offset, chunkBytes);
        return length <= chunkBytes - at ? Bytes.Slice(_chunks[chunk], at, length) : (Bytes?)null;
    }

    /// <summary>Fills <paramref name="buffer"/> with the bytes from <paramref name="offset"/> on.</summary>
    public void Read(long offset, Span<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            var (chunk, at) = Math.DivRem(offset, chunkBytes);
            var taken = Math.Min(buffer.Length, chunkBytes - (int)at);
            _chunks[chunk].AsSpan((int)at, taken).CopyTo(buffer);
            buffer = buffer[taken..];
            offset += taken;
        }
    }
}
