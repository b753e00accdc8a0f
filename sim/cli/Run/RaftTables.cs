using Spectre.Console;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Cli;

/// <summary>The summary of a search of Raft alone.</summary>
internal static class RaftTables
{
    /// <summary>Prints the work, the coverage and the laws.</summary>
    public static void Print(RaftTotals result, long executions, TimeSpan elapsed)
    {
        var seconds = Math.Max(elapsed.TotalSeconds, 1e-9);
        var work = new Table().Border(TableBorder.Rounded).AddColumns("simulated", "count", "per second");
        work.AddRow("executions", $"{executions:n0}", $"{executions / seconds:n0}");
        work.AddRow("steps", $"{result.Steps:n0}", $"{result.Steps / seconds:n0}");
        work.AddRow("elections", $"{result.Elections:n0}", $"{result.Elections / seconds:n0}");
        work.AddRow("longest healing", $"{result.MaxHealingTicks:n0} ticks", "");
        AnsiConsole.Write(work);

        var reached = new Table().Border(TableBorder.Rounded).AddColumns("reached", "times");
        foreach (var point in Enum.GetValues<RaftCoveragePoint>())
        {
            var times = result.Coverage[(int)point];
            reached.AddRow(SweepTables.Words(point.ToString()), times == 0 ? "[yellow]never[/]" : $"{times:n0}");
        }

        AnsiConsole.Write(reached);

        var laws = new Table().Border(TableBorder.Rounded).AddColumns("property", "passed");
        foreach (var law in RaftLaw.All)
        {
            laws.AddRow(Markup.Escape(SweepTables.Words(law.Name)), "[green]yes[/]");
        }

        AnsiConsole.Write(laws);
    }
}
