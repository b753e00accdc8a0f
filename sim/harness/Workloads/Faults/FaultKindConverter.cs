using System.Text.Json;
using System.Text.Json.Serialization;

namespace Vigil.Sim.Harness;

/// <summary>Stores a fault's kind by name.</summary>
/// <remarks>Stored schedules can name the fault <c>Downgrade</c>, of which only the stop is left.</remarks>
internal sealed class FaultKindConverter : JsonConverter<FaultKind>
{
    public override FaultKind Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.String && reader.ValueTextEquals("Downgrade")
            ? FaultKind.Stop
            : ConverterIn(options).Read(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, FaultKind value, JsonSerializerOptions options) =>
        ConverterIn(options).Write(writer, value, options);

    private static JsonConverter<FaultKind> ConverterIn(JsonSerializerOptions options) =>
        (JsonConverter<FaultKind>)options.GetConverter(typeof(FaultKind));
}
