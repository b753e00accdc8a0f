using System.Text.Json;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Formats exhibits and search results as JSON with a final newline.</summary>
internal static class EtcdBugsJson
{
    private static readonly JsonSerializerOptions Json = new(ResultFolder.Json) { WriteIndented = true };

    /// <summary>Formats exhibits without results.</summary>
    public static string Of(IReadOnlyList<KnownBug> exhibits) => Text(exhibits.Select(Describe));

    /// <summary>Formats the results of each search.</summary>
    public static string Of(IReadOnlyList<MutantRow> rows) => Text(rows.Select(row => new
    {
        exhibit = Describe(KnownEtcdBugs.All.First(bug => bug.Key == row.Key)),
        strategy = row.Strategy,
        found = row.Found,
        searches = row.Finds.Select(find => new
        {
            seed = find.Seed,
            budget = find.Budget,
            executions = find.Executions,
            cpuSeconds = Math.Round(find.CpuSeconds, 3),
            law = find.Law,
            steps = find.Steps,
            storyLines = find.StoryLines,
        }),
    }));

    private static object Describe(KnownBug exhibit) => new
    {
        key = exhibit.Key,
        title = exhibit.Title,
        issues = exhibit.Issues,
        versions = exhibit.Versions,
        story = exhibit.Story,
        record = exhibit.Record,
        mutant = exhibit.Mutant.Name,
        laws = exhibit.Mutant.Laws,
        scope = ScopeWords.Of(exhibit.Mutant.SweepScope),
    };

    private static string Text<T>(T value) => JsonSerializer.Serialize(value, Json) + Environment.NewLine;
}
