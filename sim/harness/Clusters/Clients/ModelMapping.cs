using Google.Protobuf;
using Grpc.Core;
using Vigil.Model;
using Vigil.Seams;

namespace Vigil.Sim.Harness;

/// <summary>Translates between the wire format and the reference model's types.</summary>
/// <remarks>Only this class knows both. The model shares no code with the store, and therefore no bugs.</remarks>
internal static class ModelMapping
{
    private static readonly (Api.EtcdError Error, ModelError Meaning)[] Refusals =
    [
        (Api.EtcdErrors.Compacted, ModelError.Compacted),
        (Api.EtcdErrors.FutureRev, ModelError.FutureRevision),
        (Api.EtcdErrors.EmptyKey, ModelError.EmptyKey),
        (Api.EtcdErrors.KeyNotFound, ModelError.KeyNotFound),
        (Api.EtcdErrors.ValueProvided, ModelError.ValueProvided),
        (Api.EtcdErrors.LeaseProvided, ModelError.LeaseProvided),
        (Api.EtcdErrors.LeaseNotFound, ModelError.LeaseNotFound),
        (Api.EtcdErrors.LeaseExist, ModelError.LeaseExists),
        (Api.EtcdErrors.LeaseTTLTooLarge, ModelError.LeaseTtlTooLarge),
        (Api.EtcdErrors.DuplicateKey, ModelError.DuplicateKey),
        (Api.EtcdErrors.TooManyOps, ModelError.TooManyOps),
        (Api.EtcdErrors.InvalidSortOption, ModelError.InvalidSortOption),
        (Api.EtcdErrors.NoSpace, ModelError.NoSpace),
        (Api.EtcdErrors.Corrupt, ModelError.Corrupt),
    ];

    public static ByteString ToApi(Blob bytes) => ByteString.CopyFrom(bytes.Span);

    public static Blob FromApi(ByteString bytes) => Blob.Wrap(bytes.ToByteArray());

    /// <summary>Returns the revision of a response.</summary>
    /// <exception cref="InvalidDataException">The response has no header.</exception>
    public static long RevisionOf(Api.ResponseHeader? header) =>
        header?.Revision ?? throw new InvalidDataException("A response has no header. Set Header.Revision.");

    public static Api.PutRequest ToApi(PutRequest put) => new()
    {
        Key = ToApi(put.Key),
        Value = ToApi(put.Value),
        PrevKv = put.PrevKv,
        IgnoreValue = put.IgnoreValue,
        IgnoreLease = put.IgnoreLease,
        Lease = put.Lease,
    };

    public static Api.DeleteRangeRequest ToApi(DeleteRangeRequest delete) => new()
    {
        Key = ToApi(delete.Range.Key),
        RangeEnd = ToApi(delete.Range.RangeEnd),
        PrevKv = delete.PrevKv,
    };

    public static Api.RangeRequest ToApi(RangeRequest range) => new()
    {
        Key = ToApi(range.Range.Key),
        RangeEnd = ToApi(range.Range.RangeEnd),
        Revision = range.Revision,
        Limit = range.Limit,
        CountOnly = range.CountOnly,
        KeysOnly = range.KeysOnly,
        Serializable = range.Serializable,
        SortOrder = (Api.RangeRequest.Types.SortOrder)range.SortOrder,
        SortTarget = (Api.RangeRequest.Types.SortTarget)range.SortTarget,
        MinModRevision = range.MinModRevision,
        MaxModRevision = range.MaxModRevision,
        MinCreateRevision = range.MinCreateRevision,
        MaxCreateRevision = range.MaxCreateRevision,
    };

    public static Api.TxnRequest ToApi(TxnRequest txn)
    {
        var request = new Api.TxnRequest();
        foreach (var compare in txn.Compares)
        {
            request.Compare.Add(ToApi(compare));
        }

        request.Success.AddRange(txn.Success.Select(ToOp));
        request.Failure.AddRange(txn.Failure.Select(ToOp));
        return request;
    }

    public static PutRequest FromApi(Api.PutRequest put) => new(FromApi(put.Key), FromApi(put.Value))
    {
        PrevKv = put.PrevKv,
        IgnoreValue = put.IgnoreValue,
        IgnoreLease = put.IgnoreLease,
        Lease = put.Lease,
    };

    public static DeleteRangeRequest FromApi(Api.DeleteRangeRequest delete) =>
        new(new KeyRange(FromApi(delete.Key), FromApi(delete.RangeEnd))) { PrevKv = delete.PrevKv };

    public static RangeRequest FromApi(Api.RangeRequest range) =>
        new(new KeyRange(FromApi(range.Key), FromApi(range.RangeEnd)))
        {
            Revision = range.Revision,
            Limit = range.Limit,
            CountOnly = range.CountOnly,
            KeysOnly = range.KeysOnly,
            Serializable = range.Serializable,
            SortOrder = (SortOrder)range.SortOrder,
            SortTarget = (SortTarget)range.SortTarget,
            MinModRevision = range.MinModRevision,
            MaxModRevision = range.MaxModRevision,
            MinCreateRevision = range.MinCreateRevision,
            MaxCreateRevision = range.MaxCreateRevision,
        };

    public static TxnRequest FromApi(Api.TxnRequest txn) => new()
    {
        Compares = [.. txn.Compare.Select(FromApi)],
        Success = [.. txn.Success.Select(FromApi)],
        Failure = [.. txn.Failure.Select(FromApi)],
    };

    public static PutResponse FromApi(Api.PutResponse response) =>
        new(RevisionOf(response.Header), FromApi(response.PrevKv));

