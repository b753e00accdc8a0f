using Vigil.Sim.Control;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.RaceFinder;

/// <summary>A request to a process in the controlled framework.</summary>
/// <param name="Assembly">The path of the test assembly.</param>
internal sealed record WorkerRequest(string Assembly)
{
    /// <summary>The name of the test; empty to list all.</summary>
    public string Test { get; init; } = "";

    /// <summary>The seed of the first execution.</summary>
    public ulong Seed { get; init; }

    /// <summary>The maximum number of executions; null to leave it to the search.</summary>
    public int? Executions { get; init; }

    /// <summary>The real time after which the search stops; null for no limit.</summary>
    public TimeSpan? Time { get; init; }

    /// <summary>Whether <see cref="Time"/> is a limit that the user didn't set.</summary>
    public bool HasDefaultTime { get; init; }

    /// <inheritdoc cref="ScheduleOptions.TimeLeft"/>
    public TimeSpan? TimeLeft { get; init; }

    /// <summary>Whether the process may have served earlier searches with the same instrumentation.</summary>
    public bool SharesWorker { get; init; }

    /// <summary>The real time after which shrinking stops.</summary>
    public TimeSpan ShrinkTime { get; init; }

    /// <summary>Whether the search decides by itself where threads switch, and whether the machine stalls.</summary>
    public bool Escalates { get; init; }

    /// <summary>The part of the simulation to leave out, to diagnose a failure.</summary>
    public Omission Omission { get; init; }

    /// <summary>The time after which a run without the scheduler is abandoned.</summary>
    public TimeSpan PlainTime { get; init; }

    /// <summary>Whether the test is known to start simulated machines.</summary>
    public bool HasMachines { get; init; }

    /// <summary>The path of a .runsettings file; null for none.</summary>
    public string? Settings { get; init; }

    /// <summary>The parameters in that file.</summary>
    public Dictionary<string, string> Parameters { get; init; } = [];

    /// <summary>Whether a replay whose schedule does not fit tries similar ones.</summary>
    public bool SearchesNearby { get; init; }

    /// <summary>Whether a replay waits for a debugger, and stops it at the step that decides.</summary>
    public bool WaitsForDebugger { get; init; }

    /// <summary>The fields and methods whose data races are harmless.</summary>
    public IReadOnlyList<string> KnownRaces { get; init; } = [];

    /// <summary>An empty folder for temporary files, which is deleted with the process.</summary>
    public string Folder { get; init; } = "";

    /// <summary>The search strategy.</summary>
    public Strategy Strategy { get; init; }

    /// <summary>Whether threads may switch before a free lock is entered.</summary>
    public bool Locks { get; init; }

    /// <summary>A schedule to replay instead of a search, as text; empty for none.</summary>
    public string Schedule { get; init; } = "";

    /// <summary>Whether to search for the choice that decides the failure of <see cref="Schedule"/>.</summary>
    public bool RanksCauses { get; init; }

    /// <summary>The prefix of each line of the answer, since the test may write to the same output.</summary>
    public string Mark { get; init; } = "";

    /// <summary>
    /// Whether threads may also switch where the test's own projects use a field, and data races are reported there.
    /// </summary>
    public bool FindsRaces { get; init; }

    /// <summary>Which schedules to run in an exhaustive search.</summary>
    public ExhaustiveMode ExhaustiveMode { get; init; }

    /// <summary>Whether to load the assemblies anew for each execution.</summary>
    public bool ResetsStatics { get; init; }

    /// <summary>The only places to pause at, from <see cref="WorkerAnswer.FirstUse"/>; empty for any.</summary>
    public IReadOnlyList<string> FirstUse { get; init; } = [];

    /// <summary>The faults to inject in a search. A schedule has its own.</summary>
    public Faults Faults { get; init; }

    /// <summary>The package assemblies to search for data races too, without file extensions.</summary>
    public IReadOnlyList<string> RacesIn { get; init; } = [];

    /// <summary>
    /// The seeds to run once each for their traces, in this order and without stopping at failures; empty for a
    /// search.
    /// </summary>
    public IReadOnlyList<ulong> Seeds { get; init; } = [];

    /// <summary>The executions that bring one of the search back; null in an exhaustive search.</summary>
    /// <param name="seed">Its seed.</param>
    /// <param name="followsFromSeed">Whether that alone determines it.</param>
    public SeedRange? SeedsUpTo(ulong seed, bool followsFromSeed) => ExhaustiveMode == ExhaustiveMode.None
        ? new SeedRange(followsFromSeed ? seed : Seed, seed, ResetsStatics)
        : null;

    /// <summary>What a search that does not escalate explores, and what it does not.</summary>
    public string Explored =>
        (FindsRaces ? "explored waits, locks, fields" : Locks ? "explored waits, locks" : "explored waits")
        + (Faults == Faults.None ? "" : $", {Faults} faults".ToLowerInvariant())
        + (FindsRaces ? "; not explored: stalls"
            : Locks ? "; not explored: fields, stalls" : "; not explored: locks, fields, stalls");
}
