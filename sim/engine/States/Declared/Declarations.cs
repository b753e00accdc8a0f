using System.Collections.Immutable;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>Everything that a <see cref="StateSearch{T}"/> declares about its system.</summary>
/// <param name="Create">Creates the system.</param>
internal sealed record Declarations<T>(Func<StateWorld, T> Create) : IConstant
{
    /// <summary>The actions, in the order of their declaration.</summary>
    public ImmutableArray<DeclaredAction<T>> Actions { get; init; } = [];

    /// <summary>The checks of every state. They run last, so a check that changes the system has no effect.</summary>
    public ImmutableArray<Func<T, StateViolation?>> Invariants { get; init; } = [];

    /// <summary>The checks of the states at rest. With such a check, the system must always come to rest.</summary>
    public ImmutableArray<Func<T, StateViolation?>> AtRest { get; init; } = [];

    /// <summary>The checks that fair actions must eventually satisfy from every state.</summary>
    public ImmutableArray<Func<T, StateViolation?>> Goals { get; init; } = [];

    /// <summary>The situations to reach. Without a condition, the system itself reports the situation.</summary>
    public ImmutableArray<(string Name, Func<T, bool>? Holds)> Situations { get; init; } = [];

    /// <summary>What the search doesn't check. It is read after the search.</summary>
    public IEnumerable<string> LeftOut { get; init; } = [];

    /// <summary>Whether the time stands still, even if the system reads it.</summary>
    public bool IgnoresTime { get; init; }

    /// <summary>
    /// Whether Vigil declares the search. Its own checks then replace those for deadlocks and unused actions, and its
    /// own lines replace the fields in a trace.
    /// </summary>
    public bool IsBuiltIn { get; init; }

    /// <summary>Decides which states are equal.</summary>
    public HashRules Rules { get; init; } = RuntimeRules.Exact;

    /// <summary>Describes an exception of an action, a continuation or a check.</summary>
    public Func<Exception, StateViolation> Describe { get; init; } = static thrown =>
        new StateViolation(thrown.GetType().Name, Guarantee: "", thrown.Message);

    /// <summary>Creates a violation of liveness from its message.</summary>
    public Func<string, StateViolation> NeverRests { get; init; } = static message =>
        new StateViolation("The system comes to rest", Guarantee: "", message);
}

/// <summary>One declared action.</summary>
/// <param name="Name">Its name in traces.</param>
/// <param name="IsFair">Whether the system eventually takes it without outside help.</param>
/// <param name="CountArguments">Counts its possible arguments in a state; 1 if it takes no argument.</param>
/// <param name="Describe">Returns its name, followed by the argument at an index.</param>
/// <param name="Run">Starts it with the argument at an index.</param>
internal sealed record DeclaredAction<T>(
    string Name, bool IsFair, Func<T, int> CountArguments, Func<T, int, string> Describe, Func<T, int, Task> Run)
{
    /// <summary>How often a path can take it; null for any number of times.</summary>
    public int? MaxCount { get; init; }

    /// <summary>Whether it may never finish.</summary>
    public bool MayWait { get; init; }

    /// <summary>Whether a state allows it.</summary>
    public Func<T, bool> IsEnabled { get; init; } = static _ => true;
}
