using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Suites;
using static Vigil.Sim.Testing.FailureSections;

namespace Vigil.Sim.Harness.Reports;

/// <summary>What a <see cref="SuiteSchedule"/> runs.</summary>
/// <param name="Suite">The suite.</param>
/// <param name="Mutant">The deliberate bug; empty for none.</param>
internal sealed record SuiteSetup(Setup Suite, string Mutant);

/// <summary>A replayable failure of a suite that has no workload as data, only choices.</summary>
/// <param name="Recorded">The content of its file, whose message is the name of the broken law.</param>
internal sealed record SuiteSchedule(RecordedExecution<SuiteSetup> Recorded)
{
    /// <summary>A name for its file, which is unique for each failure.</summary>
    public string FileName => $"{Recorded.Setup.Suite}-{Recorded.Seed:x}-{Recorded.Hash:x16}.schedule.json";

    /// <summary>Reads the text of a file; null if it is a schedule of another kind.</summary>
    /// <exception cref="ScheduleFormatException">The text is not a schedule. The message says why.</exception>
    public static SuiteSchedule? Read(string text) =>
        ScheduleFile.HasInSetup(text, "suite") ? new(ScheduleFile.Read<SuiteSetup>(text)) : null;

    /// <summary>Creates the schedule that replays a failure.</summary>
    public static SuiteSchedule Of(SuiteRun failure, SuiteSetup setup, ulong seed, string strategy) =>
        new SuiteSchedule(Recorded: new(failure.Laws[0], strategy, seed, 0, setup, [], EventOrder.Unknown)).As(failure);

    /// <summary>Returns the text of its file.</summary>
    public string Write() => ScheduleFile.Write(Recorded);

    /// <summary>Runs it, with its story. Where the choices no longer fit, it keeps the order of events.</summary>
    /// <exception cref="InvalidOperationException">This build does not have the mutant.</exception>
    public (SuiteRun Run, bool IsExact) Replay() =>
        Run(new ReplayChooser(Recorded.Choices, isStrict: false), keepsStory: true) is var run
        && run.Hash == Recorded.Hash
            ? (run, true)
            : (Run(new EventChooser(Recorded.Order, Recorded.Choices, deviation: null), keepsStory: true), false);

    /// <summary>Shrinks it while the same law stays broken.</summary>
    public SuiteSchedule Shrink(int maxExecutions)
    {
        var found = Run(new ReplayChooser(Recorded.Choices, isStrict: true));
        return As(new Shrinker<SuiteRun>(found, Fails, new ShrinkLimits { MaxExecutions = maxExecutions }).Shrink());

        SuiteRun? Fails(SuiteRun _, IChooser chooser) => Run(chooser) is var run && run.Key == found.Key ? run : null;
    }

    /// <summary>Formats the report of a failure that <see cref="Replay"/> returned.</summary>
    /// <param name="failure">The execution.</param>
    /// <param name="replay">The command that replays it; null if its file could not be written.</param>
    public string Describe(SuiteRun failure, string? replay)
    {
        var story = failure.Story;
        return Head([failure.Message ?? ""], Recorded.Seed, Recorded.Strategy)
            + Section("suite", $"{Recorded.Setup.Suite}")
            + Section("mutant", Recorded.Setup.Mutant)
            + Trace([.. story.Select((line, place) => (line, place == story.Count - 1))])
            + Section("replay", replay ?? "");
    }

    private SuiteSchedule As(SuiteRun failure)
    {
        var recorder = new EventRecorder(new ReplayChooser(failure.Choices, isStrict: true));
        var hash = Run(recorder).Hash;
        return new(Recorded with { Choices = failure.Choices, Hash = hash, Order = recorder.Order });
    }

    private SuiteRun Run(IChooser chooser, bool keepsStory = false) => SuiteRun.Of(
        Recorded.Setup.Suite,
        chooser,
        ActiveMutant.FindAny(Recorded.Setup.Mutant)
            ?? throw new InvalidOperationException($"This build has no mutant {Recorded.Setup.Mutant}."),
        keepsStory);
}
