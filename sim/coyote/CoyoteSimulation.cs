using System.Runtime.CompilerServices;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Coyote;

/// <summary>Like <see cref="Simulation"/>, but Coyote decides which process of the test takes the next step.</summary>
/// <remarks>
/// The default strategy of the options, <see cref="Strategy.Random"/>, selects <see cref="Strategy.CoyoteRandom"/>.
/// </remarks>
public static class CoyoteSimulation
{
    /// <summary>Runs executions until one fails or the maximum is reached, and shrinks the failure.</summary>
    /// <param name="options">The strategy, which is one of Coyote's, and the limits of the search.</param>
    /// <param name="test">The test. It must create everything anew each time it is called.</param>
    /// <exception cref="ArgumentException">The strategy is neither the default nor one of Coyote's.</exception>
    public static SimulationResult Search(SimulationOptions options, Func<SimWorld, Task> test) =>
        Simulation.Search(WithEngine(options), test);

    /// <inheritdoc cref="Simulation.Check(Func{SimWorld, Task}, SimulationOptions?, string)"/>
    /// <param name="test">The test. It must create everything anew each time it is called.</param>
    /// <param name="options">
    /// The strategy, which is one of Coyote's, and the limits of the search; null for the defaults with
    /// <see cref="Strategy.CoyoteRandom"/>.
    /// </param>
    /// <param name="name">Supplied by the compiler: the name of the calling method, as test filters know it.</param>
    /// <exception cref="ArgumentException">The strategy is neither the default nor one of Coyote's.</exception>
    public static SimulationResult? Check(
        Func<SimWorld, Task> test, SimulationOptions? options = null, [CallerMemberName] string name = "") =>
        Simulation.Check(test, WithEngine(options ?? new()), name);

    private static SimulationOptions WithEngine(SimulationOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        var strategy = options.Strategy == Strategy.Random ? Strategy.CoyoteRandom : options.Strategy;
        return options with
        {
            Strategy = strategy,
            Engine = CoyoteSearch.For(strategy) ?? throw new ArgumentException(
                $"{options.Strategy} is not one of Coyote's strategies. Use the class Simulation, or set Strategy to "
                + $"one of: {string.Join(", ", Searches.OfCoyote)}.",
                nameof(options)),
        };
    }
}
