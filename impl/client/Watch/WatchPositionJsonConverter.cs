using System.Text.Json;
using System.Text.Json.Serialization;

namespace Vigil.Client;

/// <summary>Converts a <see cref="WatchPosition"/> to and from its text. The serializer uses it by default.</summary>
/// <remarks>An object such as <c>{"NextRevision":3}</c> is read as a position that names no history.</remarks>
public sealed class WatchPositionJsonConverter : JsonConverter<WatchPosition>
{
    /// <inheritdoc/>
    public override WatchPosition Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        // The name of the only property depends on the naming policy with which it was saved.
        var value = JsonElement.ParseValue(ref reader);
        var text = value.ValueKind == JsonValueKind.Object && value.GetPropertyCount() == 1
            ? value.EnumerateObject().Single().Value
            : value;
        return WatchPosition.TryParse(text.ToString(), out var position)
            ? position
            : throw new JsonException($"{value.GetRawText()} is not a watch position.");
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, WatchPosition value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        ArgumentNullException.ThrowIfNull(value);
        writer.WriteStringValue(value.ToString());
    }
}
