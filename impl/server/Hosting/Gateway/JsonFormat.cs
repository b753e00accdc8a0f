using System.Buffers;
using System.Collections;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Vigil.Server.Hosting.Gateway;

/// <summary>Writes messages in etcd's JSON format.</summary>
/// <remarks>
/// Fields have their names from the <c>.proto</c> files and are ordered by number; default values are omitted; 64-bit
/// numbers are strings. The formatter of Google.Protobuf adds white space that etcd's responses do not have.
/// </remarks>
internal static class JsonFormat
{
    private static readonly JsonWriterOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        SkipValidation = true,
    };

    /// <summary>Builds a UTF-8 text.</summary>
    public static ReadOnlyMemory<byte> Build(Action<Utf8JsonWriter> write)
    {
        var text = new ArrayBufferWriter<byte>();
        Build(text, write);
        return text.WrittenMemory;
    }

    /// <summary>Builds a UTF-8 text in a buffer.</summary>
    public static void Build(IBufferWriter<byte> text, Action<Utf8JsonWriter> write)
    {
        using var writer = new Utf8JsonWriter(text, Options);
        write(writer);
    }

    /// <summary>Writes a message.</summary>
    public static void Write(Utf8JsonWriter writer, IMessage message)
    {
        writer.WriteStartObject();
        foreach (var field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            var value = field.Accessor.GetValue(message);
            if (!IsDefault(value))
            {
                writer.WritePropertyName(field.Name);
                Write(writer, field, value);
            }
        }

        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, FieldDescriptor field, object value)
    {
        switch (value)
        {
            case IMessage message:
                Write(writer, message);
                break;
            case ByteString bytes:
                WriteBase64(writer, bytes.Span);
                break;
            case string text:
                writer.WriteStringValue(text);
                break;
            case bool flag:
                writer.WriteBooleanValue(flag);
                break;
            case uint number:
                writer.WriteNumberValue(number);
                break;
            case long or ulong:
                writer.WriteStringValue(Convert.ToString(value, CultureInfo.InvariantCulture));
                break;
            case Enum when field.EnumType.FindValueByNumber((int)value) is { } named:
                writer.WriteStringValue(named.Name);
                break;
            case Enum:
                writer.WriteNumberValue((int)value);
                break;
            case IList list:
                writer.WriteStartArray();
                foreach (var item in list)
                {
                    Write(writer, field, item);
                }

                writer.WriteEndArray();
                break;
            default:
                throw new NotSupportedException($"{field.FullName} has a type that etcd responses don't use.");
        }
    }

    /// <summary>Writes in segments, so that a large value needs no contiguous buffer.</summary>
    private static void WriteBase64(Utf8JsonWriter writer, ReadOnlySpan<byte> bytes)
    {
        const int SegmentBytes = 3 << 10;
        for (; bytes.Length > SegmentBytes; bytes = bytes[SegmentBytes..])
        {
            writer.WriteBase64StringSegment(bytes[..SegmentBytes], isFinalSegment: false);
        }

        writer.WriteBase64StringSegment(bytes, isFinalSegment: true);
    }

    private static bool IsDefault(object? value) => value switch
    {
        null or false or 0L or 0UL or 0U or "" => true,
        ByteString bytes => bytes.IsEmpty,
        Enum => (int)value == 0,
        IList list => list.Count == 0,
        _ => false,
    };
}
