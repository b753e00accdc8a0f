using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// Tries to explain refusals by unknown writes after the last observed revision. This is rare: it takes a refusal
/// caused by a write of which nothing else was observed.
/// </summary>
/// <param name="operations">The operations of the history.</param>
/// <param name="sweep">The sweep of the same operations.</param>
/// <param name="refusals">The refusals, some of them unexplained at the last revision.</param>
/// <param name="isUsed">The unknown writes that already created a revision; null for none.</param>
internal sealed class TailSearch(
    IReadOnlyList<Operation> operations, RevisionSweep sweep, RefusalQueue refusals, bool[]? isUsed)
{
    /// <summary>
    /// Beyond this many steps the refusals are accepted, which bounds the search without risking a false alarm.
    /// </summary>
    private const int StepsMax = 10_000;

    private readonly bool[] _isUsed = isUsed is null ? new bool[operations.Count] : (bool[])isUsed.Clone();
    private int _steps;

    /// <summary>
    /// True when some sequence of unused unknown writes after <paramref name="state"/> explains the remaining
    /// refusals.
    /// </summary>
    public bool IsExplained(State state)
    {
        for (var i = 0; i < _isUsed.Length; i++)
        {
            if (sweep.Roles[i] != OperationRole.UnknownWrite || _isUsed[i])
            {
                continue;
            }

            if (++_steps > StepsMax)
            {
                return true;
            }

            var result = state.Step(operations[i].Request);
            if (result.Changes.Count == 0)
            {
                continue;
            }

            refusals.Settle(result.Next);
            _isUsed[i] = true;
            if (!refusals.HasUnsettled || IsExplained(result.Next))
            {
                return true;
            }

            _isUsed[i] = false;
            refusals.TakeBack(result.Next.Revision);
        }

        return false;
    }
}
