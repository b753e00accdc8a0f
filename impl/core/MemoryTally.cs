using System.Runtime.CompilerServices;

namespace Vigil.Core;

/// <summary>The bytes of heap that some structures hold. Each structure adds and subtracts its own objects.</summary>
/// <remarks>The sizes are those of a 64-bit process. Guarded by the lock of the structures.</remarks>
internal sealed class MemoryTally
{
    /// <summary>The header of an array, including its length.</summary>
    private const int ArrayHeaderBytes = 24;

    public long Bytes { get; private set; }

    /// <summary>The size of an array. All empty arrays of a type are the same object, so they count as 0.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long SizeOf<T>(T[]? array) => SizeOfArray<T>(array?.Length ?? 0);

    /// <summary>The size of an array with a length.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long SizeOfArray<T>(int length) =>
        length == 0 ? 0 : (ArrayHeaderBytes + ((long)length * Unsafe.SizeOf<T>()) + 7) & ~7L;

    /// <summary>Adds bytes, or subtracts them if the amount is negative.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(long bytes) => Bytes += bytes;
}
