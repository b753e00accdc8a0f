namespace Vigil.Sim.Engine;

/// <summary>A sample whose later part tests the estimates that are made from its earlier part.</summary>
/// <remarks>
/// Only the later part counts: nothing in the earlier part is new, so including it would underestimate the
/// probability of something new.
/// </remarks>
internal sealed class HeldOut
{
    private readonly int[] _newAfter;

    /// <summary>Creates it from a sample.</summary>
    /// <param name="kinds">The kind of each execution, in the order of running; at least 2.</param>
    public HeldOut(IReadOnlyList<ulong> kinds)
    {
        ArgumentNullException.ThrowIfNull(kinds);
        ArgumentOutOfRangeException.ThrowIfLessThan(kinds.Count, 2);
        var first = new Dictionary<ulong, int>();
        _newAfter = new int[kinds.Count + 1];
        for (var i = 0; i < kinds.Count; i++)
        {
            first.TryAdd(kinds[i], i);

            // It is new to an observer who has seen only the executions before the first of its kind.
            _newAfter[first[kinds[i]]]++;
        }

        for (var i = kinds.Count - 1; i >= 0; i--)
        {
            _newAfter[i] += _newAfter[i + 1];
        }
    }

    /// <summary>The number of executions in the sample.</summary>
    public int Executions => _newAfter.Length - 1;

    /// <summary>
    /// The probability that an execution is of a kind that does not occur in the first <paramref name="executions"/>.
    /// </summary>
    /// <param name="executions">In [0, <see cref="Executions"/>).</param>
    public double NewChance(int executions)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(executions);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(executions, Executions);
        return (double)_newAfter[executions] / (Executions - executions);
    }

    /// <summary>The number of executions after which the next one is new with at most this probability.</summary>
    /// <param name="chance">In (0, 1).</param>
    /// <returns>Null if that is not in the first half of the sample: the rest would be too small to judge by.</returns>
    public int? FirstBelow(double chance)
    {
        for (var executions = 0; executions <= Executions / 2; executions++)
        {
            if (NewChance(executions) <= chance)
            {
                return executions;
            }
        }

        return null;
    }
}
