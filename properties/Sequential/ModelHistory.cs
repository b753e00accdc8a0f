using Vigil.Model;

namespace Vigil.Properties.Sequential;

/// <summary>The reference model, with all its changes.</summary>
/// <param name="maxTxnOps">The store's limit for transactions; at most the model's limit.</param>
internal sealed class ModelHistory(int maxTxnOps)
{
    /// <summary>For each revision from 1, the number of changes up to that revision.</summary>
    private readonly List<int> _changeCounts = [0];

    public State State { get; private set; } = State.Initial;

    public List<Change> Changes { get; } = [];

    /// <summary>Every revision that has been the compacted revision.</summary>
    public HashSet<long> Compactions { get; } = [];

    public Response Apply(Request request)
    {
        if (CountOperations(request) > maxTxnOps)
        {
            return new RefusedResponse(ModelError.TooManyOps);
        }

        (State, var response, var changes) = State.Step(request);
        Compactions.Add(State.CompactRevision);
        if (changes.Count > 0)
        {
            Changes.AddRange(changes);
            _changeCounts.Add(Changes.Count);
        }

        return response;
    }

    /// <summary>Returns the pairs of a range at a revision, even if that revision is compacted.</summary>
    public IEnumerable<KeyValue> LiveAt(KeyRange range, long revision) => Changes
        .Take(CountChangesBefore(revision + 1))
        .Select(change => change.Kv)
        .Where(pair => range.Contains(pair.Key))
        .Reverse()
        .DistinctBy(pair => pair.Key)
        .Where(pair => !pair.IsTombstone)
        .OrderBy(pair => pair.Key);

    public int CountChangesBefore(long revision) => _changeCounts[(int)Math.Clamp(revision - 1, 1, State.Revision) - 1];

    private static int CountOperations(Request request) => request is TxnRequest txn
        ? Math.Max(txn.Compares.Count, Math.Max(txn.Success.Count, txn.Failure.Count))
            + txn.Success.Concat(txn.Failure).Select(CountOperations).DefaultIfEmpty().Max()
        : 0;
}
