using Google.Protobuf;
using Vigil.Core;
using Vigil.Server.Mapping;

namespace Vigil.Server.Hosting.Migration;

/// <summary>Requests that an etcd member logged after it last stored how far its database was.</summary>
/// <remarks>
/// They may be in the database nevertheless: etcd 3.4 only stores its position when keys or users are written. So
/// requests that change nothing, or whose changes are already there, leave the database complete.
/// </remarks>
/// <param name="database">The member's database.</param>
internal sealed class LoggedRequests(EtcdDatabase database)
{
    /// <summary>The database's keys after the requests applied so far; null until one concerns keys.</summary>
    private MvccStore? _store;

    /// <summary>Applies an <c>InternalRaftRequest</c>; call this in the order of the log.</summary>
    /// <returns>A description of the change; null if nothing that is migrated changes.</returns>
    public string? Apply(byte[] request)
    {
        using var input = new CodedInputStream(request);
        while (input.ReadTag() is var tag and > 0)
        {
            switch (WireFormat.GetTagFieldNumber(tag))
            {
                case 2:
                    // A request of etcd's API v2, with which members of 3.4 publish their names.
                    return null;
                case 4:
                    var put = Api.PutRequest.Parser.ParseFrom(input.ReadBytes()).ToOp();
                    return Changes(store => store.Writes.Execute(put)) ? "put" : null;
                case 5:
                    var delete = Api.DeleteRangeRequest.Parser.ParseFrom(input.ReadBytes()).ToOp();
                    return Changes(store => store.Writes.Execute(delete)) ? "delete" : null;
                case 6:
                    var txn = Api.TxnRequest.Parser.ParseFrom(input.ReadBytes()).ToOp();
                    return Changes(store => store.Writes.Execute(txn)) ? "transaction" : null;
                case 8:
                    var granted = Api.LeaseGrantRequest.Parser.ParseFrom(input.ReadBytes()).ID;
                    return database.HasLease(granted) ? null : "lease grant";
                case 9:
                    var revoked = Api.LeaseRevokeRequest.Parser.ParseFrom(input.ReadBytes()).ID;
                    return database.HasLease(revoked) ? "lease revocation" : null;
                case 1000 when !database.IsAuthEnabled:
                case 1011 when database.IsAuthEnabled:
                case 1100 or 1101 or 1103 or 1104 or 1105 or 1200 or 1201 or 1203 or 1204:
                    return "change of users or roles";
                default:
                    input.SkipLastField();
                    break;
            }
        }

        return null;
    }

    private bool Changes(Action<MvccStore> request)
    {
        if (_store is null)
        {
            var keyspace = StoreLoader.Load(SnapshotImport.Of(database.Store, StoreScale.Default), StoreScale.Default);
            _store = new MvccStore(new StoreOptions { TxnOpsMax = int.MaxValue }, keyspace);
        }

        var before = _store.CurrentRevision;
        request(_store);
        return _store.CurrentRevision > before;
    }
}
