using System.Runtime.CompilerServices;

namespace Vigil.Core;

/// <summary>The totals of a set of keys.</summary>
/// <param name="Count">The number of keys.</param>
/// <param name="Bytes">Their total length.</param>
/// <param name="SegmentBytes">The memory that they take in a segment, which copies only the short keys.</param>
internal readonly record struct KeyTotals(long Count, long Bytes, long SegmentBytes)
{
    /// <summary>What a tombstone for each key counts toward the size of a store.</summary>
    public long TombstoneBytes => (Count * IndexEntry.OverheadBytes) + Bytes;

    /// <summary>The totals of one key.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static KeyTotals Of(int length, StoreScale scale) =>
        new(1, length, scale.HasOwnArray(length) ? IndexBuffer.ReferenceBytes : length);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static KeyTotals operator +(KeyTotals left, KeyTotals right) =>
        new(left.Count + right.Count, left.Bytes + right.Bytes, left.SegmentBytes + right.SegmentBytes);

    public static KeyTotals operator -(KeyTotals left, KeyTotals right) =>
        new(left.Count - right.Count, left.Bytes - right.Bytes, left.SegmentBytes - right.SegmentBytes);
}
