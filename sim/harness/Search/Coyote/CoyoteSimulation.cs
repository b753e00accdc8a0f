using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Search.Coyote;

/// <summary>
/// Like <see cref="Simulation.Search(SimulationOptions, Func{SimWorld, Task})"/>, but Coyote makes every choice.
/// </summary>
public static class CoyoteSimulation
{
    /// <summary>Runs executions until one fails or the maximum is reached, and shrinks the failure.</summary>
    /// <param name="options">The strategy, which is one of Coyote's, and the limits of the search.</param>
    /// <param name="test">The test. It must create everything anew each time it is called.</param>
    /// <exception cref="ArgumentException">The strategy is not one of Coyote's.</exception>
    public static SimulationResult Search(SimulationOptions options, Func<SimWorld, Task> test)
    {
        ArgumentNullException.ThrowIfNull(options);
        return CoyoteSearch.For(options.Strategy) is { } engine
            ? Simulation.Search(options, test, tally => tally.RunAll(engine: engine))
            : throw new ArgumentException($"{options.Strategy} is not one of Coyote's.", nameof(options));
    }
}
