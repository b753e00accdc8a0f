using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>Compares a client's response with the model's.</summary>
internal static class ResponseMatch
{
    /// <summary>True when the contents are equal. Headers are compared by the caller.</summary>
    /// <param name="request">The request.</param>
    /// <param name="expected">The model's response.</param>
    /// <param name="actual">The response that the client received.</param>
    /// <param name="key">A single key that suffices to explain the difference; null when there is none.</param>
    public static bool IsEqual(Request request, Response expected, Response actual, out Blob? key)
    {
        key = null;
        switch (expected, actual)
        {
            case (PutResponse one, PutResponse other):
                return IsEqual(one.PrevKv, other.PrevKv);
            case (RangeResponse one, RangeResponse other):
                var isInKeyOrder = request is RangeRequest
                {
                    SortOrder: SortOrder.None or SortOrder.Ascend, SortTarget: SortTarget.Key,
                    MinModRevision: 0, MaxModRevision: 0, MinCreateRevision: 0, MaxCreateRevision: 0,
                };
                return AreEqual(one.Kvs, other.Kvs, isInKeyOrder, out key)
                    && one.Count == other.Count && one.More == other.More;
            case (DeleteRangeResponse one, DeleteRangeResponse other):
                return AreEqual(one.PrevKvs, other.PrevKvs, isInKeyOrder: true, out key)
                    && one.Deleted == other.Deleted;
            case (TxnResponse one, TxnResponse other) when request is TxnRequest txn:
                return one.Succeeded == other.Succeeded
                    && AreEqual(one.Succeeded ? txn.Success : txn.Failure, one.Responses, other.Responses, out key);
            case (CompactResponse, CompactResponse):
                return true;
            case (RefusedResponse one, RefusedResponse other):
                return one.Error == other.Error;
            default:
                return false;
        }
    }

    private static bool AreEqual(
        IReadOnlyList<KvRequest> requests,
        IReadOnlyList<Response> expected,
        IReadOnlyList<Response> actual,
        out Blob? key)
    {
        key = null;
        if (expected.Count != actual.Count)
        {
            return false;
        }

        for (var i = 0; i < expected.Count; i++)
        {
            // Responses inside a transaction may have no header.
            if (actual[i].Revision != 0 && actual[i].Revision != expected[i].Revision)
            {
                return false;
            }

            if (!IsEqual(requests[i], expected[i], actual[i], out key))
            {
                return false;
            }
        }

        return true;
    }

    private static bool AreEqual(
        IReadOnlyList<KeyValue> expected, IReadOnlyList<KeyValue> actual, bool isInKeyOrder, out Blob? key)
    {
        key = null;
        var both = Math.Min(expected.Count, actual.Count);
        for (var i = 0; i < both; i++)
        {
            if (IsEqual(expected[i], actual[i]))
            {
                continue;
            }

            // Keys are in ascending order, so the smaller of two different keys is missing on the other side.
            var order = expected[i].Key.CompareTo(actual[i].Key);
            key = order == 0 ? expected[i].Key : null;
            if (order != 0 && isInKeyOrder)
            {
                key = order < 0 ? expected[i].Key : actual[i].Key;
            }

            return false;
        }

        return expected.Count == actual.Count;
    }

    private static bool IsEqual(KeyValue? one, KeyValue? other)
    {
        if (ReferenceEquals(one, other))
        {
            return true;
        }

        return one is not null && other is not null
            && one.ModRevision == other.ModRevision && one.CreateRevision == other.CreateRevision
            && one.Version == other.Version && one.Lease == other.Lease
            && one.Key == other.Key && one.Value == other.Value;
    }
}
