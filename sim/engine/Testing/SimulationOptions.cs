using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Testing;

/// <summary>Represents the strategy and limits of a search in fast mode.</summary>
public sealed record SimulationOptions
{
    /// <summary>Gets the seed of the first execution. The default is 1.</summary>
    /// <remarks>Each later execution uses the next number.</remarks>
    public ulong Seed { get; init; } = 1;

    /// <summary>Gets the maximum number of executions, which must be at least 1. The default is 1,000.</summary>
    /// <remarks>For a test of a simulated etcd, the default follows from the calls that its clients make.</remarks>
    public int Executions
    {
        get => GivenExecutions ?? 1000;
        init => GivenExecutions = value;
    }

    /// <summary>Gets the real-time limit of the search, or <see langword="null"/> for no limit.</summary>
    /// <remarks>
    /// The search finishes the current execution before it stops. The time for shrinking a failure is not counted.
    /// </remarks>
    public TimeSpan? Time { get; init; }

    /// <summary>Gets the number of executions that run in parallel, from 1 to 512. The default is 1.</summary>
    /// <remarks>
    /// Each worker has its own thread. The number of workers does not change the result. With more than one worker,
    /// executions must not share mutable state. Strategies that learn from earlier executions run one execution at a
    /// time.
    /// </remarks>
    public int Workers { get; init; } = 1;

    /// <summary>Gets the search strategy. The default is <c>Random</c>.</summary>
    /// <remarks>
    /// For Coyote's strategies, use <c>CoyoteSimulation</c> from the package Vigil.Simulation.Coyote.
    /// </remarks>
    public Strategy Strategy { get; init; }

    /// <summary>
    /// Gets the maximum number of steps in an execution, which must be at least 1. The default is 100,000.
    /// </summary>
    /// <remarks>An execution that exceeds this limit fails.</remarks>
    public int StepsMax { get; init; } = 100_000;

    /// <summary>
    /// Gets the maximum number of steps without an advance of virtual time, which must be at least 1. The default is
    /// 25,000.
    /// </summary>
    /// <remarks>
    /// An execution that exceeds this limit fails. The limit detects code that yields in a loop until something
    /// happens, because virtual time cannot advance during such a loop.
    /// </remarks>
    public int StepsAtOneTimeMax { get; init; } = SimulationSchedule.StepsAtOneTimeDefault;

    /// <summary>Gets the real-time limit for one step, or zero for no limit. The default is 30 seconds.</summary>
    /// <remarks>
    /// If a step exceeds the limit, the search ends with a failure that names the step. The step cannot be stopped, so
    /// its thread is abandoned. An execution also fails if it holds a quarter of the available memory, or 4 GiB. If a
    /// single step allocates that much, the process prints the failure and ends. Neither limit applies while a debugger
    /// is attached, or if the value is zero. With zero, executions run on the calling thread. Otherwise, they run on a
    /// dedicated thread.
    /// </remarks>
    public TimeSpan StepTimeMax { get; init; } = ExecutionLimits.Default.StepTime;

    /// <summary>
    /// Gets the maximum number of executions for shrinking a failure, or 0 to skip shrinking. The default is 4,000.
    /// </summary>
    public int ShrinkExecutionsMax { get; init; } = 4_000;

    /// <summary>
    /// Gets the behavior of the network when no fault is active. The default has latencies of 1 to 10 milliseconds.
    /// </summary>
    public LinkOptions Link { get; init; } = new() { LatencyMin = TimeSpan.FromMilliseconds(1), Latencies = 10 };

    /// <summary>
    /// Shrinks and describes a failing execution, given with its seed and its number; null for
    /// <see cref="TestFailures.Shrink"/>.
    /// </summary>
    internal Func<TestReport, ulong, int, SimulationFailure>? Describe { get; init; }

    /// <summary>The number of executions if it was set; otherwise null.</summary>
    internal int? GivenExecutions { get; init; }

    /// <summary>Creates the search of a strategy that this library does not have; null for none.</summary>
    internal Func<ISearch>? CreateSearch { get; init; }

    /// <summary>
    /// Gets a token that stops the search after the current execution. The search then returns its result so far.
    /// </summary>
    public CancellationToken Stop { get; init; }

    /// <summary>
    /// Gets a callback that receives the number of completed executions after each execution, or <see langword="null"/>
    /// for no callback.
    /// </summary>
    public Action<int>? OnProgress { get; init; }
}
