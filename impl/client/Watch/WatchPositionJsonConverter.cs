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
        var value = JsonElement.ParseValue(ref reader);
        var text = value.ValueKind == JsonValueKind.Object
            && value.EnumerateObject().ToList() is [var only] && IsNextRevision(only.Name)
                ? only.Value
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

    /// <summary>The spelling depends on the naming policy with which the position was saved.</summary>
    private static bool IsNextRevision(string name) => string.Concat(name.Where(static c => c is not ('_' or '-')))
        .Equals(nameof(WatchPosition.NextRevision), StringComparison.OrdinalIgnoreCase);
}
