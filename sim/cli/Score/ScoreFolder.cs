using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>
/// The output directory of a mutation score: the mutated sources, their build, the reach map and the results.
/// </summary>
/// <remarks>
/// Only one process may write to it at a time. Each result is one line, so results written before an interruption
/// remain valid.
/// </remarks>
internal sealed class ScoreFolder(string path)
{
    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        PropertyNameCaseInsensitive = true,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    public string Sources => Path.Combine(path, "sources");

    public string ConcurrencySources => Path.Combine(Sources, "concurrency");

    public string Build => Path.Combine(path, "build");

    public string Program => AssemblyOf("Vigil.Sim");

    public string Catalog => Path.Combine(Sources, "mutants.json");

    public string Reach => Path.Combine(path, "reach.json");

    public string Results => Path.Combine(path, "results.jsonl");

    /// <summary>The path of a program that runs with the mutated assemblies.</summary>
    public string AssemblyOf(string name) => Path.Combine(Build, "bin", name, "release", $"{name}.dll");

    /// <summary>Reads the mutants, ordered by number.</summary>
    public IReadOnlyList<SourceMutant> ReadCatalog() => Read<List<SourceMutant>>(Catalog);

    /// <summary>Identifies the set of mutants, because results for other sources do not apply.</summary>
    public string Fingerprint => Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(Catalog)))[..16];

    /// <summary>
    /// Reads the map of which seeds reach which mutants; null when it does not exist or belongs to other sources.
    /// </summary>
    public ReachMap? ReadReach()
    {
        var kept = File.Exists(Reach) ? Read<Kept>(Reach) : null;
        return kept?.Fingerprint == Fingerprint ? kept.Map : null;
    }

    public void WriteReach(ReachMap map) => Termination.WriteFile(Reach, Text(new Kept(Fingerprint, map)));

    /// <summary>Reads the latest result of each of these mutants.</summary>
    /// <exception cref="InvalidDataException">A line is not a valid result; the message names it.</exception>
    public SortedDictionary<int, TrialResult> ReadResults(string file)
    {
        var results = new SortedDictionary<int, TrialResult>();
        if (!File.Exists(file))
        {
            return results;
        }

        var fingerprint = Fingerprint;
        var lines = File.ReadAllLines(file);
        for (var i = 0; i < lines.Length; i++)
        {
            Line? line;
            try
            {
                line = JsonSerializer.Deserialize<Line>(lines[i], Json);
            }
            catch (JsonException) when (i == lines.Length - 1)
            {
                // The process was killed while writing this line. The mutant is tried again.
                break;
            }
            catch (JsonException e)
            {
                throw new InvalidDataException($"{file}:{i + 1} is not a score result: {e.Message}");
            }

            if (line is { Result: { } result } && line.Build == fingerprint)
            {
                results[result.Id] = result;
            }
        }

        return results;
    }

    /// <summary>Formats a result as a line of <see cref="Results"/>.</summary>
    public static string LineOf(string fingerprint, TrialResult result) => Text(new Line(fingerprint, result));

    /// <summary>Serializes a value for a file in this directory.</summary>
    public static string Text<T>(T value) => JsonSerializer.Serialize(value, Json);

    /// <summary>Deserializes the output of <see cref="Text"/>.</summary>
    public static T Parse<T>(string text) =>
        JsonSerializer.Deserialize<T>(text, Json) ?? throw new InvalidDataException("The JSON value is null.");

    private sealed record Kept(string Fingerprint, ReachMap Map);

    private sealed record Line(string Build, TrialResult? Result);

    private static T Read<T>(string file)
    {
        try
        {
            return Parse<T>(File.ReadAllText(file));
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{file} can't be read: {e.Message} Delete the file to regenerate it.");
        }
    }
}
