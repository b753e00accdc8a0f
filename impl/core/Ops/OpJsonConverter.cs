using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Vigil.Core;

/// <summary>Converts an operation or its result to and from a JSON object whose <c>$type</c> names its type.</summary>
/// <typeparam name="T"><see cref="Op"/> or <see cref="OpResult"/>.</typeparam>
/// <remarks>
/// The serializer uses this converter by default. Unlike <see cref="JsonDerivedTypeAttribute"/>, it lets an application
/// register its own converter.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class OpJsonConverter<T> : JsonConverter<T>
    where T : class
{
    private const string TypeProperty = "$type";

    private readonly Type[] _types =
    [
        typeof(PutOp), typeof(DeleteRangeOp), typeof(RangeOp), typeof(TxnOp), typeof(PutResult),
        typeof(DeleteRangeResult), typeof(RangeResult), typeof(TxnResult), typeof(CompactResult), typeof(HashResult),
    ];

    /// <inheritdoc/>
    public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var json = JsonNode.Parse(ref reader) as JsonObject;
        var name = json?[TypeProperty]?.ToString();
        var type = Array.Find(_types, type => type.Name == name && type.IsSubclassOf(typeof(T)))
            ?? throw new JsonException($"Expected an object whose {TypeProperty} names a kind of {typeof(T).Name}.");
        json?.Remove(TypeProperty);
        return (T?)json.Deserialize(options.GetTypeInfo(type));
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        ArgumentNullException.ThrowIfNull(value);
        writer.WriteStartObject();
        writer.WriteString(TypeProperty, value.GetType().Name);
        using var json = JsonSerializer.SerializeToDocument(value, options.GetTypeInfo(value.GetType()));
        foreach (var property in json.RootElement.EnumerateObject())
        {
            property.WriteTo(writer);
        }

        writer.WriteEndObject();
    }
}
