namespace Vigil.Sim.ModelChecker;

/// <summary>The limits of a state search.</summary>
internal sealed record StateSearchOptions
{
    /// <summary>The number of states after which the search stops with a partial result.</summary>
    public int MaxStates { get; init; } = int.MaxValue;

    /// <summary>The maximum number of steps of each component that the audit of the state hash repeats.</summary>
    public int MaxAuditedSteps { get; init; } = 1_000;

    /// <summary>Called regularly with the number of states so far; null for no callback.</summary>
    public Action<int>? OnProgress { get; init; }
}
