using System.Globalization;
using System.Text.RegularExpressions;

namespace Vigil.Tests.Summary;

/// <summary>Says what the three main properties and the model checker have checked in a passing run.</summary>
internal static partial class PassSummary
{
    /// <summary>Returns the line with which a test of the model checker reports its scope.</summary>
    public static string Visited(long states) =>
        string.Create(CultureInfo.InvariantCulture, $"Visited all {states:n0} states.");

    /// <summary>Formats the summary; empty if none of those tests has run.</summary>
    public static string Write(IReadOnlyList<TestResult> tests)
    {
        var rows = (
            from test in tests
            let property = MainProperty().Match(test.Name)
            let work = CheckedWork.Find(test.Output)
            where property.Success && work is not null
            group work by property.Groups[1].Value into parts
            orderby parts.Key
            select Row(parts.Key, parts.Aggregate(static (sum, part) => sum + part))).ToList();
        if (rows.Count > 0)
        {
            rows.Insert(0, Row("Property", "Cases", "Executions", "Distinct interleavings", "Under Coyote"));
        }

        var pairs = tests.Select(static test => ExercisedPairs.Find(test.Output)).OfType<ExercisedPairs>();
        if (pairs.MinBy(static one => (one.Reached, one.MinExecutions)) is { } fewest)
        {
            rows.Add($"{fewest}");
        }

        var scopes = tests.Select(static test => VisitedLine().Match(test.Output))
            .Where(static line => line.Success).Select(static line => CheckedWork.Read(line.Groups[1])).ToList();
        if (scopes.Count > 0)
        {
            rows.Add(string.Create(
                CultureInfo.InvariantCulture,
                $"The model checker visited all {scopes.Sum():n0} states of {scopes.Count} "
                    + $"{(scopes.Count == 1 ? "scope" : "scopes")}."));
        }

        return string.Join('\n', rows);
    }

    private static string Row(string property, CheckedWork work) => Row(
        property,
        $"{work.Cases:n0}",
        $"{work.Executions:n0}",
        $"{work.Interleavings:n0}",
        $"{100 * work.UnderCoyote / work.Executions}%");

    private static string Row(string property, string cases, string executions, string interleavings, string coyote) =>
        $"{property,-22} {cases,7} {executions,11} {interleavings,23} {coyote,13}";

    /// <summary>The main properties are the classes at the top level of their project.</summary>
    [GeneratedRegex(@"^Vigil\.Properties\.(\w+)\.\w+$")]
    private static partial Regex MainProperty();

    [GeneratedRegex(@"Visited all ([\d,]+) states\.")]
    private static partial Regex VisitedLine();
}
