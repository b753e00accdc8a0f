namespace Vigil.Core;

/// <summary>Counts the memory of an answer before it is allocated, and refuses one that is too large.</summary>
/// <remarks>
/// If the heap were filled until an allocation fails, the one that fails might be that of a write. Not thread-safe.
/// </remarks>
internal sealed class AnswerSize(StoreOptions options, IResponseMemory? memory) : IDisposable
{
    private long _bytes;

    /// <summary>The turn of a large search, once this answer has taken it.</summary>
    private object? _turn;

    /// <summary>Whether a part was not read, because the memory for responses is in use.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>The bytes that the answer may still take.</summary>
    public long RoomBytes => options.AnswerBytesMax - _bytes;

    /// <summary>Whether no other large search runs until this answer is disposed.</summary>
    public bool HasTurn => _turn is not null;

    /// <summary>The versions that a search may keep now.</summary>
    public long RoomVersions => (HasTurn ? RoomBytes : options.AnswerBytesMax / 64) / IndexEntry.OverheadBytes;

    /// <inheritdoc cref="StoreScale.PieceBytes"/>
    public int PieceBytes => options.Scale.PieceBytes;

    /// <inheritdoc cref="StoreScale.CollectedAtOnce"/>
    public int KeysAtOnce => options.Scale.CollectedAtOnce;

    /// <inheritdoc cref="IResponseMemory.MayBeKept"/>
    public bool MayBeKept => memory?.MayBeKept != false;

    /// <inheritdoc cref="IResponseMemory.CanPin"/>
    public bool CanPin => memory?.CanPin == true;

    /// <summary>Blocks a search that has become large until no other one runs. Call it outside all locks.</summary>
    /// <remarks>A search can only reserve memory at its end, when it knows its result. It never waits before.</remarks>
    public void TakeTurnIfLarge(object turn, long versions)
    {
        if (!HasTurn && versions > RoomVersions)
        {
            Monitor.Enter(turn);
            _turn = turn;
        }
    }

    public void Dispose()
    {
        if (_turn is not null)
        {
            Monitor.Exit(_turn);
            _turn = null;
        }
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
