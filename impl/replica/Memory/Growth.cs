using Vigil.Core;

namespace Vigil.Replica;

/// <summary>The most data that a command adds to a store. A delete adds none, because its space is set aside.</summary>
/// <remarks>It is an upper bound for a write in progress. After the write, the store reports what it holds.</remarks>
/// <param name="Items">The number of versions and leases.</param>
/// <param name="KeyBytes">The total length of the keys of the versions.</param>
/// <param name="ValueBytes">The total length of the values, and of all other keys in the request.</param>
internal readonly record struct Growth(long Items, long KeyBytes, long ValueBytes)
{
    /// <summary>The bytes of an item's WAL entry, segment entry and tombstone, besides its key and value.</summary>
    private const int ItemDiskBytes = 160;

    /// <summary>The memory of a lease, or of a new key with its tombstone, besides the key's bytes.</summary>
    private const int ItemMemoryBytes = 320;

    /// <summary>The disk space in the WAL, in a segment, and for a later tombstone.</summary>
    public long DiskBytes => (Items * ItemDiskBytes) + (3 * KeyBytes) + (2 * ValueBytes);

    /// <summary>The memory in the index, and for a later tombstone.</summary>
    public long IndexBytes => (Items * ItemMemoryBytes) + (2 * KeyBytes);

    /// <summary>The bytes in a segment.</summary>
    public long SegmentBytes => Items == 0 ? 0 : RequestBytes;

    /// <summary>About the size of the request.</summary>
    public long RequestBytes => (Items * StoreFootprint.EntryBytes) + KeyBytes + ValueBytes;

    public static Growth operator +(Growth left, Growth right) =>
        new(left.Items + right.Items, left.KeyBytes + right.KeyBytes, left.ValueBytes + right.ValueBytes);

    public static Growth Of(StoreCommand command, WatchableStore store) => command switch
    {
        WriteCommand write => Of(write.Op, store),
        GrantLeaseCommand => new Growth(1, 0, 0),
        _ => default,
    };

    private static Growth Of(Op op, WatchableStore store) => op switch
    {
        PutOp put => new Growth(1, put.Key.Length, put.Value.Length + store.Costs.CountKeptBytes(put)),
        DeleteRangeOp delete => Of(delete.Range),
        RangeOp read => Of(read.Range),
        TxnOp txn => Of(txn, store),
        _ => default,
    };

    private static Growth Of(KeyRange range, long valueBytes = 0) =>
        new(0, 0, valueBytes + range.Key.Length + range.End.Length);

    /// <remarks>The WAL has both branches, and the comparisons.</remarks>
    private static Growth Of(TxnOp txn, WatchableStore store)
    {
        Growth growth = default;
        foreach (var compare in txn.Compares)
        {
            growth += Of(compare.Range, compare.Value.Length);
        }

        foreach (var op in txn.Success.Concat(txn.Failure))
        {
            growth += Of(op, store);
        }

        return growth;
    }
}
