using Vigil.Core;
using Vigil.Model;
using Vigil.Seams;
using Vigil.Server.Mapping;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>Calls a <see cref="WatchableStore"/> with the types of the model.</summary>
internal static class CoreCalls
{
    public static Response Send(this WatchableStore store, Request request) => request switch
    {
        KvRequest kv => store.Send(kv.ToOp()),
        CompactRequest compact => store.Compact(compact.Revision).ToModel(),
        LeaseGrantRequest grant => store.GrantLease(grant.Id, grant.Seconds).ToModel(),
        LeaseRevokeRequest revoke => store.RevokeLease(revoke.Id).ToModel(),
        LeaseKeepAliveRequest renewal =>
            new LeaseKeepAliveResponse(store.CurrentRevision, store.FindLease(renewal.Id)?.Seconds ?? 0),
        _ => throw Invariant.Unreachable("Unknown request."),
    };

    public static Response Send(this WatchableStore store, Op op) => op switch
    {
        PutOp put => store.Put(put).ToModel(),
        DeleteRangeOp delete => store.DeleteRange(delete).ToModel(),
        RangeOp range => store.Range(range).ToModel(),
        _ => store.Txn((TxnOp)op).ToModel(),
    };

    /// <summary>Creates a store from the bytes of another store's snapshot.</summary>
    public static WatchableStore Copy(this WatchableStore store, StoreOptions options)
    {
        var snapshot = store.ReadSnapshot().ValueOrThrow();
        using var bytes = new MemoryStream();
        snapshot.Save(bytes);
        bytes.Position = 0;
        return bytes.Length == SnapshotFormat.SizeOf(snapshot)
            ? new WatchableStore(StoreSnapshot.Load(bytes), options)
            : throw new BrokenException($"A snapshot has {bytes.Length} bytes, which is not its announced size.");
    }

    public static Op ToOp(this KvRequest request) => request switch
    {
        PutRequest put => new PutOp(Bytes.Copy(put.Key.Span), Bytes.Copy(put.Value.Span))
        {
            Lease = put.Lease,
            PrevKv = put.PrevKv,
            IgnoreValue = put.IgnoreValue,
            IgnoreLease = put.IgnoreLease,
        },
        DeleteRangeRequest delete => new DeleteRangeOp(delete.Range.ToCore()) { PrevKv = delete.PrevKv },
        RangeRequest range => ModelMapping.ToApi(range).ToOp(),
        TxnRequest txn =>
            new TxnOp([.. txn.Compares.Select(ToCore)], [.. txn.Success.Select(ToOp)], [.. txn.Failure.Select(ToOp)]),
        _ => throw Invariant.Unreachable("Unknown request."),
    };

    public static RefusedResponse ToModel(this StoreError error) =>
        new(ModelMapping.OutcomeOf(error.ToException()).Error ?? throw new StoreException(error));

    public static Response ToModel<T>(this Result<T> result)
        where T : class => result.IsOk ? ResponseOf(result.Value) : result.Error.ToModel();

    private static Response ResponseOf(object result) => result switch
    {
        PutResult put => new PutResponse(put.Revision, put.PrevKv?.ToModel()),
        DeleteRangeResult delete =>
            new DeleteRangeResponse(delete.Revision, delete.Deleted, [.. delete.PrevKvs.Select(WatchMapping.ToModel)]),
        RangeResult range =>
            new RangeResponse(range.Revision, [.. range.Kvs.Select(WatchMapping.ToModel)], range.Count, range.More),
        TxnResult { Revision: > 0 } txn =>
            new TxnResponse(txn.Revision, txn.Succeeded, [.. txn.Responses.Select(ResponseOf)]),
        CompactResult compact => new CompactResponse(compact.Revision),
        LeaseGrantResult grant => new LeaseGrantResponse(grant.Revision, grant.Lease.Id, grant.Lease.Seconds),
        LeaseRevokeResult revoke => new LeaseRevokeResponse(revoke.Revision),
        _ => throw Invariant.Unreachable($"The model has no response like {result}."),
    };

    private static Core.Compare ToCore(Model.Compare compare) =>
        new(compare.Range.ToCore(), (Core.CompareTarget)compare.Target, (Core.CompareResult)compare.Result)
        {
            Number = compare.Number,
            Value = Bytes.Copy(compare.Value.Span),
        };
}
