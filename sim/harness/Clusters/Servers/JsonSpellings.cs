using System.Collections;
using System.Globalization;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Vigil.Sim.Harness;

/// <summary>The ways in which clients write a message as JSON, and the values that tell them apart.</summary>
internal static class JsonSpellings
{
    /// <summary>Not exact as a double, or as 32 bits.</summary>
    private const long Large = (1L << 62) + 1;

    /// <summary>In Base64 these have both digits that differ in its variant for URLs, and padding.</summary>
    private static readonly ByteString Bytes = ByteString.CopyFrom(0xFB, 0xF0, 0x00, 0xFE);

    private static readonly JsonFormatter ProtoNames =
        new(JsonFormatter.Settings.Default.WithPreserveProtoFieldNames(true).WithFormatEnumsAsIntegers(true));

    /// <summary>
    /// Google's spelling; one with the names of the .proto files and enumerations as numbers; and that one with numbers
    /// outside of quotes, bytes in Base64 for URLs, null for what is not set, and an unknown field.
    /// </summary>
    public static IReadOnlyList<Func<IMessage, string>> All { get; } =
    [
        JsonFormatter.Default.Format,
        ProtoNames.Format,
        static message => Respell(JsonNode.Parse(ProtoNames.Format(message)), message.Descriptor).ToJsonString(),
    ];

    /// <summary>A message in which every field has a value that is easily read or written wrongly.</summary>
    /// <param name="kind">The type of the message.</param>
    /// <param name="variant">Selects the value of enumerations, and the field of alternatives.</param>
    /// <param name="depth">The depth to which messages are nested.</param>
    public static IMessage Fill(MessageDescriptor kind, int variant, int depth = 3)
    {
        var message = kind.Parser.ParseFrom(ByteString.Empty);
        foreach (var field in kind.Fields.InDeclarationOrder())
        {
            var isChosen = field.ContainingOneof?.Fields is not { } all || all[variant % all.Count] == field;
            if (!isChosen || ValueOf(field, variant, depth) is not { } value)
            {
                continue;
            }

            if (field.IsRepeated)
            {
                ((IList)field.Accessor.GetValue(message)).Add(value);
            }
            else
            {
                field.Accessor.SetValue(message, value);
            }
        }

        return message;
    }

    private static object? ValueOf(FieldDescriptor field, int variant, int depth) => field.FieldType switch
    {
        FieldType.Message when depth > 0 => Fill(field.MessageType, variant, depth - 1),
        FieldType.Enum => Enum.ToObject(
            field.EnumType.ClrType, field.EnumType.Values[variant % field.EnumType.Values.Count].Number),
        FieldType.Int64 => (variant % 2 == 0 ? Large : -Large) + field.FieldNumber,
        FieldType.UInt64 => ulong.MaxValue - (ulong)field.FieldNumber,
        FieldType.UInt32 => uint.MaxValue,
        FieldType.Bool => true,
        FieldType.Bytes => Bytes,
        FieldType.String => "\"\\\n<é😀",
        _ => null,
    };

    private static JsonObject Respell(JsonNode? message, MessageDescriptor kind) => new(
        [
            new("of_a_later_version", new JsonObject()),
            .. kind.Fields.InDeclarationOrder().Select(
                field => KeyValuePair.Create(field.Name, Respell(message?[field.Name], field))),
        ]);

    private static JsonNode? Respell(JsonNode? value, FieldDescriptor field) => (value, field.FieldType) switch
    {
        (null, _) => null,
        (JsonArray items, _) => new JsonArray([.. items.Select(item => Respell(item, field))]),
        (_, FieldType.Message) => Respell(value, field.MessageType),
        (_, FieldType.Int64 or FieldType.UInt64) => decimal.Parse($"{value}", CultureInfo.InvariantCulture),
        (_, FieldType.Bytes) => $"{value}".Replace('+', '-').Replace('/', '_').TrimEnd('='),
        _ => value.DeepClone(),
    };
}
