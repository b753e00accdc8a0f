using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Harness.Suites;
using Vigil.Sim.Harness.Suites.Raft;

namespace Vigil.Sim.Harness.Scoring;

/// <summary>Formats how a mutant was detected, shrunk as far as the time permits.</summary>
internal static class ShrunkStory
{
    /// <summary>Truncates stories that could not be shrunk enough for a table.</summary>
    public const int MaxLines = 60;

    /// <summary>Shrinks an execution with the mutant still active, and formats its story.</summary>
    /// <param name="run">An execution that broke a law.</param>
    /// <param name="isOver">Called after each execution; true stops shrinking with the best result so far.</param>
    /// <returns>The lines of the story; empty for an execution that ended with an exception.</returns>
    public static IReadOnlyList<string> Of(SuiteRun run, Func<bool> isOver)
    {
        var lines = run.Report switch
        {
            ExecutionReport system => OfSystem(system, isOver),
            RaftReport raft => RaftFailure.Shrink(raft, SuiteRun.RaftAlone, raft.Violations[0].Law, isOver).Trace,
            _ => [],
        };
        return lines.Count <= MaxLines ? lines : [.. lines.Take(MaxLines), $"… {lines.Count - MaxLines:n0} more lines"];
    }

    private static IReadOnlyList<string> OfSystem(ExecutionReport report, Func<bool> isOver)
    {
        var smallest = report;
        try
        {
            SweepFailures.Shrink(report, default, new() { IsOver = isOver }, smaller => smallest = smaller);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // With a mutant, smaller executions may end with any exception. Keep the last one that broke the law.
        }

        return [.. HistoryTrace.Write(smallest), $"{smallest.Violations[0]}"];
    }
}
