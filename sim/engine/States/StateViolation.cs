namespace Vigil.Sim.Engine;

/// <summary>A property that a state or a transition violates.</summary>
/// <param name="Property">The name of the property.</param>
/// <param name="Guarantee">What the property guarantees; empty if its name says that.</param>
/// <param name="Message">What happened instead.</param>
internal sealed record StateViolation(string Property, string Guarantee, string Message)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Property}: {Message}";
}

/// <summary>Ends a path at a violation.</summary>
internal sealed class StateViolationException(StateViolation violation) : Exception($"{violation}")
{
    /// <summary>The violation.</summary>
    public StateViolation Violation => violation;
}
