namespace Vigil.Replica;

/// <summary>The memory of one or more stores, in bytes.</summary>
/// <param name="Held">The index, the leases, and values without a disk.</param>
/// <param name="Claimed"><paramref name="Held"/>, and what is set aside for deletes and for writes in progress.</param>
/// <param name="Buffers">The unflushed values and unread events, which a store can give back.</param>
/// <param name="Calls">The requests of the writes in progress.</param>
/// <param name="Watches">The watches without their events.</param>
internal readonly record struct StoreUse(long Held, long Claimed, long Buffers, long Calls, long Watches)
{
    /// <summary>The memory that is allocated now.</summary>
    public long Allocated => Held + Buffers + Calls + Watches;

    public static StoreUse operator +(StoreUse left, StoreUse right) => new(
        left.Held + right.Held,
        left.Claimed + right.Claimed,
        left.Buffers + right.Buffers,
        left.Calls + right.Calls,
        left.Watches + right.Watches);

    public static StoreUse operator -(StoreUse left, StoreUse right) =>
        left + new StoreUse(-right.Held, -right.Claimed, -right.Buffers, -right.Calls, -right.Watches);
}
