using System.Runtime.InteropServices;

namespace Vigil.Sim.Engine;

/// <summary>A 64-bit hash of a sequence of numbers, which is the same in every process.</summary>
internal static class Hash64
{
    /// <summary>Appends a number to a hash, with the mixing function of SplitMix64.</summary>
    public static ulong Append(ulong hash, long value) =>
        SplitMix.Mix(unchecked((hash ^ (ulong)value) + SplitMix.Increment));

    /// <summary>Appends the length and the memory of a span to a hash. The items must have no padding.</summary>
    public static ulong Append<T>(ulong hash, ReadOnlySpan<T> items)
        where T : struct
    {
        var bytes = MemoryMarshal.AsBytes(items);
        hash = Append(hash, bytes.Length);
        foreach (var word in MemoryMarshal.Cast<byte, long>(bytes))
        {
            hash = Append(hash, word);
        }

        var lastWord = 0L;
        foreach (var remaining in bytes[^(bytes.Length % sizeof(long))..])
        {
            lastWord = (lastWord << 8) | remaining;
        }

        return Append(hash, lastWord);
    }
}
