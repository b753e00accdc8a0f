using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;

namespace Vigil.Core;

/// <summary>Converts <see cref="Bytes"/> to and from JSON without loss. The serializer uses it by default.</summary>
/// <remarks>
/// Valid UTF-8 becomes a string. Other content becomes an object such as <c>{"base64":"yv4="}</c>, and can't be the key
/// of a dictionary.
/// </remarks>
public sealed class BytesJsonConverter : JsonConverter<Bytes>
{
    private const string Base64 = "base64";

    /// <inheritdoc/>
    public override Bytes Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName && reader.GetString() is { } text)
        {
            return text;
        }

        var hasBase64 = reader.TokenType == JsonTokenType.StartObject
            && IsNext(ref reader, JsonTokenType.PropertyName) && reader.ValueTextEquals(Base64)
            && IsNext(ref reader, JsonTokenType.String);
        return hasBase64 && reader.TryGetBytesFromBase64(out var content) && IsNext(ref reader, JsonTokenType.EndObject)
            ? Bytes.Wrap(content)
            : throw new JsonException("""A key or value must be a string, or an object such as {"base64":"yv4="}.""");
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, Bytes value, JsonSerializerOptions options)
    {
        if (Utf8.IsValid(value.Span))
        {
            writer.WriteStringValue(value.Span);
        }
        else
        {
            writer.WriteStartObject();
            writer.WriteBase64String(Base64, value.Span);
            writer.WriteEndObject();
        }
    }

    /// <inheritdoc/>
    public override Bytes ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Read(ref reader, typeToConvert, options);

    /// <inheritdoc/>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, Bytes value, JsonSerializerOptions options) =>
        writer.WritePropertyName(Utf8.IsValid(value.Span)
            ? value.Span
            : throw new JsonException($"The dictionary key {value} is not UTF-8 text. Serialize a list of pairs."));

    private static bool IsNext(ref Utf8JsonReader reader, JsonTokenType type) =>
        reader.Read() && reader.TokenType == type;
}
