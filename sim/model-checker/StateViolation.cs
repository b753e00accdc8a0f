using System.Diagnostics.CodeAnalysis;
using Vigil.Sim.Harness;

namespace Vigil.Sim.ModelChecker;

/// <summary>A property that a state or a transition violates.</summary>
/// <param name="Property">The name of the property.</param>
/// <param name="Guarantee">What the property guarantees.</param>
/// <param name="Message">What happened instead.</param>
internal sealed record StateViolation(string Property, string Guarantee, string Message)
{
    /// <summary>Fair actions lead back to an earlier state.</summary>
    public static StateViolation Cycle { get; } = Of(
        Law.Convergence, "The last steps return to an earlier state, so they can repeat forever.");

    /// <summary>A path has reached <see cref="StateSpace.MaxDepth"/>.</summary>
    public static StateViolation Endless { get; } = Of(
        Law.Convergence, $"The system has not come to rest after {StateSpace.MaxDepth} steps.");

    /// <summary>Creates a violation of a property of the store.</summary>
    public static StateViolation Of(Law property, string message) => new(property.Name, property.Guarantee, message);

    /// <summary>Returns the violation that a check has thrown; null for any other exception.</summary>
    public static StateViolation? Of(Exception thrown) => thrown switch
    {
        StateViolationException state => state.Violation,
        Model.WatchViolationException watch => Of(Law.Of(watch.Rule), watch.Message),
        _ => null,
    };

    /// <summary>Reports a violation unless a condition holds.</summary>
    /// <exception cref="StateViolationException">The condition is false.</exception>
    public static void Require([DoesNotReturnIf(false)] bool condition, Law property, string message)
    {
        if (!condition)
        {
            throw new StateViolationException(property, message);
        }
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Property}: {Message}";
}

/// <summary>Ends a path at a violation.</summary>
internal sealed class StateViolationException(StateViolation violation) : Exception($"{violation}")
{
    /// <summary>Reports a violation of a property of the store.</summary>
    public StateViolationException(Law property, string message)
        : this(StateViolation.Of(property, message))
    {
    }

    /// <summary>The violation.</summary>
    public StateViolation Violation => violation;
}
