using Google.Protobuf;
using Google.Protobuf.Collections;
using Vigil.Api;

namespace Vigil.Client.Namespaces;

/// <summary>Adds a prefix to the keys in requests, and removes it from those in responses.</summary>
/// <remarks>
/// Messages without keys are unchanged. An empty key stays empty where it is invalid, so that the server rejects it.
/// Source: etcd <c>client/v3/namespace</c>.
/// </remarks>
internal sealed class NamespaceKeys(ByteString prefix)
{
    /// <summary>The end of an open-ended range, in etcd's notation.</summary>
    private static readonly ByteString Zero = ByteString.CopyFrom(0);

    private readonly ByteString _end = KeySelector.Prefix(prefix.Span).RangeEnd;

    /// <summary>Converts a request for the server; the caller's object is not modified.</summary>
    public T ToServer<T>(T request)
        where T : class => request switch
        {
            RangeRequest range => (T)(object)Map(range.Clone()),
            PutRequest put => (T)(object)Map(put.Clone()),
            DeleteRangeRequest delete => (T)(object)Map(delete.Clone()),
            TxnRequest txn => (T)(object)Map(txn.Clone()),
            WatchRequest { CreateRequest: not null } watch => (T)(object)Map(watch.Clone()),
            _ => request,
        };

    /// <summary>Converts a response for the client, in place.</summary>
    public T ToClient<T>(T response)
    {
        switch (response)
        {
            case RangeResponse range:
                Strip(range.Kvs);
                break;
            case RangeStreamResponse part:
                Strip(part.RangeResponse.Kvs);
                break;
            case PutResponse put:
                Strip(put.PrevKv);
                break;
            case DeleteRangeResponse delete:
                Strip(delete.PrevKvs);
                break;
            case TxnResponse txn:
                Strip(txn);
                break;
            case LeaseTimeToLiveResponse lease:
                StripKeys(lease.Keys);
                break;
            case WatchResponse watch:
                foreach (var change in watch.Events)
                {
                    Strip(change.Kv);
                    Strip(change.PrevKv);
                }

                break;
        }

        return response;
    }

    private RangeRequest Map(RangeRequest range)
    {
        (range.Key, range.RangeEnd) = Map(range.Key, range.RangeEnd);
        return range;
    }

    private PutRequest Map(PutRequest put)
    {
        put.Key = Map(put.Key, ByteString.Empty).Key;
        return put;
    }

    private DeleteRangeRequest Map(DeleteRangeRequest delete)
    {
        (delete.Key, delete.RangeEnd) = Map(delete.Key, delete.RangeEnd);
        return delete;
    }

    private TxnRequest Map(TxnRequest txn)
    {
        foreach (var compare in txn.Compare)
        {
            (compare.Key, compare.RangeEnd) = Map(compare.Key, compare.RangeEnd);
        }

        foreach (var op in txn.Success.Concat(txn.Failure))
        {
            _ = op.RequestCase switch
            {
                RequestOp.RequestOneofCase.RequestRange => Map(op.RequestRange),
                RequestOp.RequestOneofCase.RequestPut => Map(op.RequestPut),
                RequestOp.RequestOneofCase.RequestDeleteRange => Map(op.RequestDeleteRange),
                RequestOp.RequestOneofCase.RequestTxn => Map(op.RequestTxn),
                _ => (IMessage)op,
            };
        }

        return txn;
    }

    /// <remarks>For a watch, the empty key means the lowest possible key.</remarks>
    private WatchRequest Map(WatchRequest watch)
    {
        var create = watch.CreateRequest;
        (create.Key, create.RangeEnd) = Map(create.Key.IsEmpty ? Zero : create.Key, create.RangeEnd);
        return watch;
    }

    private (ByteString Key, ByteString End) Map(ByteString key, ByteString end) => key.IsEmpty
        ? (key, end)
        : (Join(key), end.IsEmpty ? end : end.Equals(Zero) ? _end : Join(end));

    private ByteString Join(ByteString key) => ByteString.CopyFrom([.. prefix.Span, .. key.Span]);

    private void Strip(TxnResponse txn)
    {
        foreach (var op in txn.Responses)
        {
            switch (op.ResponseCase)
            {
                case ResponseOp.ResponseOneofCase.ResponseRange:
                    Strip(op.ResponseRange.Kvs);
                    break;
                case ResponseOp.ResponseOneofCase.ResponsePut:
                    Strip(op.ResponsePut.PrevKv);
                    break;
                case ResponseOp.ResponseOneofCase.ResponseDeleteRange:
                    Strip(op.ResponseDeleteRange.PrevKvs);
                    break;
                case ResponseOp.ResponseOneofCase.ResponseTxn:
                    Strip(op.ResponseTxn);
                    break;
            }
        }
    }

    private void Strip(RepeatedField<KeyValue> kvs)
    {
        foreach (var kv in kvs)
        {
            Strip(kv);
        }
    }

    private void Strip(KeyValue? kv)
    {
        if (kv is not null)
        {
            kv.Key = Cut(kv.Key);
        }
    }

    /// <summary>Removes the keys outside the namespace, which a lease may also have.</summary>
    private void StripKeys(RepeatedField<ByteString> keys)
    {
        var own = keys.Where(key => key.Span.StartsWith(prefix.Span)).Select(Cut).ToArray();
        keys.Clear();
        keys.Add(own);
    }

    private ByteString Cut(ByteString key) => ByteString.CopyFrom(key.Span[prefix.Length..]);
}
