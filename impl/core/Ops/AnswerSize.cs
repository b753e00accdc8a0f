namespace Vigil.Core;

/// <summary>Counts the memory of an answer before it is allocated, and refuses one that is too large.</summary>
/// <remarks>
/// If the heap were filled until an allocation fails, the one that fails might be that of a write. Not thread-safe.
/// </remarks>
internal sealed class AnswerSize(StoreOptions options, IResponseMemory? memory)
{
    private long _bytes;

    /// <summary>Whether a part was not read, because the memory for responses is in use.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>The bytes that the answer may still take.</summary>
    public long RoomBytes => options.AnswerBytesMax - _bytes;

    /// <inheritdoc cref="StoreScale.PieceBytes"/>
    public int PieceBytes => options.Scale.PieceBytes;

    /// <inheritdoc cref="StoreScale.CollectedAtOnce"/>
    public int KeysAtOnce => options.Scale.CollectedAtOnce;

    /// <inheritdoc cref="IResponseMemory.MayBeKept"/>
    public bool MayBeKept => memory?.MayBeKept != false;

    /// <inheritdoc cref="IResponseMemory.CanPin"/>
    public bool CanPin => memory?.CanPin == true;

    /// <summary>Reserves the memory for a longer list of a search's versions. Call it outside all locks.</summary>
    /// <param name="capacity">The capacity that the list has.</param>
    /// <param name="wanted">The capacity that the list should have.</param>
    /// <param name="itemBytes">The memory of an item.</param>
    /// <returns>The new capacity, which is enough for the next step; null if the memory is in use.</returns>
    public int? TryGrow(int capacity, long wanted, int itemBytes)
    {
        var granted = (int)Math.Min(wanted, (RoomBytes / IndexEntry.OverheadBytes) + KeysAtOnce);

        // A search holds its thread, so few short lists exist at a time.
        if (granted <= (options.AnswerBytesMax / 64 / IndexEntry.OverheadBytes) + KeysAtOnce)
        {
            return granted;
        }

        IsBusy |= memory?.TryReserveSearch((long)(granted - capacity) * itemBytes) == false;
        return IsBusy ? null : granted;
    }

    /// <summary>Checks that there is room for memory that is only needed for a moment.</summary>
    /// <exception cref="InsufficientMemoryException">There is none.</exception>
    public void Check(long bytes)
    {
        if (bytes > RoomBytes)
        {
            throw new InsufficientMemoryException(
                $"the response needs more than {options.AnswerBytesMax} bytes; request fewer keys at a time");
        }
    }

    /// <summary>Counts a part of the answer.</summary>
    /// <returns>False if the part must not be read. The other parts must still be counted.</returns>
    /// <exception cref="InsufficientMemoryException">There is no room for it.</exception>
    public bool TryAdd(long bytes)
    {
        Check(bytes);
        _bytes += bytes;
        IsBusy |= memory?.TryReserve(bytes) == false;
        return !IsBusy;
    }

    /// <summary>Like the other overload, for a part whose values are read while they are sent.</summary>
    public bool TryAdd(long bytes, PinnedPairs pairs)
    {
        Check(bytes);
        _bytes += bytes;
        IsBusy |= memory?.TryPin(pairs) != true;
        return !IsBusy;
    }
}
