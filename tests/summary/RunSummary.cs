using System.Xml.Linq;

namespace Vigil.Tests.Summary;

/// <summary>Says what a test run has checked, or groups its failures and shows the one to start with.</summary>
internal static class RunSummary
{
    /// <summary>The height of a terminal.</summary>
    public const int MaxLines = 40;

    /// <summary>The beginning of the line with which a test process prints its random seed.</summary>
    public const string FreshSeed = "The fresh seed";

    private const int MaxGroups = 8;
    private const int MaxNameLength = 90;

    /// <summary>Formats the summary of the .trx files of a run; empty if there is nothing to say.</summary>
    public static string Write(IReadOnlyList<XContainer> runs)
    {
        var tests = runs.SelectMany(TestResult.Read).ToList();
        if (tests.FindAll(static test => test.HasFailed) is [_, ..] failed)
        {
            return Write(failed.ConvertAll(FailedTest.Of));
        }

        var seeds = runs.SelectMany(TestResult.ReadConsole)
            .Where(static line => line.StartsWith(FreshSeed, StringComparison.Ordinal));
        return string.Join('\n', [PassSummary.Write(tests), .. seeds]).Trim();
    }

    private static string Write(List<FailedTest> failures)
    {
        // The best start names a guarantee, can be replayed, and has the fewest steps.
        var ranked = failures
            .OrderBy(static test => test.Report.Guarantee is null)
            .ThenBy(static test => !test.Report.HasReplay)
            .ThenBy(static test => test.Report.Steps ?? int.MaxValue)
            .ThenBy(static test => test.Name, StringComparer.Ordinal)
            .ToList();
        var first = ranked[0];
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
