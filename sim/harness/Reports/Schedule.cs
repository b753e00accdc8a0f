using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Workloads;

namespace Vigil.Sim.Harness.Reports;

/// <summary>A replayable execution: its workload and all choices after it.</summary>
internal sealed record Schedule
{
    /// <summary>The clients' scripts and the faults.</summary>
    public required Workload Workload { get; init; }

    /// <summary>The choices, in order.</summary>
    public required IReadOnlyList<Choice> Choices { get; init; }

    /// <summary>The mutant that was active; empty for none.</summary>
    public required string Mutant { get; init; }

    /// <summary>The hash of the execution.</summary>
    public required ulong Hash { get; init; }

    /// <summary>The law that it breaks; empty for none.</summary>
    public required string Law { get; init; }

    /// <summary>The seed of the original execution, before shrinking.</summary>
    public required ulong Seed { get; init; }

    /// <summary>The strategy that found it.</summary>
    public required string Strategy { get; init; }

    /// <summary>The order of events by name, which remains useful in builds whose choices differ.</summary>
    public EventOrder Order { get; init; } = EventOrder.Unknown;

    /// <summary>
    /// The fingerprint of the build that recorded it, as in <see cref="ThisBuild"/>; empty when unknown.
    /// </summary>
    public string Build { get; init; } = "";

    /// <summary>The fingerprint of this build: it changes with the sources and is the same for copies.</summary>
    public static string ThisBuild { get; } = Fingerprint();

    /// <summary>A name for its file, which is unique for each failure.</summary>
    public string FileName => $"{(Mutant.Length > 0 ? Mutant : Law)}-{Seed:x}-{Hash:x16}.schedule.json";

    /// <summary>Reads the text of a schedule file.</summary>
    /// <exception cref="ScheduleFormatException">The text is something else. The message says why.</exception>
    public static Schedule Read(string text)
    {
        if (!ScheduleFile.HasWorkload(text))
        {
            throw new ScheduleFormatException("It has no workload: it is not of Vigil's own simulation.");
        }

        var (law, strategy, seed, hash, setup, choices, order) = ScheduleFile.Read<WorkloadSetup>(text);
        return setup.Workload.Clients.Count == 0
            ? throw new ScheduleFormatException("Its workload has no clients.")
            : new Schedule
            {
                Workload = setup.Workload,
                Choices = choices,
                Mutant = setup.Mutant,
                Hash = hash,
                Law = law,
                Seed = seed,
                Strategy = strategy,
                Build = setup.Build,
                Order = order,
            };
    }

    /// <summary>Returns the text of a schedule file.</summary>
    public string Write() => ScheduleFile.Write(new RecordedExecution<WorkloadSetup>(
        Law, Strategy, Seed, Hash, new WorkloadSetup(Mutant, Workload, Build), Choices, Order));

    /// <summary>Replays the execution.</summary>
    /// <param name="isStrict">True to stop where this build's choices differ from the recorded ones.</param>
    /// <param name="log">Records the messages on the network; null for none.</param>
    /// <exception cref="ReplayDivergedException">A strict replay diverged because the build differs.</exception>
    /// <exception cref="InvalidOperationException">This build does not have the mutant.</exception>
    public ExecutionReport Run(bool isStrict, MessageLog? log = null)
    {
        return Run(new ReplayChooser(Choices, isStrict), log);
    }

    /// <summary>Runs the workload with other choices.</summary>
    /// <exception cref="InvalidOperationException">This build does not have the mutant.</exception>
    internal ExecutionReport Run(IChooser chooser, MessageLog? log = null)
    {
        var mutants = ActiveMutant.FindAny(Mutant)
            ?? throw new InvalidOperationException($"This build has no mutant {Mutant}.");
        return Execution.Run(Workload, new ChoiceStream(chooser), mutants, log);
    }

    /// <summary>Creates a schedule that replays an execution.</summary>
    public static Schedule Of(ExecutionReport report, string mutant, ulong seed, string strategy)
    {
        var choices = report.ScheduleChoices;
        var schedule = new Schedule
        {
            Workload = report.Workload,
            Choices = choices,
            Mutant = mutant,
            Hash = 0,
            Law = report.Holds ? "" : report.Violations[0].Law.Name,
            Seed = seed,
            Strategy = strategy,
        };

        // The workload is not drawn from choices any more, so the hash differs from the report's.
        var recorder = new EventRecorder(new ReplayChooser(choices, isStrict: true));
        var hash = schedule.Run(recorder).Hash;
        return schedule with { Hash = hash, Order = recorder.Order, Build = ThisBuild };
    }

    /// <summary>Creates the schedule of another execution with the same mutant, seed and strategy.</summary>
    internal Schedule As(ExecutionReport report) => Of(report, Mutant, Seed, Strategy);

    private static string Fingerprint()
    {
        var hash = 0UL;
        foreach (var c in string.Concat(BuildFingerprint.OfThisBuild().Values))
        {
            hash = StepId.Mix(hash, c);
        }

        return $"{hash:x16}";
    }

    private sealed record WorkloadSetup(string Mutant, Workload Workload, string Build = "");
}
