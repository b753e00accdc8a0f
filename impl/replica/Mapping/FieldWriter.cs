using System.Buffers;
using System.Numerics;

namespace Vigil.Replica;

/// <summary>Writes fields of Protocol Buffers with numbers below 16, and omits default values.</summary>
/// <remarks>Google.Protobuf can only write to an <see cref="IBufferWriter{T}"/> from message objects.</remarks>
internal ref struct FieldWriter(IBufferWriter<byte> output)
{
    /// <summary>A tag and the longest varint.</summary>
    public const int MaxHeadBytes = 11;
    private const int LengthDelimited = 2;

    private Span<byte> _span;
    private int _written;

    /// <summary>The size of an integer field.</summary>
    public static int SizeOfNumber(long value) => value == 0 ? 0 : 1 + SizeOfVarint(value);

    /// <summary>The size of a bytes field.</summary>
    public static int SizeOfBytes(int length) => length == 0 ? 0 : SizeOfMessage(length);

    /// <summary>The size of a message field.</summary>
    public static int SizeOfMessage(int length) => checked(1 + SizeOfVarint(length) + length);

    public void WriteNumber(int field, long value)
    {
        if (value != 0)
        {
            WriteHead(field << 3, value);
        }
    }

    public void WriteBytes(int field, scoped ReadOnlySpan<byte> value)
    {
        if (value.IsEmpty)
        {
            return;
        }

        BeginMessage(field, value.Length);
        if (value.TryCopyTo(_span[_written..]))
        {
            _written += value.Length;
        }
        else
        {
            Flush();
            output.Write(value);
        }
    }

    /// <summary>Begins a nested message, whose fields must follow.</summary>
    public void BeginMessage(int field, int length) => WriteHead((field << 3) | LengthDelimited, length);

    /// <summary>Commits what was written to the output. Call it after the last field.</summary>
    public void Flush()
    {
        if (_written > 0)
        {
            output.Advance(_written);
        }

        _span = default;
        _written = 0;
    }

    private static int SizeOfVarint(long value) => 1 + (BitOperations.Log2(unchecked((ulong)value)) / 7);

    private void WriteHead(int tag, long value)
    {
        if (_span.Length - _written < MaxHeadBytes)
        {
            Flush();
            _span = output.GetSpan(MaxHeadBytes);
        }

        var span = _span;
        var at = _written;
        span[at++] = (byte)tag;
        var rest = unchecked((ulong)value);
        for (; rest >= 0x80; rest >>= 7)
        {
            span[at++] = unchecked((byte)(rest | 0x80));
        }

        span[at++] = (byte)rest;
        _written = at;
    }
}
