using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>A replayable execution of any suite: its setup and its choices.</summary>
internal sealed record Schedule
{
    /// <summary>The <see cref="Law"/> of a failure whose law is unknown. Any violation reproduces it.</summary>
    public const string AnyLaw = "Any";

    /// <summary>The suite.</summary>
    public Suite Suite { get; init; } = SuiteCatalog.Server;

    /// <inheritdoc cref="Setup.Scope"/>
    public string Scope { get; init; } = "";

    /// <inheritdoc cref="Setup.Members"/>
    public IReadOnlyList<int> Members { get; init; } = [];

    /// <inheritdoc cref="Setup.Workload"/>
    public Workload? Workload { get; init; }

    /// <inheritdoc cref="Setup.HasOptionalOperations"/>
    public bool HasOptionalOperations { get; init; }

    /// <summary>The command that runs the test whose own check failed; empty if the suite has the check.</summary>
    public string Test { get; init; } = "";

    /// <summary>The checks of that test; null outside it, because a file can't contain them.</summary>
    public OwnChecks? OwnChecks { get; init; }

    /// <summary>The choices, in order; or grouped by site, if they were read from a compact file.</summary>
    public required IReadOnlyList<Choice> Choices { get; init; }

    /// <inheritdoc cref="RecordedExecution{TSetup}.IsCompact"/>
    public bool IsCompact { get; init; }

    /// <summary>The mutant that was active; empty for none.</summary>
    public required string Mutant { get; init; }

    /// <summary>The hash of the execution.</summary>
    public required ulong Hash { get; init; }

    /// <summary>The law that it violates; empty for none.</summary>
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

    /// <summary>What it runs. Only the recorded law counts as a failure.</summary>
    public Setup Setup => new(Suite)
    {
        Scope = Scope,
        Members = Members,
        Workload = Workload,
        HasOptionalOperations = HasOptionalOperations,
        Mutant = DeliberateBugs.Activate(Mutant, Suite),
        Laws = Law is "" or AnyLaw ? [] : [Law],
        OwnChecks = OwnChecks,
    };

    /// <summary>Reads the text of a schedule file of any format.</summary>
    /// <exception cref="ScheduleFormatException">The text is something else. The message says why.</exception>
    public static Schedule Read(string text) => ScheduleDocument.Read(text);

    /// <summary>Creates the schedule of some choices without running them. It has no hash and no order.</summary>
    public static Schedule Of(Setup setup, IReadOnlyList<Choice> choices, ulong seed, string strategy) => new()
    {
        Suite = setup.Suite,
        Scope = setup.Workload is null ? setup.Scope : "",
        Members = setup.Workload is null ? setup.Members : [],
        Workload = setup.Workload,
        HasOptionalOperations = setup.HasOptionalOperations,
        Test = setup.OwnChecks?.GetCommand() ?? "",
        OwnChecks = setup.OwnChecks,
        Mutant = setup.Mutant.Name ?? "",
        Choices = choices,
        Hash = 0,
        Law = AnyLaw,
        Seed = seed,
        Strategy = strategy,
    };

    /// <summary>Creates the schedule that replays an execution.</summary>
    /// <exception cref="NotDeterministicException">The failure of the execution does not replay.</exception>
    public static Schedule Of(SuiteRun run, ulong seed, string strategy)
    {
        var law = (run.Failure ?? run.Findings.ElementAtOrDefault(0))?.Law ?? "";
        var schedule = Of(run.Setup, run.ScheduleChoices, seed, strategy) with { Law = law };
        if (run.IsRunaway)
        {
            return schedule;
        }

        // The workload is no longer generated from choices, so the hash differs from the hash of the run.
        var recorder = new EventRecorder(new ReplayChooser(schedule.Choices, isStrict: false));
        var again = schedule.Setup.Run(recorder);
        var divergence = ReplayChooser.FindDivergence(schedule.Choices, again.Choices);
        if (divergence is not null || (again.Failure?.Law ?? "") != law)
        {
            throw new NotDeterministicException(seed, divergence ?? $"the failure does not replay ({run.Failure})");
        }

        return schedule with { Hash = again.Hash, Order = recorder.Order, Build = ThisBuild };
    }

    /// <summary>Returns the text of a schedule file.</summary>
    public string Write() => ScheduleDocument.Write(this);

    /// <summary>Runs the recorded choices once. <see cref="ReplayResult"/> also gives a verdict.</summary>
    /// <exception cref="InvalidOperationException">This build does not have the mutant.</exception>
    public SuiteRun Run(bool keepsTrace = false) => Setup.Run(new SiteChooser(Choices), new RunOptions(keepsTrace));

    /// <summary>Creates the schedule of another execution with the same origin.</summary>
    public Schedule As(SuiteRun run) => Of(run, Seed, Strategy);

    private static string Fingerprint()
    {
        var hash = 0UL;
        foreach (var c in string.Concat(BuildFingerprint.OfThisBuild().Values))
        {
            hash = StepId.Mix(hash, c);
        }

        return $"{hash:x16}";
    }
}
