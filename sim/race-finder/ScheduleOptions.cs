using Vigil.Sim.RaceFinder;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Control;

/// <summary>Represents the options of the race finder for <see cref="Schedules.CheckAsync"/>.</summary>
public sealed record ScheduleOptions
{
    /// <summary>Gets or sets the maximum number of executions, which must be at least 1.</summary>
    /// <remarks>
    /// If you set neither this property nor a time limit, an escalating search runs 100 to 10,000 executions, depending
    /// on the test's shared-memory accesses and on the size of its executions. The test fails if that search is still
    /// incomplete after ten minutes. A test of declared operations first runs their pairs, in up to five times as many
    /// executions and half as much time.
    /// </remarks>
    public int Executions
    {
        get => GivenExecutions ?? Escalation.ExecutionsDefault;
        init => GivenExecutions = value;
    }

    /// <summary>
    /// Gets or sets the real-time limit of the search, or <see langword="null"/> for the default that
    /// <see cref="Executions"/> describes.
    /// </summary>
    /// <remarks>The time for shrinking a failure is not counted.</remarks>
    public TimeSpan? Time { get; init; }

    /// <summary>Gets or sets the time limit for shrinking a failure. The default is 10 seconds.</summary>
    /// <remarks>While the process waits for a processor, shrinking continues for up to ten times as long.</remarks>
    public TimeSpan ShrinkTime { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Gets or sets a value indicating whether the search escalates. The default is <see langword="true"/>.
    /// </summary>
    /// <remarks>
    /// An escalating search first switches threads only where they wait. It then also preempts threads at locks and at
    /// shared-memory accesses in the test's projects and packages, and it injects short stalls.
    /// <para>
    /// <see cref="SwitchesAtLocks"/>, <see cref="FindsRaces"/>, <see cref="Strategy"/> and <see cref="Faults"/> add a
    /// search that does only what they specify. Each of the two searches has the whole budget. Set this property to
    /// <see langword="false"/> to run only that search.
    /// </para>
    /// </remarks>
    public bool Escalates { get; init; } = true;

    /// <summary>Gets or sets the seed of the first execution. The default is 1.</summary>
    /// <remarks>Each later execution uses the next number.</remarks>
    public ulong Seed { get; init; } = 1;

    /// <summary>Gets or sets the search strategy. The default is <c>Random</c>.</summary>
    public Strategy Strategy { get; init; }

    /// <summary>Gets or sets a value indicating whether threads also switch before they enter a free lock.</summary>
    /// <remarks>
    /// This option finds failures that need a thread switch between two critical sections. Executions take more steps.
    /// </remarks>
    public bool SwitchesAtLocks { get; init; }

    /// <summary>
    /// Gets or sets a value indicating whether threads also switch at locks and wherever the test's own projects access
    /// a field or a collection.
    /// </summary>
    /// <remarks>
    /// A data race at such an access is a failure, even if the test passes. Executions take many more steps.
    /// </remarks>
    public bool FindsRaces { get; init; }

    /// <summary>
    /// Gets or sets the faults to inject, such as <c>Faults.Pause | Faults.Http</c>. The default is none.
    /// </summary>
    /// <remarks>Each kind of fault occurs at most once in an execution.</remarks>
    public Faults Faults { get; init; }

    /// <summary>
    /// Gets or sets a value indicating whether the test's assemblies are reloaded for each execution.
    /// </summary>
    /// <remarks>Static fields then start with the same values as in a new process. The search is much slower.</remarks>
    public bool ResetsStatics { get; init; }

    /// <summary>The number of executions if it was set; otherwise null.</summary>
    internal int? GivenExecutions { get; init; }

    /// <summary>The real time after which a search that escalates stops, unless it has another limit.</summary>
    internal TimeSpan DefaultTime { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The real time that the search must not exceed, whatever its own budget is; null for none.</summary>
    internal TimeSpan? TimeLeft { get; init; }

    /// <summary>Whether the test's class has a <see cref="SharesWorkerAttribute"/>.</summary>
    internal bool SharesWorker { get; init; }

    /// <summary>Whether any option asks for a search of its own, which precedes the escalating search.</summary>
    internal bool AddsSearch =>
        Strategy != Strategy.Random || SwitchesAtLocks || FindsRaces
        || (Faults & ~(Faults.Cancel | Faults.Dispose)) != Faults.None;
}
