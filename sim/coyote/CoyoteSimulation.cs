using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Coyote;

/// <summary>
/// Runs a service in fast mode like <see cref="Simulation"/>, but lets Coyote decide which task takes the next step.
/// </summary>
/// <remarks>
/// If the options have the default strategy, <see cref="Strategy.Random"/>, the search uses
/// <see cref="Strategy.CoyoteRandom"/>.
/// </remarks>
public static class CoyoteSimulation
{
    /// <summary>Runs executions until one fails or a limit is reached, and shrinks the failure.</summary>
    /// <param name="options">The limits of the search, and one of Coyote's strategies.</param>
    /// <param name="test">The test. It must create all its state each time it is called.</param>
    /// <exception cref="ArgumentException">The strategy is neither the default nor one of Coyote's.</exception>
    public static SimulationResult Search(SimulationOptions options, Func<SimWorld, Task> test) =>
        Simulation.Search(WithCoyote(options), test);

    /// <inheritdoc cref="Simulation.Check(Func{SimWorld, Task}, SimulationOptions?, string)"
    ///     path="/*[not(self::param)]"/>
    /// <param name="test">The test. It must create all its state each time it is called.</param>
    /// <param name="options">
    /// The limits of the search, and one of Coyote's strategies; or <see langword="null"/> for the default limits with
    /// <see cref="Strategy.CoyoteRandom"/>.
    /// </param>
    /// <param name="name">
    /// The name of the calling method, which test filters use. The compiler supplies this value.
    /// </param>
    /// <exception cref="ArgumentException">The strategy is neither the default nor one of Coyote's.</exception>
    public static SimulationResult? Check(
        Func<SimWorld, Task> test, SimulationOptions? options = null, [CallerMemberName] string name = "") =>
        Simulation.Check(test, WithCoyote(options ?? new()), name);

    private static SimulationOptions WithCoyote(SimulationOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        var strategy = options.Strategy == Strategy.Random ? Strategy.CoyoteRandom : options.Strategy;
        return options with
        {
            Strategy = strategy,
            CreateSearch = CoyoteSearch.For(strategy) ?? throw new ArgumentException(
                $"{options.Strategy} is not one of Coyote's strategies. Use the class Simulation, or set Strategy to "
                + $"one of: {string.Join(", ", Searches.OfCoyote)}.",
                nameof(options)),
        };
    }
}
