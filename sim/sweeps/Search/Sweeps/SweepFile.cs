using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Vigil.Sim.Sweeps;

/// <summary>
/// Serializes the results of a shard or a sweep as JSON. Equal results give byte-for-byte equal files.
/// </summary>
internal static class SweepFile
{
    private const string ShardKind = "vigil-sweep";
    private const string MergedKind = "vigil-sweep-merged";
    private const int Format = 1;

    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        WriteIndented = true,
        NewLine = "\n",
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
        AllowDuplicateProperties = false,
    };

    /// <summary>Serializes a shard's results.</summary>
    public static byte[] Write(ShardResult part) =>
        Write(SweepDocument.Of(ShardKind, Format, part.Plan, part.Shard, part.Answer));

    /// <summary>
    /// Serializes the merged results of all shards, with the estimates of whether to stop. The number of shards is
    /// not included.
    /// </summary>
    public static byte[] WriteMerged(SweepPlan plan, SweepTotals answer) =>
        Write(SweepDocument.Of(MergedKind, Format, plan, null, answer) with
        {
            Stop = CoverageEstimates.Of(answer.ToStop(plan.Strategy)),
        });

    /// <summary>Parses a shard's results.</summary>
    /// <exception cref="SweepFormatException">
    /// The file is not a shard's, or its format is not supported by this build.
    /// </exception>
    public static ShardResult Read(ReadOnlyMemory<byte> text)
    {
        try
        {
            using var parsed = JsonDocument.Parse(text);
            var root = parsed.RootElement;
            if (KindOf(root) != ShardKind)
            {
                throw new SweepFormatException(
                    $"The file is not a shard: it does not contain \"kind\": \"{ShardKind}\".");
            }

            if (!root.TryGetProperty("format", out var format)
                || format.ValueKind != JsonValueKind.Number
                || !format.TryGetInt32(out var number)
                || number != Format)
            {
                throw new SweepFormatException(
                    $"The file does not have format {Format}, which this build reads. "
                    + $"Use the build that wrote the file.");
            }

            var document = root.Deserialize<SweepDocument>(Json) ?? throw new SweepFormatException(
                "The file is empty.");
            return document.ToShardResult();
        }
        catch (Exception broken) when (broken is JsonException or OverflowException or ArgumentException)
        {
            throw new SweepFormatException(
                $"The file is not valid JSON, or a required value is missing: {broken.Message}");
        }
    }

    /// <summary>True for a merged sweep in any format version.</summary>
    public static bool IsMerged(ReadOnlyMemory<byte> text)
    {
        try
        {
            using var parsed = JsonDocument.Parse(text);
            return KindOf(parsed.RootElement) == MergedKind;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static string? KindOf(JsonElement root) =>
        root.ValueKind == JsonValueKind.Object
        && root.TryGetProperty("kind", out var kind)
        && kind.ValueKind == JsonValueKind.String
            ? kind.GetString()
            : null;

    private static byte[] Write(SweepDocument document) =>
        [.. JsonSerializer.SerializeToUtf8Bytes(document, Json), (byte)'\n'];
}
