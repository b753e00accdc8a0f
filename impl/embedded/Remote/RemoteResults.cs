using Vigil.Core;
using Vigil.Server.Mapping;

namespace Vigil.Embedded.Remote;

/// <summary>Converts etcd's messages to the store's results.</summary>
internal static class RemoteResults
{
    public static PutResult ToResult(this Api.PutResponse put) => new(put.Header.Revision, put.PrevKv?.ToPair());

    public static DeleteRangeResult ToResult(this Api.DeleteRangeResponse delete) =>
        new(delete.Header.Revision, delete.Deleted, [.. delete.PrevKvs.Select(ToPair)]);

    public static RangeResult ToResult(this Api.RangeResponse range) =>
        new(range.Header.Revision, [.. range.Kvs.Select(ToPair)], range.Count, range.More);

    /// <param name="txn">The response.</param>
    /// <param name="revision">The revision of the outermost transaction. A nested response has none.</param>
    public static TxnResult ToResult(this Api.TxnResponse txn, long revision) =>
        new(revision, txn.Succeeded, [.. txn.Responses.Select(response => ToResult(response, revision))]);

    public static StoreWatchResponse ToResult(this Api.WatchResponse response)
    {
        if (response.Snapshot is { } snapshot)
        {
            return new StoreWatchResponse(snapshot.ToResult());
        }

        // The protocol has no sub-revisions, so the delivered events of each revision are numbered.
        var events = response.Events
            .GroupBy(static change => change.Kv.ModRevision)
            .SelectMany(static revision => revision.Select(ToEvent));
        return new StoreWatchResponse([.. events]);
    }

    private static OpResult ToResult(Api.ResponseOp response, long revision) => response switch
    {
        { ResponsePut: { } put } => put.ToResult(),
        { ResponseDeleteRange: { } delete } => delete.ToResult(),
        { ResponseRange: { } range } => range.ToResult(),
        _ => WithLastRevision(response.ResponseTxn.ToResult(revision)),
    };

    private static TxnResult WithLastRevision(TxnResult nested) =>
        nested.Responses is [.., var last] ? nested with { Revision = last.Revision } : nested;

    private static Event ToEvent(Api.Event change, int sub) => new(change.Kv.ToPair(), change.PrevKv?.ToPair(), sub);

    private static KeyValue ToPair(this Api.KeyValue kv) =>
        new(kv.Key.ToStore(), kv.Value.ToStore(), kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease);
}
