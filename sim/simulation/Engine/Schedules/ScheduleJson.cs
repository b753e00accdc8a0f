using System.Text.Json;
using System.Text.Json.Serialization;

namespace Vigil.Sim.Engine.Schedules;

/// <summary>The JSON of schedule files, which say their kind and format.</summary>
internal static class ScheduleJson
{
    /// <summary>What is missing, null or unknown in a file is refused.</summary>
    public static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        WriteIndented = true,
        Converters = { new JsonStringEnumConverter() },
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,

        // Tools that sort keys put a step's "do" behind others.
        AllowOutOfOrderMetadataProperties = true,
    };

    /// <summary>Reads the text of a file.</summary>
    /// <typeparam name="T">The document in the file.</typeparam>
    /// <param name="text">The text.</param>
    /// <param name="kind">The kind that the file must have.</param>
    /// <param name="formatMax">The newest format that this build reads.</param>
    /// <exception cref="ScheduleFormatException">The text is something else. The message says why.</exception>
    public static T Read<T>(string text, string kind, int formatMax)
    {
        try
        {
            using var parsed = JsonDocument.Parse(text);
            var root = parsed.RootElement;
            if (root.ValueKind != JsonValueKind.Object
                || !root.TryGetProperty("kind", out var given)
                || given.ValueKind != JsonValueKind.String
                || given.GetString() != kind)
            {
                throw new ScheduleFormatException(
                    $"It is not a schedule file: it does not say \"kind\": \"{kind}\".");
            }

            if (!root.TryGetProperty("format", out var format)
                || format.ValueKind != JsonValueKind.Number
                || !format.TryGetInt32(out var number)
                || number < 1
                || number > formatMax)
            {
                var found = format.ValueKind == JsonValueKind.Undefined ? "missing" : format.GetRawText();
                throw new ScheduleFormatException(
                    $"Its format is {found}, and this build reads 1 to {formatMax}. Use the build that wrote it.");
            }

            return HasNullItem(root)
                ? throw new ScheduleFormatException("One of its lists contains null.")
                : root.Deserialize<T>(Options) ?? throw new ScheduleFormatException("It is empty.");
        }
        catch (Exception broken) when (broken is JsonException or NotSupportedException)
        {
            // The first line: the serializer appends a description of its own state to some messages.
            throw new ScheduleFormatException(
                $"It is not valid JSON, or something is missing: {broken.Message.Split('\n')[0]}");
        }
    }

    /// <summary>Whether a list contains null, which the serializer accepts for any type.</summary>
    private static bool HasNullItem(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Array => element.EnumerateArray()
            .Any(item => item.ValueKind == JsonValueKind.Null || HasNullItem(item)),
        JsonValueKind.Object => element.EnumerateObject().Any(property => HasNullItem(property.Value)),
        _ => false,
    };
}
