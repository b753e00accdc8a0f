using System.Diagnostics;
using Vigil.Core;
using Vigil.Model;
using Vigil.Properties.Store;
using Vigil.Server.Mapping;
using Vigil.Sim.Harness.Clusters.Clients;
using Vigil.Sim.Harness.Clusters.Embedded;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Calls a <see cref="WatchableStore"/> with the types of the model.</summary>
internal static class CoreCalls
{
    public static Response Send(WatchableStore store, Request request) => request switch
    {
        PutRequest put => ToModel(store.Put((PutOp)CoreModelBridge.ToOp(put))),
        DeleteRangeRequest delete => ToModel(store.DeleteRange((DeleteRangeOp)CoreModelBridge.ToOp(delete))),
        RangeRequest range => ToModel(store.Range((RangeOp)CoreModelBridge.ToOp(range))),
        TxnRequest txn => ToModel(store.Txn((TxnOp)CoreModelBridge.ToOp(txn))),
        CompactRequest compact => ToModel(store.Compact(compact.Revision)),
        LeaseGrantRequest grant => ToModel(store.GrantLease(grant.Id, grant.Seconds)),
        LeaseRevokeRequest revoke => ToModel(store.RevokeLease(revoke.Id)),
        _ => throw new UnreachableException($"The store has no request like {request}."),
    };

    /// <summary>Creates a store from the bytes of another store's snapshot.</summary>
    public static WatchableStore Copy(WatchableStore store)
    {
        using var bytes = new MemoryStream();
        foreach (var part in SnapshotFormat.Write(store.ReadSnapshot().Value))
        {
            bytes.Write(part.Span);
        }

        return new WatchableStore(SnapshotFormat.Read(bytes.ToArray()), store.Options);
    }

    public static RefusedResponse ToModel(StoreError error) =>
        new(ModelMapping.OutcomeOf(error.ToException()).Error ?? throw new StoreException(error));

    private static Response ToModel<T>(Result<T> result)
        where T : class => !result.IsOk ? ToModel(result.Error) : result.Value switch
        {
            LeaseGrantResult grant => new LeaseGrantResponse(grant.Revision, grant.Lease.Id, grant.Lease.Seconds),
            LeaseRevokeResult revoke => new LeaseRevokeResponse(revoke.Revision),
            OpResult other => EmbeddedCaller.ToModel(other),
            _ => throw new UnreachableException($"The model has no response like {result.Value}."),
        };
}
