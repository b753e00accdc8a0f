using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>The most data that commands add to a store. Deletes add none, because their space is reserved.</summary>
/// <param name="Items">The number of versions and leases.</param>
/// <param name="KeyBytes">The total length of the keys.</param>
/// <param name="ValueBytes">The total length of the values.</param>
internal readonly record struct Growth(long Items, long KeyBytes, long ValueBytes)
{
    /// <summary>The bytes of an item's WAL entry, segment entry and tombstone, besides its key and value.</summary>
    private const int ItemDiskBytes = 160;

    /// <summary>The disk space in the WAL, in a segment, and for a later tombstone.</summary>
    public long DiskBytes => (Items * ItemDiskBytes) + (3 * KeyBytes) + (2 * ValueBytes);

    public static Growth operator +(Growth left, Growth right) =>
        new(left.Items + right.Items, left.KeyBytes + right.KeyBytes, left.ValueBytes + right.ValueBytes);

    public static Growth operator -(Growth left, Growth right) =>
        new(left.Items - right.Items, left.KeyBytes - right.KeyBytes, left.ValueBytes - right.ValueBytes);

    public static Growth Of(StoreCommand command, WatchableStore store) => command switch
    {
        WriteCommand write => Of(write.Op, store),
        GrantLeaseCommand => new Growth(1, 0, 0),
        _ => default,
    };

    /// <summary>The footprint of a store after this growth, if every item is a new key.</summary>
    public StoreFootprint AddTo(StoreFootprint store) => store with
    {
        Versions = store.Versions + Items,
        Keys = store.Keys + Items,
        LiveKeys = store.LiveKeys + Items,
        KeyBytes = store.KeyBytes + KeyBytes,
        UnflushedBytes = store.UnflushedBytes + (Items * StoreFootprint.EntryBytes) + KeyBytes + ValueBytes,
    };

    private static Growth Of(Op op, WatchableStore store) => op switch
    {
        PutOp put => new Growth(1, put.Key.Length, put.Value.Length + store.CountKeptBytes(put)),
        TxnOp txn => Of(txn, store),
        _ => default,
    };

    /// <remarks>The WAL has both branches, and the values of the comparisons.</remarks>
    private static Growth Of(TxnOp txn, WatchableStore store)
    {
        var growth = new Growth(0, 0, txn.Compares.Sum(static compare => (long)compare.Value.Length));
        foreach (var op in txn.Success.Concat(txn.Failure))
        {
            growth += Of(op, store);
        }

        return growth;
    }
}
