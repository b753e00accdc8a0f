using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>The role of an operation in the order of writes.</summary>
internal enum OperationRole
{
    /// <summary>It created the revision in its response header.</summary>
    Write,

    /// <summary>It created no revision and observed the store at the revision in its response header.</summary>
    Read,

    /// <summary>A read served by a member that may have lagged behind.</summary>
    StaleRead,

    /// <summary>It was refused for a reason that depends on the keys or on the request itself.</summary>
    Refused,

    /// <summary>
    /// A write with an unknown outcome: it may have been applied, may still be applied, or may be lost.
    /// </summary>
    UnknownWrite,

    /// <summary>It says nothing about the order: an unknown read, or one that only the compaction law checks.</summary>
    Silent,
}

/// <summary>Assigns roles to operations.</summary>
internal static class OperationRoles
{
    /// <summary>The role of <paramref name="operation"/>.</summary>
    public static OperationRole Of(Operation operation)
    {
        var outcome = operation.Outcome;
        if (operation.Request is LeaseGrantRequest or LeaseKeepAliveRequest
            || outcome.Error is ModelError.LeaseNotFound or ModelError.LeaseExists or ModelError.LeaseTtlTooLarge
                or ModelError.NoSpace or ModelError.Corrupt or ModelError.Unimplemented)
        {
            // The order of writes does not tell when a lease or an alarm exists; separate laws check that.
            return OperationRole.Silent;
        }

        if (operation.Request is LeaseRevokeRequest)
        {
            // The response does not tell whether keys were deleted, and so whether it created the revision in its
            // header.
            return OperationRole.UnknownWrite;
        }

        if (outcome.IsUnknown)
        {
            return MayWrite(operation.Request) ? OperationRole.UnknownWrite : OperationRole.Silent;
        }

        if (outcome.Error is { } error)
        {
            // A revision that a lagging member has not reached yet says nothing about the order.
            var isBehind = error == ModelError.FutureRevision
                && operation.Request is RangeRequest { Serializable: true };
            return error == ModelError.Compacted || isBehind ? OperationRole.Silent : OperationRole.Refused;
        }

        if (HasWritten(outcome.Response))
        {
            return OperationRole.Write;
        }

        return operation.Request is RangeRequest { Serializable: true } ? OperationRole.StaleRead : OperationRole.Read;
    }

    private static bool MayWrite(Request request) => request switch
    {
        PutRequest or DeleteRangeRequest => true,
        TxnRequest txn => AnyMayWrite(txn.Success) || AnyMayWrite(txn.Failure),
        _ => false,
    };

    private static bool AnyMayWrite(IReadOnlyList<KvRequest> requests)
    {
        for (var i = 0; i < requests.Count; i++)
        {
            if (MayWrite(requests[i]))
            {
                return true;
            }
        }

        return false;
    }

    private static bool HasWritten(Response? response)
    {
        switch (response)
        {
            case PutResponse:
                return true;
            case DeleteRangeResponse delete:
                return delete.Deleted > 0;
            case TxnResponse txn:
                for (var i = 0; i < txn.Responses.Count; i++)
                {
                    if (HasWritten(txn.Responses[i]))
                    {
                        return true;
                    }
                }

                return false;
            default:
                return false;
        }
    }
}
