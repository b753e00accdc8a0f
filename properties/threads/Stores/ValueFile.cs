using Vigil.Core;

namespace Vigil.Properties.Threads.Stores;

/// <summary>The file of a segment, in memory. Reading it fails after it is deleted.</summary>
internal sealed class ValueFile(ValueSegment segment, long number) : IValueFile
{
    private volatile byte[]? _bytes = [.. segment.Parts.SelectMany(static part => part.ToArray())];

    public long Number => number;

    public void Delete() => _bytes = null;

    public void Read(long offset, Span<byte> buffer)
    {
        var bytes = _bytes;
        Assert.True(bytes is not null, "A value file was read after its deletion.");
        bytes.AsSpan((int)offset, buffer.Length).CopyTo(buffer);
    }

    public Exception Damaged(long offset, string trouble, Bytes? key = null) => new InvalidDataException(trouble);
}
