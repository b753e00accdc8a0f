using Vigil.Sim.Control.Search;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Control;

/// <summary>The options of <see cref="Schedules.CheckAsync"/>.</summary>
public sealed record ScheduleOptions
{
    /// <summary>The real time after which a search that escalates stops, unless it has another limit.</summary>
    internal static readonly TimeSpan TimeDefault = TimeSpan.FromSeconds(20);

    /// <summary>The maximum number of executions. At least 1.</summary>
    /// <remarks>
    /// Unless this or <see cref="Time"/> is set, a search that escalates runs from 1,000 to 10,000 executions, the more
    /// the more its threads share, for at most 20 seconds.
    /// </remarks>
    public int Executions
    {
        get => GivenExecutions ?? Escalation.ExecutionsDefault;
        init => GivenExecutions = value;
    }

    /// <summary>The real time after which the search stops, not counting the shrinking of a failure.</summary>
    public TimeSpan? Time { get; init; }

    /// <summary>The real time after which the shrinking of a failure stops.</summary>
    public TimeSpan ShrinkTime { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// True, by default, to go on by itself from waits to locks, to what threads share in the test's projects and
    /// packages, and to short stalls of the machine. A strategy, most faults, <see cref="SwitchesAtLocks"/> and
    /// <see cref="FindsRaces"/> turn that off: the search then does what they say.
    /// </summary>
    public bool Escalates { get; init; } = true;

    /// <summary>The seed of the first execution. Each later execution takes the next number.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>The search strategy.</summary>
    public Strategy Strategy { get; init; }

    /// <summary>
    /// True to also switch threads before a free lock is entered. This finds failures that need a switch between two
    /// critical sections, and takes more steps.
    /// </summary>
    public bool SwitchesAtLocks { get; init; }

    /// <summary>
    /// True to also switch threads where the test's own projects use a field or a collection. A data race found there
    /// is a failure, even if the test passes. Takes many more steps.
    /// </summary>
    public bool FindsRaces { get; init; }

    /// <summary>The faults to inject, each at most once in an execution: <c>Faults.Pause | Faults.Http</c>.</summary>
    public Faults Faults { get; init; }

    /// <summary>
    /// True to load the test's assemblies anew for each execution, so that static fields start as in a new process.
    /// Takes much longer.
    /// </summary>
    public bool ResetsStatics { get; init; }

    /// <summary>The number of executions if it was set; otherwise null.</summary>
    internal int? GivenExecutions { get; init; }

    /// <summary>The real time that the search must not exceed, whatever its own budget is; null for none.</summary>
    internal TimeSpan? TimeLeft { get; init; }

    /// <summary>Whether any option says where threads switch, or what fails.</summary>
    internal bool OverridesDefaults =>
        Strategy != Strategy.Random || SwitchesAtLocks || FindsRaces
        || (Faults & ~(Faults.Cancel | Faults.Dispose)) != Faults.None;
}
