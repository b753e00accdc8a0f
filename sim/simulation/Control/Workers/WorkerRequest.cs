using Vigil.Sim.Strategies;

namespace Vigil.Sim.Control.Workers;

/// <summary>A request to a process in the controlled framework.</summary>
/// <param name="Assembly">The path of the test assembly.</param>
internal sealed record WorkerRequest(string Assembly)
{
    /// <summary>The name of the test; empty to list all.</summary>
    public string Test { get; init; } = "";

    /// <summary>The seed of the first execution.</summary>
    public ulong Seed { get; init; }

    /// <summary>The maximum number of executions.</summary>
    public int Executions { get; init; } = 1;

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

    /// <summary>The faults to inject in a search. A schedule has its own.</summary>
    public Faults Faults { get; init; }

    /// <summary>The package assemblies to search for data races too, without file extensions.</summary>
    public IReadOnlyList<string> RacesIn { get; init; } = [];

    /// <summary>
    /// The seeds to run once each for their traces, in this order and without stopping at failures; empty for a
    /// search.
    /// </summary>
    public IReadOnlyList<ulong> Seeds { get; init; } = [];
}
