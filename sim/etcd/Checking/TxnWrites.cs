using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Etcd;

/// <summary>The writes in one branch of a transaction, so that no key is written twice.</summary>
/// <remarks>
/// etcd rejects such a transaction. It misses some conflicts between nested transactions, and each conflict with a
/// deletion that has no upper bound. Another store can reject those too, so no case has them.
/// </remarks>
/// <param name="mayClash">Whether to allow conflicts, because the transaction is meant to be rejected.</param>
internal sealed class TxnWrites(bool mayClash)
{
    private List<Blob> Puts { get; init; } = [];

    private List<KeyRange> Deletes { get; init; } = [];

    private bool IsNested { get; init; }

    /// <summary>Returns the writes of the other branch. Nested branches count as if both were taken.</summary>
    public TxnWrites Fork() => IsNested ? this : new(mayClash);

    /// <summary>Returns the writes of a transaction within this branch.</summary>
    public TxnWrites Nest() => new(mayClash) { Puts = Puts, Deletes = Deletes, IsNested = true };

    /// <summary>Adds a put, unless it conflicts with an earlier write.</summary>
    public bool TryPut(int number)
    {
        var key = EdgeCaseKeys.KeyOf(number);
        var deletions = Deletes.FindAll(range => range.Contains(key));
        var isFree = !Puts.Contains(key) && deletions.Count == 0;
        Puts.Add(key);
        return isFree || (mayClash && !deletions.Exists(static range => range.IsUnbounded));
    }

    /// <summary>Adds a deletion, unless it conflicts with an earlier put.</summary>
    public bool TryDelete(int key, int count)
    {
        var range = EdgeCaseKeys.RangeOf(key, count);
        Deletes.Add(range);
        return !Puts.Exists(put => range.Contains(put)) || (mayClash && !range.IsUnbounded);
    }
}
