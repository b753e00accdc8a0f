namespace Vigil.Sim.Harness;

/// <summary>The result of the linearizability check.</summary>
internal sealed record Certificate
{
    /// <summary>
    /// The order of writes that explains every response; null when there is none or the check is undecided.
    /// </summary>
    public CertifiedOrder? Order { get; init; }

    /// <summary>The response that no order explains; null when an order was found or the check is undecided.</summary>
    public Violation? Violation { get; init; }

    /// <summary>True when the search was abandoned at its step limit.</summary>
    public bool IsUndecided { get; init; }

    /// <summary>The violation found while all watches were trusted; null when there was none.</summary>
    public Violation? Doubt { get; init; }

    /// <summary>The IDs of the watches that had to be ignored to find an order.</summary>
    public IReadOnlyList<int> DoubtedWatches { get; init; } = [];

    /// <summary>The number of writes with an unknown outcome.</summary>
    public int UnknownWrites { get; init; }

    /// <summary>How many of those were applied, that is, created a revision.</summary>
    public int Applied { get; init; }

    /// <summary>The number of model steps spent on guesses that were backtracked.</summary>
    public long SearchSteps { get; init; }
}
