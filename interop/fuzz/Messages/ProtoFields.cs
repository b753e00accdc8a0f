namespace Vigil.Interop.Fuzz.Messages;

/// <summary>The location of one field within an encoded message.</summary>
/// <param name="At">The start of its tag.</param>
/// <param name="ValueAt">The start of its number or its length.</param>
/// <param name="PayloadAt">The start of its payload if it has a length; otherwise, the same as its end.</param>
/// <param name="End">The start of the next field.</param>
/// <param name="Type">The wire type.</param>
internal readonly record struct ProtoField(int At, int ValueAt, int PayloadAt, int End, int Type)
{
    public const int Number = 0;
    public const int Long = 2;
}

/// <summary>Splits messages into fields without a schema.</summary>
internal static class ProtoFields
{
    /// <summary>The fields that can be parsed.</summary>
    public static List<ProtoField> Of(ReadOnlySpan<byte> message)
    {
        var fields = new List<ProtoField>();
        var at = 0;
        while (at < message.Length)
        {
            var next = at;
            if (!TryNumber(message, ref next, out var tag))
            {
                break;
            }

            var (valueAt, type) = (next, (int)(tag & 7));
            var payloadAt = 0;
            switch (type)
            {
                case ProtoField.Number when TryNumber(message, ref next, out _):
                    payloadAt = next;
                    break;
                case ProtoField.Long when TryNumber(message, ref next, out var length)
                    && length <= (ulong)(message.Length - next):
                    payloadAt = next;
                    next += (int)length;
                    break;
                default:
                    return fields;
            }

            fields.Add(new ProtoField(at, valueAt, payloadAt, next, type));
            at = next;
        }

        return fields;
    }

    /// <summary>Encodes a number as a varint.</summary>
    public static byte[] Number(ulong value)
    {
        var bytes = new List<byte>();
        for (; value > 0x7F; value >>= 7)
        {
            bytes.Add((byte)(0x80 | (value & 0x7F)));
        }

        return [.. bytes, (byte)value];
    }

    private static bool TryNumber(ReadOnlySpan<byte> bytes, ref int at, out ulong value)
    {
        value = 0;
        for (var shift = 0; shift < 64 && at < bytes.Length; shift += 7)
        {
            var next = bytes[at++];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return true;
            }
        }

        return false;
    }
}
