namespace Vigil.Model;

/// <summary>Finds the errors in a request that do not depend on the store's state.</summary>
internal static class RequestCheck
{
    /// <summary>The first reason to refuse <paramref name="request"/>; null when there is none.</summary>
    public static ModelError? Refuse(Request request, int maxOperations) => request switch
    {
        CompactRequest or LeaseRevokeRequest or LeaseKeepAliveRequest => null,
        LeaseGrantRequest grant => grant.Seconds > LeaseGrantRequest.SecondsMax ? ModelError.LeaseTtlTooLarge : null,
        TxnRequest txn => RefuseTxn(txn, maxOperations) ?? TxnIntervals.Refuse(txn),
        KvRequest kv => RefuseOperation(kv, maxOperations),
        _ => throw new InvalidOperationException($"There is no request of kind {request.GetType().Name}."),
    };

    private static ModelError? RefuseOperation(KvRequest request, int maxOperations) => request switch
    {
        PutRequest { Key.IsEmpty: true } => ModelError.EmptyKey,
        PutRequest { IgnoreValue: true, Value.IsEmpty: false } => ModelError.ValueProvided,
        PutRequest { IgnoreLease: true, Lease: not 0 } => ModelError.LeaseProvided,
        PutRequest => null,
        DeleteRangeRequest delete => delete.Range.Key.IsEmpty ? ModelError.EmptyKey : null,
        RangeRequest { Range.Key.IsEmpty: true } => ModelError.EmptyKey,
        RangeRequest range => IsSortOption(range) ? null : ModelError.InvalidSortOption,
        TxnRequest txn => RefuseTxn(txn, maxOperations),
        UnknownOperation => ModelError.KeyNotFound,
        _ => throw new InvalidOperationException($"There is no operation of kind {request.GetType().Name}."),
    };

    private static ModelError? RefuseTxn(TxnRequest txn, int maxOperations)
    {
        var operations = Math.Max(txn.Compares.Count, Math.Max(txn.Success.Count, txn.Failure.Count));
        if (operations > maxOperations)
        {
            return ModelError.TooManyOps;
        }

        foreach (var compare in txn.Compares)
        {
            if (compare.Range.Key.IsEmpty)
            {
                return ModelError.EmptyKey;
            }
        }

        return RefuseAny(txn.Success, maxOperations - operations) ?? RefuseAny(txn.Failure, maxOperations - operations);
    }

    private static ModelError? RefuseAny(IReadOnlyList<KvRequest> requests, int maxOperations)
    {
        for (var i = 0; i < requests.Count; i++)
        {
            if (RefuseOperation(requests[i], maxOperations) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    private static bool IsSortOption(RangeRequest range) =>
        range.SortOrder is >= SortOrder.None and <= SortOrder.Descend
        && range.SortTarget is >= SortTarget.Key and <= SortTarget.Value;
}
