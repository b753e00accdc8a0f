using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Mutation;

/// <summary>Writes and replays the schedule file that shows a deliberate bug without a search.</summary>
internal static class MutantSchedule
{
    /// <summary>Without a workload to simplify, more executions hardly make the file smaller.</summary>
    private const int ShrinkExecutionsMax = 100;

    /// <summary>The name of a case's file.</summary>
    public static string NameOf(MutantCase mutant) =>
        mutant.IsOfSweep ? $"{mutant.Name}.schedule.json" : $"{mutant.Name}.{mutant.Setup}.schedule.json";

    /// <summary>
    /// Shrinks a failure that is not of a sweep, and returns the text of its file. Those of sweeps are a
    /// <see cref="Schedule"/>.
    /// </summary>
    public static string Write(MutantCase mutant, MutantFind find, string strategy, int shrinkExecutions)
    {
        var limits = new ShrinkLimits { MaxExecutions = Math.Min(shrinkExecutions, ShrinkExecutionsMax) };
        var smallest = new Shrinker<IExecution>(find.Execution, Fails, limits).Shrink();
        var recorder = new EventRecorder(new ReplayChooser(smallest.Choices, isStrict: true));
        mutant.Run(recorder);
        return ScheduleFile.Write(new RecordedExecution<CaseSetup>(
            BrokenOf(smallest)?.Message ?? mutant.Laws[0],
            strategy,
            find.Seed,
            smallest.Hash,
            new CaseSetup(mutant.Name, mutant.Setup),
            smallest.Choices,
            recorder.Order));

        IExecution? Fails(IExecution _, IChooser chooser) => mutant.Run(chooser) is (var execution, true)
            && BrokenOf(execution)?.Key == BrokenOf(find.Execution)?.Key ? execution : null;
    }

    /// <summary>Whether the bug is noticed in the execution of a file, or in the nearest ones of this build.</summary>
    /// <exception cref="ScheduleFormatException">The text is not a schedule of this kind of search.</exception>
    public static bool Shows(MutantCase mutant, string text)
    {
        if (mutant.IsOfSweep)
        {
            var schedule = Schedule.Read(text) with { Mutant = mutant.Name };
            return Choosers(schedule.Choices, schedule.Order).Any(chooser => mutant.Judge(schedule.Run(chooser)).Fails);
        }

        var recorded = ScheduleFile.Read<CaseSetup>(text);
        return Choosers(recorded.Choices, recorded.Order).Any(chooser => mutant.Run(chooser).Fails);
    }

    private static IChooser[] Choosers(IReadOnlyList<Choice> choices, EventOrder order) =>
    [
        new ReplayChooser(choices, isStrict: false),
        new EventChooser(order, choices, deviation: null),
        new SiteChooser(choices),
    ];

    private static Broken? BrokenOf(IExecution execution) => (execution as TestReport)?.Broken;

    private sealed record CaseSetup(string Mutant, Setup Search);
}
