using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>Collects the keys that a request's outcome depends on, or that it may change.</summary>
internal static class RequestKeys
{
    /// <summary>
    /// Adds the keys of <paramref name="request"/>; false when it has a range and its keys can't be listed.
    /// </summary>
    public static bool Collect(Request request, List<Blob> keys)
    {
        switch (request)
        {
            case PutRequest put:
                keys.Add(put.Key);
                return true;
            case DeleteRangeRequest delete:
                keys.Add(delete.Range.Key);
                return delete.Range.IsSingleKey;
            case RangeRequest range:
                keys.Add(range.Range.Key);
                return range.Range.IsSingleKey;
            case LeaseRevokeRequest revoke:
                // Only the state knows which keys are attached to the lease. A reserved key that no client uses
                // stands for them.
                keys.Add(Blob.Utf8($"\0lease {revoke.Id}"));
                return false;
            case TxnRequest txn:
                return CollectCompares(txn.Compares, keys) & CollectAll(txn.Success, keys)
                    & CollectAll(txn.Failure, keys);
            default:
                return true;
        }
    }

    /// <summary>
    /// Whether the request may put and delete the same key at one revision, which nested transactions can.
    /// </summary>
    public static bool MayChangeTwice(Request request)
    {
        if (request is not TxnRequest txn)
        {
            return false;
        }

        var puts = new List<Blob>();
        var deletes = new List<KeyRange>();
        CollectChanges(txn, puts, deletes);
        return deletes.Exists(range => puts.Exists(range.Contains));
    }

    private static void CollectChanges(TxnRequest txn, List<Blob> puts, List<KeyRange> deletes)
    {
        foreach (var request in txn.Success.Concat(txn.Failure))
        {
            switch (request)
            {
                case PutRequest put:
                    puts.Add(put.Key);
                    break;
                case DeleteRangeRequest delete:
                    deletes.Add(delete.Range);
                    break;
                case TxnRequest inner:
                    CollectChanges(inner, puts, deletes);
                    break;
                default:
                    break;
            }
        }
    }

    private static bool CollectCompares(IReadOnlyList<Compare> compares, List<Blob> keys)
    {
        var all = true;
        for (var i = 0; i < compares.Count; i++)
        {
            keys.Add(compares[i].Range.Key);
            all &= compares[i].Range.IsSingleKey;
        }

        return all;
    }

    private static bool CollectAll(IReadOnlyList<KvRequest> requests, List<Blob> keys)
    {
        var all = true;
        for (var i = 0; i < requests.Count; i++)
        {
            all &= Collect(requests[i], keys);
        }

        return all;
    }
}
