using System.Runtime.InteropServices;
using Google.Protobuf;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>
/// Converts between the store's bytes and those of Protocol Buffers. Both are immutable, so no copy is needed.
/// </summary>
internal static class WireBytes
{
    public static ByteString ToWire(this Bytes bytes) =>
        bytes.IsEmpty ? ByteString.Empty : UnsafeByteOperations.UnsafeWrap(bytes.Memory);

    public static Bytes ToStore(this ByteString wire)
    {
        if (wire.IsEmpty)
        {
            return Bytes.Empty;
        }

        // A slice would keep its whole array alive as long as the key exists, so it is copied.
        return MemoryMarshal.TryGetArray(wire.Memory, out var segment)
            && segment is { Offset: 0, Array: { } array } && array.Length == segment.Count
            ? Bytes.Wrap(array)
            : Bytes.Copy(wire.Span);
    }

    public static KeyRange ToRange(ByteString key, ByteString rangeEnd) => new(key.ToStore(), rangeEnd.ToStore());
}
