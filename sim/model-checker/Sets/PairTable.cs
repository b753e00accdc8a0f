using System.Numerics;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.ModelChecker;

/// <summary>Maps pairs of numbers to values. The first number of a pair is never 0.</summary>
/// <remarks>A lookup usually reads one cache line, where a dictionary reads two.</remarks>
/// <param name="isCache">Whether the table forgets everything when it has become large.</param>
internal sealed class PairTable<T>(bool isCache)
    where T : struct
{
    private const int MaxCacheLength = 1 << 23;

    private Entry[] _entries = new Entry[1024];
    private int _count;

    /// <summary>All pairs with their values.</summary>
    public IEnumerable<Entry> Entries => _entries.Where(static entry => entry.First != 0);

    /// <summary>Gets the value of a pair, and returns whether there is one.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryGet(int first, int second, out T value)
    {
        ref var entry = ref Find(first, second);
        value = entry.Value;
        return entry.First != 0;
    }

    /// <summary>Adds a pair that has no value yet, and returns the value.</summary>
    public T Add(int first, int second, T value)
    {
        if (_count > _entries.Length / 2)
        {
            MakeRoom();
        }

        _count++;
        Find(first, second) = new Entry(first, second, value);
        return value;
    }

    /// <summary>Removes all pairs.</summary>
    public void Clear()
    {
        Array.Clear(_entries);
        _count = 0;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ref Entry Find(int first, int second)
    {
        var (entries, mask) = (_entries, _entries.Length - 1);
        var hash = unchecked(((ulong)first * 0x9E3779B97F4A7C15) + ((ulong)second * 0xC2B2AE3D27D4EB4F));
        var index = (int)(hash >> BitOperations.LeadingZeroCount((ulong)mask));
        while (entries[index].First != 0 && (entries[index].First != first || entries[index].Second != second))
        {
            index = (index + 1) & mask;
        }

        return ref entries[index];
    }

    private void MakeRoom()
    {
        if (isCache && _entries.Length == MaxCacheLength)
        {
            Clear();
            return;
        }

        (var old, _entries) = (_entries, new Entry[2 * _entries.Length]);
        foreach (var entry in old)
        {
            if (entry.First != 0)
            {
                Find(entry.First, entry.Second) = entry;
            }
        }
    }

    /// <summary>A pair with its value.</summary>
    public readonly record struct Entry(int First, int Second, T Value);
}
