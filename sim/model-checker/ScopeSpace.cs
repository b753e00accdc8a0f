using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.ModelChecker;

/// <summary>The states of a scope that has several components, each with its own cache of steps.</summary>
/// <param name="required">The situations that a complete search must reach.</param>
internal abstract class ScopeSpace<TState, TAction>(Situations required) : StateSpace<TState, TAction>
{
    /// <inheritdoc/>
    /// <remarks>Correct code needs far fewer actions.</remarks>
    public override int MaxDepth => 500;

    /// <inheritdoc/>
    public override IReadOnlyList<string> Unreached => (required & ~Reached.All).Names();

    /// <inheritdoc/>
    public override StateViolation Livelock => Violations.NeverRests(Cycle);

    /// <inheritdoc/>
    public override StateViolation Endless =>
        Violations.NeverRests($"The system has not come to rest after {MaxDepth} steps.");

    /// <summary>The situations that have occurred in any state or transition so far.</summary>
    public ReachedSituations Reached { get; } = new();

    /// <inheritdoc/>
    public override StateViolation Describe(Exception thrown) => Violations.Of(thrown);
}
