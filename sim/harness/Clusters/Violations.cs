using System.Diagnostics.CodeAnalysis;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Reports the properties of a store as violations of a state search.</summary>
internal static class Violations
{
    /// <summary>Creates a violation of a property.</summary>
    public static StateViolation Of(Law property, string message) => new(property.Name, property.Guarantee, message);

    /// <summary>Returns the violation that an exception of a check or of the store shows.</summary>
    public static StateViolation Of(Exception thrown) => thrown switch
    {
        StateViolationException state => state.Violation,
        Model.WatchViolationException watch => Of(Law.Of(watch), watch.Message),
        _ => Of(Law.InvariantHeld, ExceptionText.Of(thrown)),
    };

    /// <summary>Creates a violation of liveness.</summary>
    public static StateViolation NeverRests(string message) => Of(Law.Convergence, message);

    /// <summary>Creates the exception that ends a path at a violation.</summary>
    public static StateViolationException Violated(Law property, string message) => new(Of(property, message));

    /// <summary>Reports a violation unless a condition holds.</summary>
    /// <exception cref="StateViolationException">The condition is false.</exception>
    public static void Require([DoesNotReturnIf(false)] bool condition, Law property, string message)
    {
        if (!condition)
        {
            throw Violated(property, message);
        }
    }
}
