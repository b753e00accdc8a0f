namespace Vigil.Core;

/// <summary>Counts the memory of an answer before it is allocated, and refuses one that is too large.</summary>
/// <remarks>
/// If the heap were filled until an allocation fails, the one that fails might be that of a write. Not thread-safe.
/// </remarks>
/// <param name="maxBytes">See <see cref="StoreOptions.AnswerBytesMax"/>.</param>
internal sealed class AnswerSize(long maxBytes)
{
    private long _bytes;

    /// <summary>The bytes that the answer may still take.</summary>
    public long RoomBytes => maxBytes - _bytes;

    /// <summary>Checks that there is room for memory that is only needed for a moment.</summary>
    /// <exception cref="InsufficientMemoryException">There is none.</exception>
    public void Check(long bytes)
    {
        if (bytes > RoomBytes)
        {
            throw new InsufficientMemoryException(
                $"the answer needs more than {maxBytes} bytes; ask for fewer keys at a time");
        }
    }

    /// <summary>Counts a part of the answer.</summary>
    /// <exception cref="InsufficientMemoryException">There is no room for it.</exception>
    public void Add(long bytes)
    {
        Check(bytes);
        _bytes += bytes;
    }
}
