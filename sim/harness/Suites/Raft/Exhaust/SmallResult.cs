namespace Vigil.Sim.Harness.Suites.Raft.Exhaust;

/// <summary>The result of one search of a scope, over all its scripts.</summary>
internal sealed record SmallResult
{
    /// <summary>The number of equivalence classes; 0 when not counted.</summary>
    public UInt128 Classes { get; init; }

    /// <summary>The number of interleavings; 0 when not counted, the maximum value when it overflows.</summary>
    public UInt128 Interleavings { get; init; }

    /// <summary>The number of distinct final states.</summary>
    public int Ends { get; init; }

    /// <summary>A hash of the set of final states.</summary>
    public ulong EndsHash { get; init; }

    /// <summary>The number of cluster states, or of executions in a search by executions.</summary>
    public long Visits { get; init; }

    /// <summary>
    /// The number of states of single machines, or of executions cut short in a search by executions.
    /// </summary>
    public long Others { get; init; }

    /// <summary>The first violation; null for none.</summary>
    public RaftViolation? Violation { get; init; }

    /// <summary>The events that led to the violation.</summary>
    public IReadOnlyList<string> Trace { get; init; } = [];

    /// <summary>False when the search was abandoned or stopped at a violation.</summary>
    public bool IsComplete { get; init; } = true;

    /// <summary>Adds the result of another script.</summary>
    public SmallResult With(SmallResult next) => new()
    {
        Classes = Classes + next.Classes,
        Interleavings = Interleavings + next.Interleavings,
        Ends = Ends + next.Ends,
        EndsHash = unchecked(EndsHash + next.EndsHash),
        Visits = Visits + next.Visits,
        Others = Others + next.Others,
        Violation = Violation ?? next.Violation,
        Trace = Violation is null ? next.Trace : Trace,
        IsComplete = IsComplete && next.IsComplete,
    };

    /// <summary>Whether another search found the same final states.</summary>
    public bool HasEndsOf(SmallResult other) => Ends == other.Ends && EndsHash == other.EndsHash;

    /// <summary>Hashes a set, independent of its order.</summary>
    public static ulong HashOf(IEnumerable<Fingerprint> ends) =>
        ends.Aggregate(0UL, static (sum, end) => unchecked(sum + end.High));
}
