using System.Buffers.Binary;

namespace Vigil.Replica;

/// <summary>
/// The input of a proof: parts, each preceded by its length, so that different lists never have the same encoding.
/// </summary>
/// <param name="room">The buffer, of the size that <see cref="SizeOf"/> returns.</param>
internal ref struct ProofText(Span<byte> room)
{
    private readonly Span<byte> _room = room;
    private int _length;

    /// <summary>The encoded parts.</summary>
    public readonly ReadOnlySpan<byte> Bytes => _room[.._length];

    /// <summary>The size of a number of parts with the given total length, in bytes.</summary>
    public static int SizeOf(int parts, int bytes) => (parts * sizeof(int)) + bytes;

    /// <summary>Adds a part.</summary>
    public void Add(scoped ReadOnlySpan<byte> part)
    {
        BinaryPrimitives.WriteInt32LittleEndian(_room[_length..], part.Length);
        part.CopyTo(_room[(_length + sizeof(int))..]);
        _length += sizeof(int) + part.Length;
    }

    /// <summary>Adds a number as a part of eight bytes.</summary>
    public void Add(ulong number)
    {
        Span<byte> part = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(part, number);
        Add(part);
    }
}
