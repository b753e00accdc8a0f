namespace Vigil.Tests.Summary;

/// <summary>Groups the failures of a test run by guarantee, and shows the one to start with.</summary>
internal static class RunSummary
{
    /// <summary>The height of a terminal.</summary>
    public const int MaxLines = 40;

    private const int MaxGroups = 8;
    private const int MaxNameLength = 90;

    /// <summary>Formats the summary; empty if no test has failed.</summary>
    public static string Write(IReadOnlyList<FailedTest> failures)
    {
        // The best start names a guarantee, can be replayed, and has the fewest steps.
        var ranked = failures
            .OrderBy(static test => test.Report.Guarantee is null)
            .ThenBy(static test => !test.Report.HasReplay)
            .ThenBy(static test => test.Report.Steps ?? int.MaxValue)
            .ThenBy(static test => test.Name, StringComparer.Ordinal)
            .ToList();
        if (ranked is not [var first, ..])
        {
            return "";
        }

        var groups = ranked.GroupBy(static test => test.Report.Guarantee).ToList();
        var omitted = groups.Skip(MaxGroups).Sum(static group => group.Count());
        string[] head =
        [
            $"{ranked.Count} {(ranked.Count == 1 ? "test" : "tests")} failed.",
            Row("Tests", "Guarantee", "Steps", "Shortest failure"),
            .. groups.Take(MaxGroups).Select(Row),
            .. omitted > 0 ? [Row($"{omitted}", "(more)", "", "")] : Array.Empty<string>(),
            "",
            $"Start with {first.Name.ReplaceLineEndings(" ")}:",
        ];
        return $"{string.Join('\n', head)}\n{first.Report.Shorten(MaxLines - head.Length)}";
    }

    private static string Row(IGrouping<string?, FailedTest> group)
    {
        var (name, report) = group.First();
        var shown = name.Length > MaxNameLength ? $"{name[..MaxNameLength]}…" : name;
        return Row($"{group.Count()}", group.Key ?? "(none named)", $"{report.Steps}", shown.ReplaceLineEndings(" "));
    }

    private static string Row(string tests, string guarantee, string steps, string name) =>
        $"{tests,5}  {guarantee,-22} {steps,5}  {name}".TrimEnd();
}
