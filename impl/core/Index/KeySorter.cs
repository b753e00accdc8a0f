using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Vigil.Core;

/// <summary>Sorts the IDs of distinct keys into key order.</summary>
/// <remarks>
/// Comparing two keys costs several cache misses. The sorter therefore copies a few bytes of each key into a number,
/// and sorts the numbers. Keys with the same number are then sorted by their following bytes.
/// </remarks>
internal static class KeySorter
{
    /// <summary>The bytes of a key in each number. The last byte of the number says how many of them exist.</summary>
    private const int DigitBytes = sizeof(ulong) - 1;

    /// <param name="table">The keys.</param>
    /// <param name="ids">The IDs to sort.</param>
    /// <param name="digits">Scratch space that is at least as long as <paramref name="ids"/>.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Sort(KeyTable table, Span<int> ids, Span<ulong> digits)
    {
        // The keys of a group have their first Depth bytes in common.
        var groups = new Stack<(int Start, int End, int Depth)>();
        groups.Push((0, ids.Length, 0));
        while (groups.TryPop(out var group))
        {
            var (start, end, depth) = group;
            for (var i = start; i < end; i++)
            {
                digits[i] = DigitOf(table.KeyOf(ids[i]).Span[depth..]);
            }

            SortByDigit(digits[start..end], ids[start..end]);
            for (var next = start + 1; next <= end; next++)
            {
                if (next == end || digits[next] != digits[start])
                {
                    if (next - start > 1)
                    {
                        groups.Push((start, next, depth + DigitBytes));
                    }

                    start = next;
                }
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong DigitOf(ReadOnlySpan<byte> rest)
    {
        if (rest.Length > DigitBytes)
        {
            return BinaryPrimitives.ReadUInt64BigEndian(rest) | byte.MaxValue;
        }

        var digit = (ulong)rest.Length;
        for (var i = 0; i < rest.Length; i++)
        {
            digit |= (ulong)rest[i] << (8 * (DigitBytes - i));
        }

        return digit;
    }

    /// <summary>Skips the sort if the keys were written in order, which is common.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void SortByDigit(Span<ulong> digits, Span<int> ids)
    {
        for (var i = 1; i < digits.Length; i++)
        {
            if (digits[i - 1] > digits[i])
            {
                digits.Sort(ids);
                return;
            }
        }
    }
}
