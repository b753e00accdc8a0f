using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Server.Mapping;

/// <summary>Converts requests from their wire format to the store's, which validates them.</summary>
internal static class WireRequests
{
    public static PutOp ToOp(this PutRequest put) => new(put.Key.ToStore(), put.Value.ToStore())
    {
        Lease = put.Lease,
        PrevKv = put.PrevKv,
        IgnoreValue = put.IgnoreValue,
        IgnoreLease = put.IgnoreLease,
    };

    public static DeleteRangeOp ToOp(this DeleteRangeRequest delete) =>
        new(WireBytes.ToRange(delete.Key, delete.RangeEnd)) { PrevKv = delete.PrevKv };

    public static RangeOp ToOp(this RangeRequest range) => new(WireBytes.ToRange(range.Key, range.RangeEnd))
    {
        Revision = range.Revision,
        Limit = range.Limit,
        KeysOnly = range.KeysOnly,
        CountOnly = range.CountOnly,
        SortOrder = (SortOrder)range.SortOrder,
        SortTarget = (SortTarget)range.SortTarget,
        MinModRevision = range.MinModRevision,
        MaxModRevision = range.MaxModRevision,
        MinCreateRevision = range.MinCreateRevision,
        MaxCreateRevision = range.MaxCreateRevision,
    };

    public static TxnOp ToOp(this TxnRequest txn) => new(
        [.. txn.Compare.Select(ToCompare)],
        [.. txn.Success.Select(ToOp)],
        [.. txn.Failure.Select(ToOp)]);

    public static WatchOptions ToStore(this WatchCreateRequest request)
    {
        // For a watch, the empty key means the lowest possible one.
        var key = request.Key.IsEmpty ? KeyRange.All.Key : request.Key.ToStore();
        return new WatchOptions
        {
            Range = new KeyRange(key, request.RangeEnd.ToStore()),
            StartRevision = request.StartRevision,
            PrevKv = request.PrevKv,
            NoPut = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Noput),
            NoDelete = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Nodelete),
            WatchId = request.WatchId,
            ProgressNotify = request.ProgressNotify,
            Fragment = request.Fragment,
        };
    }

    private static Op ToOp(RequestOp op) => op.RequestCase switch
    {
        RequestOp.RequestOneofCase.RequestRange => op.RequestRange.ToOp(),
        RequestOp.RequestOneofCase.RequestPut => op.RequestPut.ToOp(),
        RequestOp.RequestOneofCase.RequestDeleteRange => op.RequestDeleteRange.ToOp(),
        RequestOp.RequestOneofCase.RequestTxn => op.RequestTxn.ToOp(),

        _ => new UnknownOp(),
    };

    /// <remarks>
    /// In etcd a target that it does not know equals everything, and a result that it does not know holds wherever
    /// there is something to compare. They become known comparisons here, so that all builds apply them alike.
    /// </remarks>
    private static Core.Compare ToCompare(Api.Compare compare)
    {
        var range = WireBytes.ToRange(compare.Key, compare.RangeEnd);
        var (target, result) = ((CompareTarget)compare.Target, (CompareResult)compare.Result);
        if (!Enum.IsDefined(target) || !Enum.IsDefined(result))
        {
            var holds = !Enum.IsDefined(result) || result == CompareResult.Equal;
            return new Core.Compare(range, CompareTarget.Version, holds ? CompareResult.Greater : CompareResult.Less)
            {
                Number = target == CompareTarget.Value ? 0 : -1,
            };
        }

        return new Core.Compare(range, target, result)
        {
            // As in etcd, an operand of the wrong type is read as 0.
            Number = target switch
            {
                CompareTarget.Version => compare.Version,
                CompareTarget.Create => compare.CreateRevision,
                CompareTarget.Mod => compare.ModRevision,
                CompareTarget.Lease => compare.Lease,
                _ => 0,
            },
            Value = compare.Value.ToStore(),
        };
    }

    /// <summary>An empty operation, or one of a newer version. The check of its transaction refuses it.</summary>
    private sealed record UnknownOp : Op;
}
