using Vigil.Seams;

namespace Vigil.Core;

/// <summary>The index of a segment in memory. It refers to the store's long keys instead of copying them.</summary>
/// <remarks>One thread appends at a time. Any thread may read once the appending has ended.</remarks>
/// <param name="chunkBytes">The size of a chunk in bytes; at least 1.</param>
internal sealed class IndexBuffer(int chunkBytes)
{
    /// <summary>The most memory that a reference takes, including the spare capacity of its list.</summary>
    public const int ReferenceBytes = 48;

    private readonly ChunkBuffer _copied = new(chunkBytes);
    private readonly List<Reference> _references = [];

    /// <summary>The length of the content, including the keys that it refers to.</summary>
    public int Length { get; private set; }

    public long MemoryBytes => _copied.MemoryBytes + MemoryTally.SizeOfArray<Reference>(_references.Capacity);

    /// <summary>The content, in order.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Parts => _references.Count == 0 ? _copied.Parts : Assemble();

    public void Append(ReadOnlySpan<byte> bytes)
    {
        _copied.Append(bytes);
        Length += bytes.Length;
    }

    /// <summary>Appends bytes that never change, without copying them.</summary>
    public void Refer(Bytes bytes)
    {
        LargeAllocation.Reserve(_references, added: 1);
        _references.Add(new Reference(Length, (int)_copied.Length, bytes));
        Length += bytes.Length;
    }

    /// <summary>Fills <paramref name="buffer"/> with the content from <paramref name="offset"/> on.</summary>
    public void Read(int offset, Span<byte> buffer)
    {
        for (var next = CountBefore(offset); !buffer.IsEmpty; next++)
        {
            // The content alternates between copied bytes and references.
            var (start, copiedStart, bytes) = next < _references.Count
                ? _references[next]
                : new Reference(Length, (int)_copied.Length, default);
            var copied = Math.Clamp(start - offset, 0, buffer.Length);
            _copied.Read(copiedStart - (start - offset), buffer[..copied]);
            var rest = bytes.Span[Math.Max(0, offset - start)..];
            var referred = Math.Min(rest.Length, buffer.Length - copied);
            rest[..referred].CopyTo(buffer[copied..]);
            buffer = buffer[(copied + referred)..];
            offset += copied + referred;
        }
    }

    /// <summary>Counts the references that end at or before an offset.</summary>
    private int CountBefore(int offset)
    {
        int low = 0, high = _references.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _references[middle].End <= offset ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private IEnumerable<ReadOnlyMemory<byte>> Assemble()
    {
        for (var offset = 0; offset < Length; offset += chunkBytes)
        {
            var part = new byte[Math.Min(chunkBytes, Length - offset)];
            Read(offset, part);
            yield return part;
        }
    }

    /// <param name="Start">The position of the bytes in the content.</param>
    /// <param name="CopiedStart">The number of copied bytes before them.</param>
    /// <param name="Bytes">The bytes.</param>
    private readonly record struct Reference(int Start, int CopiedStart, Bytes Bytes)
    {
        public int End => Start + Bytes.Length;
    }
}
