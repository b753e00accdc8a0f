using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Etcd;

/// <summary>Decodes and classifies the frames of etcd's methods.</summary>
internal static class EtcdMessages
{
    public const string WatchMethod = "/etcdserverpb.Watch/Watch";

    /// <summary>Whether the calls of a method never change the store.</summary>
    public static bool OnlyReads(string method) => method is WatchMethod or "/etcdserverpb.KV/Range";

    /// <summary>Whether the calls of a method can write keys.</summary>
    public static bool WritesKeys(string method) =>
        method[(method.LastIndexOf('/') + 1)..] is "Put" or "DeleteRange" or "Txn" or "Lock" or "Campaign";

    /// <summary>Lists the keys and ranges that a request reads, writes or watches.</summary>
    public static IEnumerable<Model.KeyRange> RangesOf(IMessage? request) => request switch
    {
        RangeRequest range => [RangeOf(range.Key, range.RangeEnd)],
        PutRequest put => [RangeOf(put.Key, ByteString.Empty)],
        DeleteRangeRequest delete => [RangeOf(delete.Key, delete.RangeEnd)],
        WatchCreateRequest watch => [RangeOf(watch.Key, watch.RangeEnd)],
        RequestOp op =>
            [.. RangesOf(op.RequestRange), .. RangesOf(op.RequestPut), .. RangesOf(op.RequestDeleteRange),
                .. RangesOf(op.RequestTxn)],
        TxnRequest txn => txn.Success.Concat(txn.Failure).SelectMany(RangesOf)
            .Concat(txn.Compare.Select(static compare => RangeOf(compare.Key, compare.RangeEnd))),
        _ => [],
    };

    /// <summary>Returns the message in a frame; null if the frame has no valid message.</summary>
    public static IMessage? Decode(string method, bool isRequest, Frame frame) =>
        frame is { Kind: FrameKind.Message }
            or { Kind: FrameKind.Trailers, Status.StatusCode: StatusCode.OK, Payload.Length: > 0 }
            ? MessageFormat.Parse(method, isRequest, frame.Payload)
            : null;

    /// <summary>Returns the revision that a request has created, by its response; null if it wrote nothing.</summary>
    public static long? WrittenRevision(IMessage? response) => response switch
    {
        PutResponse put => put.Header.Revision,
        DeleteRangeResponse { Deleted: > 0 } delete => delete.Header.Revision,
        TxnResponse txn when HasWritten(txn) => txn.Header.Revision,
        _ => null,
    };

    /// <summary>Converts the two fields of a range.</summary>
    public static Model.KeyRange RangeOf(ByteString key, ByteString rangeEnd) =>
        new(ModelMapping.FromApi(key), ModelMapping.FromApi(rangeEnd));

    private static bool HasWritten(TxnResponse txn) => txn.Responses.Any(static operation =>
        operation is { ResponsePut: not null } or { ResponseDeleteRange.Deleted: > 0 }
        || (operation.ResponseTxn is { } nested && HasWritten(nested)));
}
