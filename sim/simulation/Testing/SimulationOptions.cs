using Vigil.Sim.Engine.Network;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Testing;

/// <summary>The strategy and limits of a search.</summary>
public sealed record SimulationOptions
{
    /// <summary>The seed of the first execution. Each later execution takes the next number.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>The maximum number of executions. At least 1.</summary>
    public int Executions { get; init; } = 1000;

    /// <summary>
    /// The real time after which the search stops, once an execution has ended; null for no limit. Shrinking a failure
    /// is not counted.
    /// </summary>
    public TimeSpan? Time { get; init; }

    /// <summary>The number of executions that run at once, each on its own thread. From 1 to 512.</summary>
    /// <remarks>
    /// The result is the same for every number. With more than one, executions must not share mutable state.
    /// Strategies that need the result of each execution for the next run one at a time.
    /// </remarks>
    public int Workers { get; init; } = 1;

    /// <summary>
    /// The search strategy. Coyote's strategies need <c>CoyoteSimulation</c> of the package Vigil.Simulation.Coyote.
    /// </summary>
    public Strategy Strategy { get; init; }

    /// <summary>
    /// The maximum number of steps in an execution; one that has not ended by then fails. At least 1.
    /// </summary>
    public int StepsMax { get; init; } = 100_000;

    /// <summary>
    /// The maximum number of steps while virtual time stands still; an execution with more fails. At least 1.
    /// </summary>
    /// <remarks>
    /// This ends code that yields in a loop until something happens: time can't advance while it does.
    /// </remarks>
    public int StepsAtOneTimeMax { get; init; } = SimulationSchedule.StepsAtOneTimeDefault;

    /// <summary>
    /// The real time that a step may take before the search ends with a failure that names it; zero for no limit.
    /// </summary>
    /// <remarks>
    /// A step can't be stopped, so its thread is left behind. The limit does not apply while a debugger is attached.
    /// With zero the search runs on the calling thread, otherwise on one of its own.
    /// </remarks>
    public TimeSpan StepTimeMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The maximum number of executions to shrink a failure; 0 to leave it as it was found.</summary>
    public int ShrinkExecutionsMax { get; init; } = 4_000;

    /// <summary>The behavior of the network without faults: by default, latencies of 1 to 10 ms.</summary>
    public LinkOptions Link { get; init; } = new() { LatencyMin = TimeSpan.FromMilliseconds(1), Latencies = 10 };

    /// <summary>
    /// Shrinks and describes a failing execution, given with its seed and its number; null for
    /// <see cref="TestFailures.Shrink"/>.
    /// </summary>
    internal Func<TestReport, ulong, int, SimulationFailure>? Describe { get; init; }

    /// <summary>Runs the executions of a strategy that this library does not have; null for none.</summary>
    internal SearchEngine? Engine { get; init; }

    /// <summary>Stops the search after the current execution; the result is what was found by then.</summary>
    public CancellationToken Stop { get; init; }

    /// <summary>
    /// Called after each execution of the search with the number of executions so far; null for no callback.
    /// </summary>
    public Action<int>? OnProgress { get; init; }
}
