using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Formats a mutation score as a self-contained HTML page.</summary>
internal static class ScorePage
{
    /// <summary>Formats the page.</summary>
    /// <param name="mutants">The mutants.</param>
    /// <param name="results">The results; mutants without one are omitted.</param>
    /// <param name="equivalents">The equivalent mutants.</param>
    /// <param name="root">The repository root, to show the surrounding source lines.</param>
    public static string Write(
        IReadOnlyList<SourceMutant> mutants,
        IReadOnlyDictionary<int, TrialResult> results,
        Equivalents equivalents,
        string root)
    {
        var sources = new SortedDictionary<string, string[]>(StringComparer.Ordinal);
        var rows = new List<Row>();
        foreach (var mutant in mutants.Where(mutant => results.ContainsKey(mutant.Id)))
        {
            if (!sources.TryGetValue(mutant.File, out var lines))
            {
                sources.Add(mutant.File, lines = File.ReadAllLines(Path.Combine(root, mutant.File)));
            }

            var result = results[mutant.Id];
            var reason = result.Verdict == TrialVerdict.Killed ? null : equivalents.ReasonOf(mutant);
            rows.Add(new Row(
                mutant.Key,
                mutant.ShortProject,
                mutant.File,
                mutant.Line,
                mutant.Member,
                mutant.Kind,
                mutant.Line <= lines.Length ? lines[mutant.Line - 1].Trim() : "",
                mutant.Before,
                mutant.After,
                reason is null ? result.Verdict.ToString() : "Equivalent",
                result.Laws,
                reason ?? result.Message ?? (result.IsKilledByUnitTest ? $"Killed by {result.UnitTest}" : ""),
                result.Setup is { } setup ? $"{setup}, seed {result.Seed}, {result.Strategy}" : "",
                result.Executions,
                result.Story));
        }

        // The default encoder escapes everything that could close the script element around the data.
        return Read("score.html")
            .Replace("/*STYLE*/", Read("score.css"), StringComparison.Ordinal)
            .Replace("/*SCRIPT*/", Read("score.js"), StringComparison.Ordinal)
            .Replace("/*DATA*/", ScoreFolder.Text(rows), StringComparison.Ordinal);
    }

    private static string Read(string name)
    {
        using var stream = typeof(ScorePage).Assembly.GetManifestResourceStream($"score/{name}")
            ?? throw new InvalidOperationException($"The HTML report resource {name} is missing from this build.");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    private sealed record Row(
        string Key,
        string Project,
        string File,
        int Line,
        string Member,
        string Kind,
        string Source,
        string Before,
        string After,
        string Verdict,
        IReadOnlyList<string> Laws,
        string Why,
        string Where,
        int Executions,
        IReadOnlyList<string> Story);
}
