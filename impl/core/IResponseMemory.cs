namespace Vigil.Core;

/// <summary>The memory for the responses of one call.</summary>
internal interface IResponseMemory
{
    /// <summary>Whether the call can send <see cref="PinnedPairs"/>.</summary>
    bool CanPin => false;

    /// <summary>Whether the responses go to a program, which may keep them. A server only encodes them.</summary>
    bool MayBeKept => false;

    /// <summary>Reserves memory for pairs before they are read. May be called under the store's lock.</summary>
    /// <returns>False if the memory is in use. The bytes then count towards what the caller has to wait for.</returns>
    bool TryReserve(long bytes);

    /// <summary>
    /// Like <see cref="TryReserve"/>, for the list of a search. The pairs that the search finds then reuse this
    /// reservation. Call it outside all locks.
    /// </summary>
    bool TryReserveSearch(long bytes) => true;

    /// <summary>Like <see cref="TryReserve"/>, for pairs that stay readable until the call has ended.</summary>
    bool TryPin(PinnedPairs pairs) => false;
}
