using Google.Protobuf.Collections;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Server.Mapping;

/// <summary>Converts the store's results to their wire format.</summary>
internal static class WireResponses
{
    public static PutResponse ToWire(this PutResult put, ResponseHeader header) => new()
    {
        Header = header,
        PrevKv = put.PrevKv?.ToWire(),
    };

    public static DeleteRangeResponse ToWire(this DeleteRangeResult delete, ResponseHeader header)
    {
        var response = new DeleteRangeResponse { Header = header, Deleted = delete.Deleted };
        response.UnreadPrevKvs = AddPairs(delete.PrevKvs, response.PrevKvs);
        return response;
    }

    public static RangeResponse ToWire(this RangeResult range, ResponseHeader? header)
    {
        var response = new RangeResponse { Header = header, Count = range.Count, More = range.More };
        response.UnreadKvs = AddPairs(range.Kvs, response.Kvs);
        return response;
    }

    public static TxnResponse ToWire(this TxnResult txn, ResponseHeader header)
    {
        var response = new TxnResponse { Header = header, Succeeded = txn.Succeeded };
        foreach (var result in txn.Responses)
        {
            response.Responses.Add(ToOp(result));
        }

        return response;
    }

    public static Api.KeyValue ToWire(this Core.KeyValue kv) => new()
    {
        Key = kv.Key.ToWire(),
        Value = kv.Value.ToWire(),
        CreateRevision = kv.CreateRevision,
        ModRevision = kv.ModRevision,
        Version = kv.Version,
        Lease = kv.Lease,
    };

    /// <summary>Adds pairs to a field, unless they are pinned.</summary>
    /// <returns>The pinned pairs; otherwise null.</returns>
    private static WirePairs? AddPairs(IReadOnlyList<Core.KeyValue> pairs, RepeatedField<Api.KeyValue> field)
    {
        if (pairs is PinnedPairs pinned)
        {
            return new WirePairs(pinned);
        }

        field.Capacity = pairs.Count;
        foreach (var kv in pairs)
        {
            field.Add(kv.ToWire());
        }

        return null;
    }

    /// <summary>Inside a transaction, headers only contain the revision.</summary>
    private static ResponseOp ToOp(OpResult result)
    {
        var header = new ResponseHeader { Revision = result.Revision };
        return result switch
        {
            RangeResult range => new ResponseOp { ResponseRange = range.ToWire(header) },
            PutResult put => new ResponseOp { ResponsePut = put.ToWire(header) },
            DeleteRangeResult delete => new ResponseOp { ResponseDeleteRange = delete.ToWire(header) },

            // The headers of nested transactions are empty.
            TxnResult txn => new ResponseOp { ResponseTxn = txn.ToWire(new ResponseHeader()) },
            _ => throw Invariant.Unreachable("The result in a transaction is of an unknown kind."),
        };
    }
}
