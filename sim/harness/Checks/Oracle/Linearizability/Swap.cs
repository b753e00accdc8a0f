using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>The precondition of a compare-and-swap, used to skip those that can't succeed.</summary>
/// <param name="Mod">The expected mod_revision, 0 for an absent key; ignored when a value is given.</param>
/// <param name="Value">The expected value; null when the precondition is a revision.</param>
internal readonly record struct Swap(long Mod, Blob? Value)
{
    /// <summary>
    /// The precondition of the request; null when it is not a transaction that writes only if a single equality
    /// holds.
    /// </summary>
    public static Swap? Of(Request request)
    {
        if (request is not TxnRequest { Compares.Count: > 0 } txn || !IsReadOnly(txn.Failure))
        {
            return null;
        }

        foreach (var compare in txn.Compares)
        {
            switch (compare)
            {
                case { Target: CompareTarget.Mod, Result: CompareResult.Equal }:
                    return new Swap(compare.Number, null);
                case { Target: CompareTarget.Create or CompareTarget.Version, Result: CompareResult.Equal, Number: 0 }:
                    return new Swap(0, null);
                case { Target: CompareTarget.Value, Result: CompareResult.Equal }:
                    return new Swap(0, compare.Value);
            }
        }

        return null;
    }

    private static bool IsReadOnly(IReadOnlyList<KvRequest> requests)
    {
        foreach (var request in requests)
        {
            if (request is not RangeRequest)
            {
                return false;
            }
        }

        return true;
    }
}
