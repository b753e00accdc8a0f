using Vigil.Sim.Engine;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>Formats how a mutant was detected, shrunk as far as the time permits.</summary>
internal static class ShrunkStory
{
    /// <summary>Truncates stories that could not be shrunk enough for a table.</summary>
    public const int MaxLines = 60;

    /// <summary>Shrinks an execution with the mutant still active, and formats its story.</summary>
    /// <param name="run">An execution that broke a law.</param>
    /// <param name="isOver">Called after each execution; true stops shrinking with the best result so far.</param>
    /// <returns>The lines of the trace, followed by the violation.</returns>
    public static IReadOnlyList<string> Of(SuiteRun run, Func<bool> isOver)
    {
        var limits = new ShrinkLimits { MaxExecutions = run.Setup.Suite.ShrinkExecutions, IsOver = isOver };
        var smallest = new FailureShrinker { Limits = limits }.Shrink(run).Smallest;
        var traced = smallest.Setup.Run(new SiteChooser(smallest.Choices), new RunOptions(KeepsTrace: true));
        var numbered = traced.FormatTrace(MaxLines).TrimEnd().Split('\n').Skip(1);
        return [.. numbered, $"{smallest.Failure}"];
    }
}
