using System.Globalization;
using System.Text;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Formats a mutation score as Markdown tables.</summary>
internal sealed class ScoreTable(
    IReadOnlyList<SourceMutant> mutants, IReadOnlyDictionary<int, TrialResult> results, Equivalents equivalents)
{
    /// <summary>Listed in place of a law for mutants with which no execution finished.</summary>
    private const string NoEnd = "no completed execution";

    /// <summary>The results of a project's mutants.</summary>
    /// <param name="All">The number of mutants with a result.</param>
    /// <param name="Equivalent">The number that can't be distinguished from the original by a simulation.</param>
    /// <param name="NotReached">The number whose code no seed reached.</param>
    /// <param name="Killed">The number that were detected.</param>
    /// <param name="Survived">The number that were reached but not detected.</param>
    /// <param name="ByUnitTests">The number of survivors and unreached mutants that a unit test detected.</param>
    internal readonly record struct Counts(
        int All, int Equivalent, int NotReached, int Killed, int Survived, int ByUnitTests)
    {
        /// <summary>The share of reached mutants that were detected, not counting equivalent ones.</summary>
        public double Score => Killed + Survived == 0 ? 0 : (double)Killed / (Killed + Survived);

        /// <summary>The share of mutants that were reached, not counting equivalent ones.</summary>
        public double Reached => All == Equivalent ? 0 : (double)(Killed + Survived) / (All - Equivalent);
    }

    /// <summary>Counts the results of one project; null for all.</summary>
    /// <param name="project">The short name of the project.</param>
    /// <param name="isConcurrency">Whether to count the concurrency mutants instead of the other mutants.</param>
    public Counts Of(string? project, bool isConcurrency = false)
    {
        var (all, same, far, killed, survived, byUnitTests) = (0, 0, 0, 0, 0, 0);
        foreach (var mutant in mutants)
        {
            if ((project is not null && mutant.ShortProject != project)
                || mutant.IsConcurrency != isConcurrency
                || !results.TryGetValue(mutant.Id, out var result))
            {
                continue;
            }

            all++;
            if (result.Verdict != TrialVerdict.Killed && equivalents.ReasonOf(mutant) is not null)
            {
                same++;
                continue;
            }

            far += result.Verdict == TrialVerdict.NotReached ? 1 : 0;
            killed += result.Verdict == TrialVerdict.Killed ? 1 : 0;
            survived += result.Verdict == TrialVerdict.Survived ? 1 : 0;
            byUnitTests += result.IsKilledByUnitTest ? 1 : 0;
        }

        return new Counts(all, same, far, killed, survived, byUnitTests);
    }

    /// <summary>Formats all tables.</summary>
    public string Write()
    {
        var text = new StringBuilder();
        text.Append("| project | mutants | equivalent | not reached | killed | survived | reached | score |");
        text.AppendLine(" killed only by unit tests |");
        text.AppendLine("| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |");
        foreach (var group in mutants.GroupBy(static mutant => mutant.IsConcurrency).OrderBy(static group => group.Key))
        {
            var prefix = group.Key ? "concurrency: " : "";
            foreach (var project in group.Select(static mutant => mutant.ShortProject).Distinct())
            {
                AppendRow(text, prefix + project, Of(project, group.Key));
            }

            AppendRow(text, prefix + "all", Of(null, group.Key));
        }

        AppendKills(text, "detected by", static result => result.Laws);
        AppendKills(text, "in", static result => [result.Setup ?? NoEnd]);
        AppendKills(text, "chosen by", static result => [result.Strategy ?? NoEnd]);
        AppendList(text, "Killed only by unit tests", static result => result.IsKilledByUnitTest);
        AppendList(
            text, "Survived", static one => one is { Verdict: TrialVerdict.Survived, IsKilledByUnitTest: false });
        AppendList(
            text, "Not reached", static one => one is { Verdict: TrialVerdict.NotReached, IsKilledByUnitTest: false });
        return text.ToString();
    }

    /// <summary>Formats one mutant and its result on one line.</summary>
    public static string Describe(SourceMutant mutant, TrialResult result)
    {
        var how = result.Laws.Count == 0
            ? ByUnitTest(result)
            : $", by {string.Join(", ", result.Laws)} in {result.Setup}, seed {result.Seed}, {result.Strategy}: "
                + result.Message;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{mutant.Key} {mutant.File}:{mutant.Line} {mutant.Kind}: `{mutant.Before}` -> `{mutant.After}`: "
            + $"{result.Verdict} after {result.Executions:n0} executions, {result.CpuSeconds:0.0} s{how}");
    }

    private static void AppendRow(StringBuilder text, string project, Counts counts) => text.AppendLine(
            CultureInfo.InvariantCulture,
            $"| {project} | {counts.All:n0} | {counts.Equivalent:n0} | {counts.NotReached:n0} | {counts.Killed:n0} "
            + $"| {counts.Survived:n0} | {counts.Reached:p1} | {counts.Score:p1} | {counts.ByUnitTests:n0} |");

    private static string ByUnitTest(TrialResult result) =>
        result.IsKilledByUnitTest ? $"; killed by {result.UnitTest}" : "";

    /// <summary>
    /// Appends what detected the mutants: how many each law or setup detected, and how many it alone detected.
    /// </summary>
    private void AppendKills(StringBuilder text, string what, Func<TrialResult, IReadOnlyList<string>> of)
    {
        var killed = mutants.Where(mutant => results.TryGetValue(mutant.Id, out var result)
            && result.Verdict == TrialVerdict.Killed).Select(mutant => of(results[mutant.Id])).ToList();
        text.AppendLine();
        text.AppendLine(
            CultureInfo.InvariantCulture, $"| {what} | mutants | detected by nothing else in that execution |");
        text.AppendLine("| --- | ---: | ---: |");
        foreach (var (name, count) in killed.SelectMany(laws => laws).CountBy(law => law)
            .OrderByDescending(pair => pair.Value).ThenBy(pair => pair.Key, StringComparer.Ordinal))
        {
            var alone = killed.Count(laws => laws is [var only] && only == name);
            text.AppendLine(CultureInfo.InvariantCulture, $"| {name} | {count:n0} | {alone:n0} |");
        }
    }

    private void AppendList(StringBuilder text, string title, Func<TrialResult, bool> isListed)
    {
        var listed = mutants.Where(mutant => results.TryGetValue(mutant.Id, out var result)
            && isListed(result) && equivalents.ReasonOf(mutant) is null).ToList();
        text.AppendLine();
        text.AppendLine(CultureInfo.InvariantCulture, $"## {title}: {listed.Count:n0}");
        text.AppendLine();
        foreach (var mutant in listed)
        {
            text.AppendLine(CultureInfo.InvariantCulture,
                $"- `{mutant.Key}` {mutant.File}:{mutant.Line} {mutant.Member}, {mutant.Kind}: `{mutant.Before}` → "
                + $"{(mutant.After.Length == 0 ? "nothing" : $"`{mutant.After}`")}"
                + $"{ByUnitTest(results[mutant.Id])}");
        }
    }
}