    public static DeleteRangeResponse FromApi(Api.DeleteRangeResponse response) =>
        new(RevisionOf(response.Header), response.Deleted, FromApi(response.PrevKvs));

    public static RangeResponse FromApi(Api.RangeResponse response) =>
        new(RevisionOf(response.Header), FromApi(response.Kvs), response.Count, response.More);

    public static LeaseGrantResponse FromApi(Api.LeaseGrantResponse response) =>
        new(RevisionOf(response.Header), response.ID, response.TTL);

    public static LeaseKeepAliveResponse FromApi(Api.LeaseKeepAliveResponse response) =>
        new(RevisionOf(response.Header), response.TTL);

    public static TxnResponse FromApi(Api.TxnResponse response) =>
        new(RevisionOf(response.Header), response.Succeeded, response.Responses.Select(FromApi).ToArray());

    public static WatchEvent FromApi(Api.Event change) => new(
        change.Type == Api.Event.Types.EventType.Put ? ChangeType.Put : ChangeType.Delete,
        FromApi(change.Kv) ?? throw new RpcException(new Status(StatusCode.Internal, "An event without a key.")),
        FromApi(change.PrevKv));

    /// <summary>
    /// Determines what a failed call says about its request: either it was refused and changed nothing, or the
    /// outcome is unknown.
    /// </summary>
    public static Outcome OutcomeOf(RpcException failure)
    {
        foreach (var (error, meaning) in Refusals)
        {
            if (error.Is(failure))
            {
                return Outcome.Refused(meaning);
            }
        }

        return Outcome.Unknown;
    }

    /// <summary>Determines the outcome of a failed call from the message of its status.</summary>
    public static Outcome OutcomeOf(string message) =>
        Array.Find(Refusals, refusal => refusal.Error.Message == message) is { Error: not null } found
            ? Outcome.Refused(found.Meaning)
            : Outcome.Unknown;

    /// <summary>Returns etcd's message for a refusal; null if etcd has none.</summary>
    public static string? MessageOf(ModelError error) =>
        Array.Find(Refusals, refusal => refusal.Meaning == error).Error?.Message;

    private static Api.Compare ToApi(Compare compare)
    {
        var request = new Api.Compare
        {
            Key = ToApi(compare.Range.Key),
            RangeEnd = ToApi(compare.Range.RangeEnd),
            Target = (Api.Compare.Types.CompareTarget)compare.Target,
            Result = (Api.Compare.Types.CompareResult)compare.Result,
        };
        switch (compare.Target)
        {
            case CompareTarget.Version:
                request.Version = compare.Number;
                break;
            case CompareTarget.Create:
                request.CreateRevision = compare.Number;
                break;
            case CompareTarget.Mod:
                request.ModRevision = compare.Number;
                break;
            case CompareTarget.Lease:
                request.Lease = compare.Number;
                break;
            case CompareTarget.Value:
                request.Value = ToApi(compare.Value);
                break;
            default:
                throw Invariant.Unreachable("Unknown target.");
        }

        return request;
    }

    private static Api.RequestOp ToOp(KvRequest request) => request switch
    {
        PutRequest put => new Api.RequestOp { RequestPut = ToApi(put) },
        DeleteRangeRequest delete => new Api.RequestOp { RequestDeleteRange = ToApi(delete) },
        RangeRequest range => new Api.RequestOp { RequestRange = ToApi(range) },
        TxnRequest txn => new Api.RequestOp { RequestTxn = ToApi(txn) },
        _ => throw Invariant.Unreachable("Unknown request."),
    };

    /// <summary>An operand of another target is not set, and so 0.</summary>
    private static Compare FromApi(Api.Compare compare) => new(
        new KeyRange(FromApi(compare.Key), FromApi(compare.RangeEnd)),
        (CompareTarget)compare.Target,
        (CompareResult)compare.Result,
        (CompareTarget)compare.Target switch
        {
            CompareTarget.Version => compare.Version,
            CompareTarget.Create => compare.CreateRevision,
            CompareTarget.Mod => compare.ModRevision,
            _ => compare.Lease,
        },
        FromApi(compare.Value));

    private static KvRequest FromApi(Api.RequestOp operation) => operation switch
    {
        { RequestPut: { } put } => FromApi(put),
        { RequestDeleteRange: { } delete } => FromApi(delete),
        { RequestRange: { } range } => FromApi(range),
        { RequestTxn: { } txn } => FromApi(txn),
        _ => new UnknownOperation(),
    };

    /// <remarks>A response within a transaction needs no header. It then has the revision 0.</remarks>
    private static Response FromApi(Api.ResponseOp response) => response switch
    {
        { ResponsePut: { } put } => FromApi(put.Header is null ? new(put) { Header = new() } : put),
        { ResponseDeleteRange: { } gone } => FromApi(gone.Header is null ? new(gone) { Header = new() } : gone),
        { ResponseRange: { } range } => FromApi(range.Header is null ? new(range) { Header = new() } : range),
        { ResponseTxn: { } txn } => FromApi(txn.Header is null ? new(txn) { Header = new() } : txn),
        _ => throw new RpcException(new Status(StatusCode.Internal, "A response to no request.")),
    };

    private static KeyValue[] FromApi(IEnumerable<Api.KeyValue> kvs)
    {
        var pairs = new List<KeyValue>();
        foreach (var kv in kvs)
        {
            if (FromApi(kv) is { } pair)
            {
                pairs.Add(pair);
            }
        }

        return [.. pairs];
    }

    public static KeyValue? FromApi(Api.KeyValue? kv) => kv is null
        ? null
        : new KeyValue(FromApi(kv.Key), FromApi(kv.Value), kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease);
}
