using System.Globalization;

namespace Vigil.Sim.ModelChecker;

/// <summary>The result of a state search.</summary>
/// <param name="States">The number of distinct states.</param>
/// <param name="Transitions">The number of actions that were taken.</param>
/// <param name="Depth">The largest number of actions that is needed to reach an expanded state.</param>
/// <param name="Reached">The situations that occurred.</param>
internal sealed record StateSearchResult(int States, long Transitions, int Depth, Situations Reached)
{
    /// <summary>Whether all states were visited, and no property was violated.</summary>
    public bool IsComplete { get; init; }

    /// <summary>The violation with its path; null if there is no violation.</summary>
    public Counterexample? Counterexample { get; init; }

    /// <summary>The number of distinct steps of the components, each of which ran the real code.</summary>
    public int ComponentSteps { get; init; }

    /// <summary>The audit of the state hash. A search that finds a violation skips the audit.</summary>
    public HashAudit Audit { get; init; }

    /// <summary>Explains why a search without a violation can't be trusted; null if it can be trusted.</summary>
    public string? FindFlaw(IStateScope scope)
    {
        if (Audit.Mismatch is { } mismatch)
        {
            return $"The state hash of {scope.Name} merges states that behave differently. Look for a field in "
                + $"IgnoredFields.cs or a static field that affects behavior.\n{mismatch}";
        }

        var missing = scope.Required & ~Reached;
        return IsComplete && missing != Situations.None
            ? $"The scope {scope.Name} never reaches these situations: {missing}. Increase its bounds."
            : null;
    }

    /// <inheritdoc/>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{States:n0} states, {Transitions:n0} transitions, depth {Depth}, "
        + $"{ComponentSteps:n0} component steps ({Audit.Steps:n0} audited)");
}
