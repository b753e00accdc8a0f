using Vigil.Sim.Engine;

namespace Vigil.Sim.Sweeps;

/// <summary>A schedule that the repository keeps as a regression test.</summary>
/// <remarks>
/// The schedule is a shortcut. A correct change of the code can shift its choices, so a search follows if they don't
/// show the bug.
/// </remarks>
internal static class StoredSchedule
{
    /// <summary>The number of other orders in which the stored input is run before new inputs are generated.</summary>
    public const int MaxOrders = 500;

    /// <summary>The number of other orders in which a stale schedule without a seeded bug must pass.</summary>
    private const int PassingOrders = 20;

    /// <summary>The size above which a file is compact. The order of events helps when the code changes.</summary>
    private const int MaxCompleteLength = 3_500;

    /// <summary>Returns the text of the file.</summary>
    public static string Write(Schedule schedule)
    {
        // The fingerprint would change in every file whenever the files are recorded again.
        schedule = schedule with { Build = "" };
        var complete = schedule.Write();
        return complete.Length <= MaxCompleteLength ? complete : (schedule with { IsCompact = true }).Write();
    }

    /// <summary>
    /// Finds an execution that shows the seeded bug of a schedule, and that passes with the bug off. A schedule without
    /// a seeded bug must pass.
    /// </summary>
    /// <param name="stored">The schedule.</param>
    /// <param name="maxExecutions">The limit of the search with new inputs; null for the limit of the bug.</param>
    /// <returns>The schedule of that execution in this build.</returns>
    /// <exception cref="InvalidOperationException">The bug wasn't found, or the code fails without it.</exception>
    public static Schedule Reproduce(Schedule stored, int? maxExecutions = null)
    {
        if (stored.Mutant.Length == 0)
        {
            return Pass(stored);
        }

        var replay = ReplayResult.Of(stored, MaxOrders);
        var found = replay.Kind == ReplayResultKind.Gone ? Search(stored, maxExecutions) : replay.Schedule;
        return (found with { Mutant = "" }).Run().Findings is [var finding, ..]
            ? throw new InvalidOperationException($"The schedule also fails with the bug disabled. {finding}")
            : found;
    }

    private static Schedule Pass(Schedule stored)
    {
        var replay = ReplayResult.Of(stored, maxExecutions: 0);
        var others = ReplayRule.Attempts(stored.Choices, stored.Order, replay.Fits ? 0 : PassingOrders);
        var runs = others.Select(chooser => stored.Setup.Run(chooser)).Prepend(replay.Report);
        return runs.SelectMany(static run => run.Findings).FirstOrDefault() is { } finding
            ? throw new InvalidOperationException($"The schedule fails. {finding}")
            : replay.Schedule with { Law = stored.Law };
    }

    private static Schedule Search(Schedule stored, int? maxExecutions)
    {
        var mutant = DeliberateBugs.CaseOf(stored.Mutant, stored.Suite)
            ?? new MutantCase(stored.Mutant, stored.Suite) { Scope = stored.Scope, Laws = stored.Setup.Laws };
        var search = SuiteSearch.Of(mutant.Setup, maxExecutions ?? mutant.SureExecutions) with { CheckEvery = 0 };
        var result = search.Run();
        return result.Failure is { } failure
            ? Schedule.Of(failure, result.Seed, $"{search.Loop.Strategy}")
            : throw new InvalidOperationException(
                $"The bug {stored.Mutant} wasn't found in {MaxOrders} orders of its stored input, or in "
                + $"{result.Executions} new executions. Extend the workloads, or write a scripted test for it.");
    }
}
