using Google.Protobuf;
using Vigil.Model;
using Vigil.Seams;
using Vigil.Sim.Harness;
using static Vigil.Sim.Harness.ModelMapping;

namespace Vigil.Sim.Audit;

/// <summary>Turns the records of a history back into the messages of etcd's API.</summary>
internal static class ApiMessages
{
    /// <summary>Returns the message of a request.</summary>
    public static IMessage Of(Request request) => request switch
    {
        PutRequest put => ToApi(put),
        DeleteRangeRequest delete => ToApi(delete),
        RangeRequest range => ToApi(range),
        TxnRequest txn => ToApi(txn),
        CompactRequest compact => new Api.CompactionRequest { Revision = compact.Revision },
        LeaseGrantRequest grant => new Api.LeaseGrantRequest { ID = grant.Id, TTL = grant.Seconds },
        LeaseRevokeRequest revoke => new Api.LeaseRevokeRequest { ID = revoke.Id },
        LeaseKeepAliveRequest keep => new Api.LeaseKeepAliveRequest { ID = keep.Id },
        _ => throw Invariant.Unreachable("Unknown request."),
    };

    /// <summary>Returns the message of a response that isn't a refusal.</summary>
    public static IMessage Of(Response response)
    {
        var header = new Api.ResponseHeader { Revision = response.Revision };
        return response switch
        {
            PutResponse put => new Api.PutResponse { Header = header, PrevKv = Of(put.PrevKv) },
            DeleteRangeResponse(_, var deleted, var pairs) =>
                new Api.DeleteRangeResponse { Header = header, Deleted = deleted, PrevKvs = { pairs.Select(Of) } },
            RangeResponse(_, var pairs, var count, var more) =>
                new Api.RangeResponse { Header = header, Kvs = { pairs.Select(Of) }, Count = count, More = more },
            TxnResponse(_, var succeeded, var inner) =>
                new Api.TxnResponse { Header = header, Succeeded = succeeded, Responses = { inner.Select(ToOp) } },
            LeaseGrantResponse(_, var id, var ttl) =>
                new Api.LeaseGrantResponse { Header = header, ID = id, TTL = ttl },
            LeaseKeepAliveResponse(_, var ttl) => new Api.LeaseKeepAliveResponse { Header = header, TTL = ttl },
            LeaseRevokeResponse => new Api.LeaseRevokeResponse { Header = header },
            _ => new Api.CompactionResponse { Header = header },
        };
    }

    /// <summary>Returns the response that a watch has received.</summary>
    public static Api.WatchResponse Of(WatchItem item) => item switch
    {
        WatchCreated created => new() { Header = new() { Revision = created.HeaderRevision }, Created = true },
        WatchEvents(_, _, var revision, var events) =>
            new() { Header = new() { Revision = revision }, Events = { events.Select(Of) } },
        WatchProgress progress => new() { Header = new() { Revision = progress.HeaderRevision } },
        WatchCompacted compacted => new() { Canceled = true, CompactRevision = compacted.CompactRevision },
        WatchCanceled canceled => new() { Canceled = true, CancelReason = canceled.Reason },
        _ => throw Invariant.Unreachable("The item is not a response."),
    };

    private static Api.ResponseOp ToOp(Response response) => Of(response) switch
    {
        Api.PutResponse put => new() { ResponsePut = put },
        Api.DeleteRangeResponse delete => new() { ResponseDeleteRange = delete },
        Api.RangeResponse range => new() { ResponseRange = range },
        var txn => new() { ResponseTxn = (Api.TxnResponse)txn },
    };

    private static Api.Event Of(WatchEvent change) => new()
    {
        Type = change.Type == ChangeType.Put ? Api.Event.Types.EventType.Put : Api.Event.Types.EventType.Delete,
        Kv = Of(change.Kv),
        PrevKv = Of(change.PrevKv),
    };

    private static Api.KeyValue? Of(KeyValue? pair) => pair is null ? null : new()
    {
        Key = ToApi(pair.Key),
        Value = ToApi(pair.Value),
        CreateRevision = pair.CreateRevision,
        ModRevision = pair.ModRevision,
        Version = pair.Version,
        Lease = pair.Lease,
    };
}
