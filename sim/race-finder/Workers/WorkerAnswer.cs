namespace Vigil.Sim.RaceFinder;

/// <summary>The answer to a request.</summary>
internal sealed record WorkerAnswer
{
    /// <summary>All tests, if they were requested.</summary>
    public IReadOnlyList<ListedTest> Tests { get; init; } = [];

    /// <summary>True if nothing was done, since the test starts machines and the request did not say so.</summary>
    public bool NeedsMachines { get; init; }

    /// <summary>The number of executions.</summary>
    public int Executions { get; init; }

    /// <summary>The total number of steps in them.</summary>
    public long Steps { get; init; }

    /// <summary>A hash of all choices in them.</summary>
    public ulong Hash { get; init; }

    /// <summary>The failure; null when there is none.</summary>
    public WorkerFailure? Failure { get; init; }

    /// <summary>
    /// The message of a failure that was not looked into: that of the execution before a search, or the first one
    /// among traces. Null for none.
    /// </summary>
    public string? FirstFailure { get; init; }

    /// <summary>The schedule of the execution before a search if it has failed, as text; otherwise null.</summary>
    public string? FirstSchedule { get; init; }

    /// <summary>Whether that execution has passed, while every later one has failed.</summary>
    public bool PassesOnlyOnce { get; init; }

    /// <summary>Why the test can't be searched; null when it can.</summary>
    public string? NotSearched { get; init; }

    /// <summary>What was explored and what was not.</summary>
    public string Explored { get; init; } = "";

    /// <summary>What the search has left out of the test's own code when its time was up; null for nothing.</summary>
    public string? Untried { get; init; }

    /// <inheritdoc cref="Testing.SimulationResult.Incomplete"/>
    public string? Gap { get; init; }

    /// <inheritdoc cref="Engine.FaultTally.Advice"/>
    public IReadOnlyList<string> Advice { get; init; } = [];

    /// <summary>The places that threads shared only in the first execution, as the sites of their choices.</summary>
    public IReadOnlyList<string> FirstUse { get; init; } = [];

    /// <summary>The code that ran beside another thread; null unless it was measured.</summary>
    public ThreadCoverage? Coverage { get; init; }

    /// <summary>The number of assemblies that were loaded for the test.</summary>
    public int Assemblies { get; init; }

    /// <summary>The data races that did no harm in a search that escalates, without duplicates.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>What the test did that the search does not control.</summary>
    public IReadOnlyList<string> Uncontrolled { get; init; } = [];

    /// <summary>The data races that were found, without duplicates.</summary>
    public IReadOnlyList<string> Races { get; init; } = [];

    /// <summary>The result of an exhaustive search; null for any other request.</summary>
    public AllSchedules? All { get; init; }

    /// <summary>The hash of each seed's execution, if these were requested.</summary>
    public IReadOnlyDictionary<ulong, ulong> Traces { get; init; } = new Dictionary<ulong, ulong>();

    /// <summary>How long the executions took, in seconds of real time.</summary>
    public double Seconds { get; init; }
}

/// <summary>A test of an assembly.</summary>
/// <param name="Name">Its name, with the arguments of a theory.</param>
/// <param name="Traits">Its categories and other traits.</param>
internal sealed record ListedTest(string Name, IReadOnlyList<KeyValuePair<string, string>> Traits)
{
    /// <summary>Whether the method itself has <c>[Simulated]</c>.</summary>
    public bool IsMarked { get; init; }

    /// <summary>Whether its parameters show that it starts simulated machines.</summary>
    public bool HasMachines { get; init; }

    /// <summary>The number of executions that its attributes set; null for none.</summary>
    public int? Executions { get; init; }

    /// <summary>The time limit that its attributes set; null for none.</summary>
    public TimeSpan? Time { get; init; }
}

/// <summary>The result of running all schedules of a test.</summary>
/// <param name="Executions">The number of completed executions.</param>
/// <param name="Classes">The number of their equivalence classes.</param>
/// <param name="Redundant">The number of executions that were abandoned because another one is equivalent.</param>
/// <param name="IsComplete">False when the maximum was reached, or when a failure ended the search.</param>
/// <param name="Ends">The failures, without duplicates; an empty text stands for executions that passed.</param>
internal sealed record AllSchedules(
    int Executions, int Classes, int Redundant, bool IsComplete, IReadOnlyList<string> Ends);

/// <summary>A failure, after shrinking.</summary>
/// <param name="Message">What went wrong.</param>
/// <param name="Seed">The seed of the original execution.</param>
/// <param name="FollowsFromSeed">Whether that seed alone determines the execution.</param>
/// <param name="Text">The whole failure as text, except for how to reproduce it.</param>
/// <param name="Schedule">The schedule that replays it, as text.</param>
/// <param name="Hash">The hash of the execution.</param>
internal sealed record WorkerFailure(
    string Message, ulong Seed, bool FollowsFromSeed, string Text, string Schedule, ulong Hash)
{
    /// <summary>The stack trace of its exception; empty for none.</summary>
    public string StackTrace { get; init; } = "";

    /// <summary>True when the execution was ended by a data race.</summary>
    public bool IsRace { get; init; }

    /// <summary>True when no schedule was found under which the test passes.</summary>
    public bool FailsAlways { get; init; }

    /// <summary>Whether runs without parts of the simulation can tell why the test always fails.</summary>
    public bool CanBeDiagnosed { get; init; }

    /// <summary>The limit of the simulation that may explain why the test always fails; null for none.</summary>
    public string? Limit { get; init; }

    /// <summary>True when it repeats with its schedule in the same process, while other schedules pass.</summary>
    public bool NeedsItsSchedule { get; init; }

    /// <summary>True when shrinking has used up its time, so that fewer steps may be enough.</summary>
    public bool IsCutShort { get; init; }

    /// <summary>The story as an HTML page.</summary>
    public string Page { get; init; } = "";

    /// <summary>Describes the choice that decides it; null unless that was requested, and could be found.</summary>
    public string? Cause { get; init; }
}
