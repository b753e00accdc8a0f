using System.Buffers;
using System.Collections;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server.Mapping;

namespace Vigil.Server.Hosting.Gateway;

/// <summary>Writes messages in etcd's JSON format.</summary>
/// <remarks>
/// Fields have their names from the <c>.proto</c> files and are ordered by number; default values are omitted; 64-bit
/// numbers are strings. The formatter of Google.Protobuf adds white space that etcd's responses do not have.
/// </remarks>
internal static class JsonFormat
{
    private const int SegmentBytes = 3 << 10;

    private static readonly JsonWriterOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        SkipValidation = true,
    };

    /// <summary>Builds a UTF-8 text.</summary>
    public static ReadOnlyMemory<byte> Build(Action<Utf8JsonWriter> write)
    {
        var text = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(text, Options))
        {
            write(writer);
        }

        return text.WrittenMemory;
    }

    /// <summary>Writes a message at once.</summary>
    public static void Write(Utf8JsonWriter writer, IMessage message) =>
        PacedEncoder.RunAll(WriteMessage(writer, message));

    /// <summary>Writes a message in steps, each of which adds a bounded part of the text to the output.</summary>
    /// <param name="output">Receives the text.</param>
    /// <param name="message">The message.</param>
    /// <param name="isLine">Whether to write the message as a line of a stream.</param>
    public static IEnumerable<WriteStep> WriteInSteps(IBufferWriter<byte> output, IMessage message, bool isLine)
    {
        output.Write(isLine ? "{\"result\":"u8 : []);
        using var writer = new Utf8JsonWriter(output, Options);
        foreach (var step in PacedEncoder.WithStatus(WriteMessage(writer, message)))
        {
            writer.Flush();
            yield return step;
        }

        output.Write(isLine ? "}\n"u8 : []);
    }

    /// <param name="writer">Receives the text.</param>
    /// <param name="message">The message.</param>
    /// <param name="unread">A field that the message leaves empty, with its content; null for none.</param>
    private static IEnumerable<WriteStep> WriteMessage(
        Utf8JsonWriter writer, IMessage message, (object Value, int Field)? unread = null)
    {
        unread ??= WirePairs.Of(message);
        writer.WriteStartObject();
        foreach (var field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            var value = unread?.Field == field.FieldNumber ? unread.Value.Value : field.Accessor.GetValue(message);

            // Strict parsers would reject the epoch. Vigil's other fields appear only if the request asks for them.
            if (field.Name != "epoch" && (field.HasPresence ? field.Accessor.HasValue(message) : !IsDefault(value)))
            {
                writer.WritePropertyName(field.Name);
                foreach (var step in WriteValue(writer, field, value))
                {
                    yield return step;
                }
            }
        }

        writer.WriteEndObject();
        yield return default;
    }

    private static IEnumerable<WriteStep> WriteValue(Utf8JsonWriter writer, FieldDescriptor field, object value) =>
        value switch
        {
            IMessage message => WriteMessage(writer, message),
            ByteString { Length: > SegmentBytes } bytes => WriteBase64(writer, [bytes.Memory]),
            IEnumerable<ReadOnlyMemory<byte>> pieces => WriteBase64(writer, pieces),
            WirePairs { Pairs: var pairs } =>
                WriteArray(writer, Enumerable.Range(0, pairs.Count).Select(index => WritePair(writer, pairs, index))),
            IList list => WriteArray(writer, list.Cast<object>().Select(item => WriteValue(writer, field, item))),
            _ => WriteScalar(writer, field, value),
        };

    private static IEnumerable<WriteStep> WritePair(Utf8JsonWriter writer, PinnedPairs pairs, int index)
    {
        var entry = pairs.Entries[index];
        var withoutValue = entry.With(default).ToWire();
        var pieces = pairs.BorrowPieces(index).Select(static piece => piece.Memory);
        return WriteMessage(
            writer, withoutValue, entry.Version.Length > 0 ? (pieces, Api.KeyValue.ValueFieldNumber) : null);
    }

    private static IEnumerable<WriteStep> WriteArray(Utf8JsonWriter writer, IEnumerable<IEnumerable<WriteStep>> items)
    {
        writer.WriteStartArray();
        foreach (var step in items.SelectMany(static item => item))
        {
            yield return step;
        }

        writer.WriteEndArray();
    }

    /// <summary>Writes in segments, so that a large value needs no contiguous buffer.</summary>
    private static IEnumerable<WriteStep> WriteBase64(Utf8JsonWriter writer, IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        foreach (var piece in pieces)
        {
            for (var start = 0; start < piece.Length; start += SegmentBytes)
            {
                var segment = piece.Slice(start, Math.Min(SegmentBytes, piece.Length - start));
                writer.WriteBase64StringSegment(segment.Span, isFinalSegment: false);
                yield return default;
            }
        }

        writer.WriteBase64StringSegment([], isFinalSegment: true);
    }

    private static WriteStep[] WriteScalar(Utf8JsonWriter writer, FieldDescriptor field, object value)
    {
        switch (value)
        {
            case ByteString bytes:
                writer.WriteBase64StringValue(bytes.Span);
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
            default:
                throw new NotSupportedException($"{field.FullName} has a type that etcd responses don't use.");
        }

        return [];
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
