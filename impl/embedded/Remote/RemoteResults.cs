using Vigil.Client;
using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Embedded.Remote;

/// <summary>Converts etcd's messages to the store's results.</summary>
internal static class RemoteResults
{
    public static PutResult ToResult(this Api.PutResponse put) => new(put.Header.Revision, put.PrevKv?.ToPair());

    public static DeleteRangeResult ToResult(this Api.DeleteRangeResponse delete) =>
        new(delete.Header.Revision, delete.Deleted, [.. delete.PrevKvs.Select(ToPair)]);

    public static RangeResult ToResult(this Api.RangeResponse range) =>
        new(range.Header.Revision, [.. range.Kvs.Select(ToPair)], range.Count, range.More);

    public static TxnResult ToResult(this Api.TxnResponse txn) =>
        ToResult(txn, revision: txn.Header.Revision - (HasWritten(txn) ? 1 : 0));

    public static StoreWatchResponse ToResult(this Api.WatchResponse response)
    {
        if (response.Snapshot is { } snapshot)
        {
            return new StoreWatchResponse(snapshot.ToResult()) { Position = response.Position };
        }

        // The protocol has no sub-revisions, so the delivered events of each revision are numbered.
        var events = response.Events
            .GroupBy(static change => change.Kv.ModRevision)
            .SelectMany(static revision => revision.Select(ToEvent));
        return new StoreWatchResponse([.. events]) { Position = response.Position };
    }

    private static OpResult ToResult(Api.ResponseOp response, long revision) => response switch
    {
        { ResponsePut: { } put } => put.ToResult(),
        { ResponseDeleteRange: { } delete } => delete.ToResult(),
        { ResponseRange: { } range } => range.ToResult(),
        _ => ToResult(response.ResponseTxn, revision),
    };

    /// <summary>A nested transaction has no header, so it gets the revision of the last operation so far.</summary>
    /// <param name="txn">The response.</param>
    /// <param name="revision">The store's revision before the transaction.</param>
    private static TxnResult ToResult(Api.TxnResponse txn, long revision)
    {
        var results = new List<OpResult>(txn.Responses.Count);
        foreach (var response in txn.Responses)
        {
            results.Add(ToResult(response, revision));
            revision = results[^1].Revision;
        }

        return new TxnResult(revision, txn.Succeeded, results);
    }

    private static bool HasWritten(Api.TxnResponse txn) => txn.Responses.Any(static response =>
        response is { ResponsePut: not null } or { ResponseDeleteRange.Deleted: > 0 }
        || (response.ResponseTxn is { } nested && HasWritten(nested)));

    private static Event ToEvent(Api.Event change, int sub) => new(change.Kv.ToPair(), change.PrevKv?.ToPair(), sub);

    private static KeyValue ToPair(this Api.KeyValue kv) =>
        new(kv.Key.ToStore(), kv.Value.ToStore(), kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease);
}
