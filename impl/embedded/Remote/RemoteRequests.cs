using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Embedded.Remote;

/// <summary>Converts the store's requests to etcd's messages.</summary>
internal static class RemoteRequests
{
    public static Api.PutRequest ToRequest(this PutOp op) => new()
    {
        Key = op.Key.ToWire(),
        Value = op.Value.ToWire(),
        Lease = op.Lease,
        PrevKv = op.PrevKv,
        IgnoreValue = op.IgnoreValue,
        IgnoreLease = op.IgnoreLease,
    };

    public static Api.DeleteRangeRequest ToRequest(this DeleteRangeOp op) =>
        new() { Key = op.Range.Key.ToWire(), RangeEnd = op.Range.End.ToWire(), PrevKv = op.PrevKv };

    public static Api.RangeRequest ToRequest(this RangeOp op) => new()
    {
        Key = op.Range.Key.ToWire(),
        RangeEnd = op.Range.End.ToWire(),

        // In a transaction, etcd takes a negative revision for a compacted one.
        Revision = Math.Max(0, op.Revision),
        Limit = op.Limit,
        KeysOnly = op.KeysOnly,
        CountOnly = op.CountOnly,
        MinModRevision = op.MinModRevision,
        MaxModRevision = op.MaxModRevision,
        MinCreateRevision = op.MinCreateRevision,
        MaxCreateRevision = op.MaxCreateRevision,
        SortTarget = (Api.RangeRequest.Types.SortTarget)op.SortTarget,

        // Without an explicit order, etcd applies the limit before it sorts.
        SortOrder = op is { SortTarget: not SortTarget.Key, SortOrder: SortOrder.None }
            ? Api.RangeRequest.Types.SortOrder.Ascend
            : (Api.RangeRequest.Types.SortOrder)op.SortOrder,
    };

    public static Api.TxnRequest ToRequest(this TxnOp op) => new()
    {
        Compare = { op.Compares.Select(ToComparison) },
        Success = { op.Success.Select(ToOperation) },
        Failure = { op.Failure.Select(ToOperation) },
    };

    private static Api.RequestOp ToOperation(Op op) => op switch
    {
        PutOp put => new() { RequestPut = put.ToRequest() },
        DeleteRangeOp delete => new() { RequestDeleteRange = delete.ToRequest() },
        RangeOp range => new() { RequestRange = range.ToRequest() },
        _ => new() { RequestTxn = ((TxnOp)op).ToRequest() },
    };

    private static Api.Compare ToComparison(Compare compare)
    {
        Api.Compare message = compare.Target switch
        {
            CompareTarget.Version => new() { Version = compare.Number },
            CompareTarget.Create => new() { CreateRevision = compare.Number },
            CompareTarget.Mod => new() { ModRevision = compare.Number },
            CompareTarget.Lease => new() { Lease = compare.Number },
            _ => new() { Value = compare.Value.ToWire() },
        };
        message.Key = compare.Range.Key.ToWire();
        message.RangeEnd = compare.Range.End.ToWire();
        message.Target = (Api.Compare.Types.CompareTarget)compare.Target;
        message.Result = (Api.Compare.Types.CompareResult)compare.Result;
        return message;
    }
}
