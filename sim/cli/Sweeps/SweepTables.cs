using System.Globalization;
using Spectre.Console;
using Vigil.Sim.Harness;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Prints the results of a sweep: what was run, what was reached, and which laws held.</summary>
internal static class SweepTables
{
    public static SortedDictionary<string, long> NothingBroken { get; } = new(StringComparer.Ordinal);

    /// <summary>Prints the tables.</summary>
    /// <param name="counts">The totals.</param>
    /// <param name="coverage">The coverage points that were reached.</param>
    /// <param name="elapsed">The real time that it took.</param>
    /// <param name="cpu">The CPU time that it used; zero when not measured.</param>
    /// <param name="broken">The number of executions that broke each law, by name.</param>
    public static void Print(
        SweepCounts counts, CoverageCounts coverage, TimeSpan elapsed, TimeSpan cpu,
        SortedDictionary<string, long> broken)
    {
        var seconds = Math.Max(elapsed.TotalSeconds, 1e-9);
        var work = new Table().Border(TableBorder.Rounded).AddColumns("simulated", "count", "per second");
        Row(work, "executions", counts.Executions, seconds);
        Row(work, "choices", counts.Choices, seconds);
        Row(work, "steps", counts.Steps, seconds);
        Row(work, "client calls", counts.Operations, seconds);
        Row(work, "watch events", counts.Events, seconds);
        work.AddRow(
            "virtual time", $"{counts.Simulated.TotalHours:n1} h", $"{counts.Simulated.TotalSeconds / seconds:n0} x");
        AnsiConsole.Write(work);
        VolumeTable.Print(counts, coverage, cpu);

        var reached = new Table().Border(TableBorder.Rounded).AddColumns("reached", "times");
        var hasClusters = CoverageCounts.OfClusters.Any(point => coverage[point] > 0);
        foreach (var point in Enum.GetValues<CoveragePoint>().Except(hasClusters ? [] : CoverageCounts.OfClusters))
        {
            var times = coverage[point];
            reached.AddRow(Words(point.ToString()), times == 0 ? "[yellow]never[/]" : $"{times:n0}");
        }

        AnsiConsole.Write(reached);

        var laws = new Table().Border(TableBorder.Rounded).AddColumns("property", "passed");
        foreach (var law in Law.All)
        {
            var times = broken.GetValueOrDefault(law.Name);
            laws.AddRow(
                Markup.Escape(Words(law.Name)),
                times == 0 ? "[green]yes[/]" : $"[red]no, violated {times:n0} times[/]");
        }

        AnsiConsole.Write(laws);
    }

    /// <summary>Prints the results of a sweep or a part of one, with the commands to replay its failures.</summary>
    /// <param name="answer">The results.</param>
    /// <param name="plan">The plan of the sweep.</param>
    /// <param name="folder">The directory with the schedule files.</param>
    public static void Print(SweepTotals answer, SweepPlan plan, string folder)
    {
        Print(answer.Counts, answer.Coverage, answer.Elapsed, answer.Cpu, answer.Broken);
        StopTable.Print(answer.ToStop(plan.Strategy), answer.Elapsed, plan.Strategy);
        var swept = string.Create(
            CultureInfo.InvariantCulture,
            $"{answer.Counts.Executions:n0} executions ({plan.Strategy}, from seed 0x{plan.FirstSeed:x}), "
            + $"{answer.Behaviours.Seen:n0} equivalence classes, {answer.Elapsed.TotalSeconds:n1} s");
        if (answer.BrokenCount == 0)
        {
            Console.WriteLine($"All properties passed in {swept}.");
            return;
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{answer.BrokenCount:n0} violated a property, of {swept}."));
        foreach (var (name, times) in answer.Broken)
        {
            var guarantee = Law.All.FirstOrDefault(law => law.Name == name)?.Guarantee;
            var kept = answer.Failures.Where(failure => failure.Law == name).ToArray();
            var which = kept.Length < times ? $"; the first {kept.Length} are saved" : "";
            Console.WriteLine();
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"BROKEN  {name}: {guarantee} {times:n0} times{which}"));
            foreach (var failure in kept)
            {
                var seed = plan.SeedFor(ThisProgram.Anywhere, failure.Seed);
                Console.WriteLine($"        seed {seed.Text}\n          {failure.Message}");
                var path = Path.GetFullPath(Path.Combine(folder, failure.Schedule));
                Console.WriteLine("          " + FailureText.CommandFor(path, ThisProgram.Anywhere));
                Console.WriteLine("          " + seed.Command);
                Console.WriteLine("          " + FailureText.PageCommandFor(path, ThisProgram.Anywhere));
            }
        }
    }

    private static void Row(Table table, string what, long count, double seconds) =>
        table.AddRow(what, $"{count:n0}", $"{count / seconds:n0}");

    internal static string Words(string name) =>
        string.Concat(name.Select((c, i) => i > 0 && char.IsUpper(c) ? $" {char.ToLowerInvariant(c)}" : $"{c}"));
}
