namespace Vigil.Core;

/// <summary>Counts the memory of an answer before it is allocated, and refuses one that is too large.</summary>
/// <remarks>
/// If the heap were filled until an allocation fails, the one that fails might be that of a write. Not thread-safe.
/// </remarks>
internal sealed class AnswerSize(StoreOptions options)
{
    private long _bytes;

    /// <summary>The bytes that the answer may still take.</summary>
    public long RoomBytes => options.AnswerBytesMax - _bytes;

    /// <summary>Checks that there is room for memory that is only needed for a moment.</summary>
    /// <exception cref="InsufficientMemoryException">There is none.</exception>
    public void Check(long bytes)
    {
        if (bytes > RoomBytes)
        {
            throw new InsufficientMemoryException(
                $"the answer needs more than {options.AnswerBytesMax} bytes; ask for fewer keys at a time");
        }
    }

    /// <summary>Counts a part of the answer. Call it outside the store's lock.</summary>
    /// <exception cref="InsufficientMemoryException">There is no room for it.</exception>
    public void Add(long bytes)
    {
        Check(bytes);
        options.AnswerMemory?.Reserve(bytes);
        _bytes += bytes;
    }
}
