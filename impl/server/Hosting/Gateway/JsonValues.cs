using System.Collections;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Vigil.Server.Hosting.Gateway;

/// <summary>Parses messages from JSON.</summary>
/// <remarks>
/// Fields may have their names from the <c>.proto</c> files or their JSON names; unknown ones are ignored. The parser
/// of Google.Protobuf reads numbers as doubles, which is too imprecise for lease ids.
/// </remarks>
internal static class JsonValues
{
    /// <summary>The number of characters that an error repeats of an invalid value.</summary>
    private const int MaxShown = 100;

    /// <summary>Parses a message.</summary>
    /// <param name="value">The JSON value.</param>
    /// <param name="kind">The message's type.</param>
    /// <exception cref="FormatException">The value does not fit the type; the message names the field.</exception>
    public static IMessage Read(JsonElement value, MessageDescriptor kind)
    {
        var message = kind.Parser.ParseFrom(ByteString.Empty);
        if (value.ValueKind == JsonValueKind.Null)
        {
            return message;
        }

        if (value.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException($"proto: syntax error: unexpected {value.ValueKind} instead of {kind.Name}");
        }

        foreach (var property in value.EnumerateObject())
        {
            var field = kind.Fields.InDeclarationOrder()
                .FirstOrDefault(field => property.NameEquals(field.Name) || property.NameEquals(field.JsonName));
            if (field is null || property.Value.ValueKind == JsonValueKind.Null)
            {
                continue;
            }

            if (!field.IsRepeated)
            {
                field.Accessor.SetValue(message, Read(property.Value, field));
                continue;
            }

            if (property.Value.ValueKind != JsonValueKind.Array)
            {
                throw Mismatch(property.Value, field);
            }

            foreach (var item in property.Value.EnumerateArray())
            {
                ((IList)field.Accessor.GetValue(message)).Add(Read(item, field));
            }
        }

        return message;
    }

    private static object Read(JsonElement value, FieldDescriptor field) => (field.FieldType, value.ValueKind) switch
    {
        (FieldType.Message, _) => Read(value, field.MessageType),
        (FieldType.Bytes, JsonValueKind.String) => ReadBytes(value) ?? throw Mismatch(value, field),
        (FieldType.String, JsonValueKind.String) => value.GetString() ?? "",
        (FieldType.Bool, JsonValueKind.True or JsonValueKind.False) => value.GetBoolean(),
        (FieldType.Enum, JsonValueKind.String) =>
            field.EnumType.FindValueByName(value.GetString())?.Number ?? throw Mismatch(value, field),
        (FieldType.Enum, JsonValueKind.Number) => ReadNumber<int>(value) ?? throw Mismatch(value, field),
        (FieldType.Int64, _) => ReadNumber<long>(value) ?? throw Mismatch(value, field),
        (FieldType.UInt64, _) => ReadNumber<ulong>(value) ?? throw Mismatch(value, field),
        _ => throw Mismatch(value, field),
    };

    /// <summary>Reads a number, which may be in quotes, or have a fraction of zero or an exponent.</summary>
    private static T? ReadNumber<T>(JsonElement value)
        where T : struct, INumber<T>
    {
        const NumberStyles Whole =
            NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        var text = value.ValueKind == JsonValueKind.String ? value.GetString()?.Trim() : value.GetRawText();
        return T.TryParse(text, Whole, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>Reads Base64. The standard form is decoded without a string, which would be a large copy.</summary>
    private static ByteString? ReadBytes(JsonElement value) => value.TryGetBytesFromBase64(out var bytes)
        ? UnsafeByteOperations.UnsafeWrap(bytes)
        : ReadBytes(value.GetString() ?? "");

    /// <summary>Reads Base64, also of the variant for URLs, with or without padding; null if it is neither.</summary>
    private static ByteString? ReadBytes(string text)
    {
        var digits = text.Replace('-', '+').Replace('_', '/');
        var padded = (digits.Length + 3) / 4 * 4;
        var bytes = new byte[padded / 4 * 3];
        return Convert.TryFromBase64String(digits, bytes, out var length)
            || Convert.TryFromBase64String(digits.PadRight(padded, '='), bytes, out length)
                ? UnsafeByteOperations.UnsafeWrap(bytes.AsMemory(0, length))
                : null;
    }

    private static FormatException Mismatch(JsonElement value, FieldDescriptor field)
    {
        var text = value.GetRawText();
        return new FormatException(
            $"proto: invalid value for {field.FieldType.ToString().ToLowerInvariant()} field {field.Name}: "
            + (text.Length <= MaxShown ? text : $"{text[..MaxShown]}…"));
    }
}
