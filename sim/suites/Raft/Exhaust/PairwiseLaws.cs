namespace Vigil.Sim.Suites;

/// <summary>Raft's laws, expressed as actions that no two machines may both have taken. Pure functions.</summary>
/// <remarks>
/// Each law concerns one or two machines, so a cluster satisfies it if every pair does. They are written from the
/// paper, independently of <see cref="RaftOracle"/>, which checks executions, so the two verify each other.
/// </remarks>
internal static class PairwiseLaws
{
    /// <summary>The law that two machines break together; null for none.</summary>
    public static RaftViolation? Between(PastActions one, PastActions other) =>
        ElectionSafety(one, other)
        ?? LogMatching(one, other)
        ?? StateMachineSafety(one, other)
        ?? LeaderCompleteness(one, other)
        ?? LeaderCompleteness(other, one);

    /// <summary>
    /// The law that a machine breaks on its own, such as leading without an entry that it knew to be committed in an
    /// earlier term.
    /// </summary>
    public static RaftViolation? Of(PastActions one) => one.Broken ?? LeaderCompleteness(one, one);

    private static RaftViolation? ElectionSafety(PastActions one, PastActions other)
    {
        foreach (var term in one.Led.Keys)
        {
            if (other.Led.ContainsKey(term))
            {
                return Broken(RaftLaw.ElectionSafety, $"two nodes led term {term}");
            }
        }

        return null;
    }

    private static RaftViolation? LogMatching(PastActions one, PastActions other)
    {
        foreach (var (place, mine) in one.Wrote)
        {
            if (other.Wrote.TryGetValue(place, out var theirs)
                && (mine.Hash != theirs.Hash
                    || (mine.Before is { } before && theirs.Before is { } otherBefore && before != otherBefore)))
            {
                return Broken(
                    RaftLaw.LogMatching, $"two logs differ at or before {place.Term}/{place.Index}");
            }
        }

        return null;
    }

    private static RaftViolation? StateMachineSafety(PastActions one, PastActions other)
    {
        foreach (var (index, mine) in one.Committed)
        {
            if (other.Committed.TryGetValue(index, out var theirs) && theirs.Term != mine.Term)
            {
                return Broken(
                    RaftLaw.StateMachineSafety,
                    $"one node considers {mine.Term}/{index} committed, another {theirs.Term}/{index}");
            }
        }

        foreach (var (index, mine) in one.Applied)
        {
            if (other.Applied.TryGetValue(index, out var theirs) && theirs != mine)
            {
                return Broken(RaftLaw.StateMachineSafety, $"two nodes have different states at {index}");
            }
        }

        return null;
    }

    /// <summary>
    /// Every entry that the first machine knew to be committed in a term must be in the log with which the second one
    /// leads a later term.
    /// </summary>
    private static RaftViolation? LeaderCompleteness(PastActions knows, PastActions leads)
    {
        foreach (var (index, (term, knownIn)) in knows.Committed)
        {
            foreach (var (led, log) in leads.Led)
            {
                if (led > knownIn && index >= log.GetKeyAtIndex(0)
                    && (!log.TryGetValue(index, out var there) || there != term))
                {
                    return Broken(
                        RaftLaw.LeaderCompleteness,
                        $"term {led} was led without {term}/{index}, which was known to be committed in {knownIn}");
                }
            }
        }

        return null;
    }

    private static RaftViolation Broken(RaftLaw law, string message) => new(law, message, 0);
}
