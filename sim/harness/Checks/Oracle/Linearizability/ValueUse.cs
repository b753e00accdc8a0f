using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// The values that can affect responses without being observed at their own revision: those that transactions compare
/// with or that reads sort by, and those that a put keeps.
/// </summary>
internal sealed class ValueUse
{
    private readonly HashSet<Blob> _literals = [];
    private bool _isAny;

    public ValueUse(IReadOnlyList<Operation> operations)
    {
        for (var i = 0; i < operations.Count; i++)
        {
            Visit(operations[i].Request);
        }
    }

    /// <summary>True when a put keeps the current value, so that a value can appear at a later revision.</summary>
    public bool IsAnyKept { get; private set; }

    /// <summary>True when two unobserved puts may have different effects because one of them has this value.</summary>
    public bool IsCompared(Blob value) => _isAny || _literals.Contains(value);

    private void Visit(Request request)
    {
        switch (request)
        {
            case RangeRequest { SortTarget: SortTarget.Value }:
                _isAny = true;
                break;
            case PutRequest { IgnoreValue: true }:
                IsAnyKept = true;
                break;
            case TxnRequest txn:
                foreach (var compare in txn.Compares)
                {
                    if (compare.Target == CompareTarget.Value)
                    {
                        _isAny |= compare.Result is CompareResult.Greater or CompareResult.Less;
                        _literals.Add(compare.Value);
                    }
                }

                foreach (var inner in txn.Success)
                {
                    Visit(inner);
                }

                foreach (var inner in txn.Failure)
                {
                    Visit(inner);
                }

                break;
        }
    }
}
