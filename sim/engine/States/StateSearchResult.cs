using System.Globalization;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Testing;

/// <summary>Specifies the limit at which a <see cref="StateSearch"/> stopped.</summary>
public enum StateSearchLimit
{
    /// <summary>The search reached no limit.</summary>
    None = 0,

    /// <summary>The search reached <see cref="StateSearchOptions.MaxStates"/>.</summary>
    States = 1,

    /// <summary>The search reached <see cref="StateSearchOptions.Time"/>.</summary>
    Time = 2,

    /// <summary>The search reached <see cref="StateSearchOptions.MaxHeapBytes"/>, or ran out of memory.</summary>
    Memory = 3,

    /// <summary><see cref="StateSearchOptions.Stop"/> was canceled.</summary>
    Stop = 4,
}

/// <summary>Represents the result of a <see cref="StateSearch"/>.</summary>
public sealed record StateSearchResult
{
    internal StateSearchResult()
    {
    }

    /// <summary>Gets the number of distinct states.</summary>
    public long States { get; internal init; }

    /// <summary>Gets the number of actions that the search took in single states.</summary>
    public long Transitions { get; internal init; }

    /// <summary>Gets the depth that is complete: the search has checked all paths of up to this many actions.</summary>
    /// <remarks>After a complete search, no state needs more actions.</remarks>
    public int Depth { get; internal init; }

    /// <summary>Gets the limit that stopped the search.</summary>
    public StateSearchLimit Limit { get; internal init; }

    /// <summary>Gets a value indicating whether the search visited all states, and found no violation.</summary>
    public bool IsComplete => Limit == StateSearchLimit.None && Counterexample is null;

    /// <summary>Gets a shortest path to a violation, or <see langword="null"/> if the search found none.</summary>
    public SimulationFailure? Failure { get; internal init; }

    /// <summary>
    /// Gets the reason why a search without a violation proves less than it should, or <see langword="null"/> if there
    /// is no such reason.
    /// </summary>
    /// <remarks>For example, the search reached a limit, or never reached a required situation.</remarks>
    public string? Incomplete => Flaw ?? DescribeLimit();

    /// <summary>Gets what the search didn't check, each with the reason.</summary>
    public IReadOnlyList<string> LeftOut { get; internal init; } = [];

    /// <summary>The violation with its path; null if there is no violation.</summary>
    internal Counterexample? Counterexample { get; init; }

    /// <summary>The number of distinct steps of the components, each of which ran the real code.</summary>
    internal int ComponentSteps { get; init; }

    /// <summary>The audit of the state hash. A search that finds a violation skips the audit.</summary>
    internal HashAudit Audit { get; init; }

    /// <inheritdoc cref="StateSpace.FindOmission"/>
    internal string? Omission { get; init; }

    /// <summary>Explains why the search can't be trusted even within its limits; null if it can be trusted.</summary>
    internal string? Flaw => Audit.Mismatch is { } mismatch
        ? "The search took two states for the same, but they behave differently. Look for a static field or an "
            + $"ignored field that affects behavior, and for a real clock or random number.\n{mismatch}"
        : IsComplete ? Omission : null;

    /// <summary>Returns the counts of the search.</summary>
    public override string ToString()
    {
        // The workers run ahead of a search that ends early, so their steps vary.
        var steps = string.Create(
            CultureInfo.InvariantCulture, $", {ComponentSteps:n0} component steps ({Audit.Steps:n0} audited)");

        // A search of sets takes no action in single states, and doesn't know the greatest depth.
        var paths = string.Create(CultureInfo.InvariantCulture, $", {Transitions:n0} transitions, depth {Depth}");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{States:n0} states{(Transitions > 0 ? paths : "")}{(IsComplete ? steps : "")}");
    }

    /// <summary>Says where a partial search stopped; null for any other search.</summary>
    internal string? DescribeLimit()
    {
        var cause = Limit switch
        {
            StateSearchLimit.States => "reached its limit of states",
            StateSearchLimit.Time => "reached its time limit",
            StateSearchLimit.Memory => "ran out of memory",
            StateSearchLimit.Stop => "was stopped",
            _ => null,
        };
        return cause is null ? null : $"The search {cause}. All paths of up to {Depth} actions passed.";
    }
}
