using System.Buffers.Binary;
using Vigil.Core;

namespace Vigil.Storage;

/// <summary>CRC-32C (Castagnoli), hardware-accelerated if possible.</summary>
internal static class Checksum
{
    /// <summary>Updates a checksum with <paramref name="bytes"/>. The initial seed must not be 0.</summary>
    /// <remarks>With 0, the checksum of zeros would be 0, so a page that was never written would seem valid.</remarks>
    public static uint Add(uint sum, ReadOnlySpan<byte> bytes) => StoreHash.Add(sum, bytes);

    /// <summary>Computes the checksum of <paramref name="bytes"/>.</summary>
    public static uint Of(ReadOnlySpan<byte> bytes) => ~Add(uint.MaxValue, bytes);

    /// <summary>The parts, followed by the 4 bytes of their checksum, little-endian.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Append(IEnumerable<ReadOnlyMemory<byte>> parts)
    {
        var sum = uint.MaxValue;
        foreach (var part in parts)
        {
            sum = Add(sum, part.Span);
            yield return part;
        }

        var end = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(end, ~sum);
        yield return end;
    }
}
