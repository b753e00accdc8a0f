using Google.Protobuf;
using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Etcd;

/// <summary>Describes etcd's requests and responses in a few words.</summary>
internal static class EtcdText
{
    private const int MaxItems = 4;
    private const int MaxValueLength = 100;

    /// <summary>Describes a value. A shortened value has a hash, so that different values look different.</summary>
    public static string Of(Blob value)
    {
        var text = value.ToString();
        return text.Length <= MaxValueLength
            ? text
            : $"{text[..(MaxValueLength / 2)]}… ({value.Span.Length} bytes, hash {value.GetHashCode():x8})";
    }

    /// <summary>Joins the first items of a list, and counts the other items.</summary>
    public static string List(IEnumerable<string> items) => items.ToList() switch
    {
        [] => "nothing",
        { Count: > MaxItems } all => $"{string.Join(", ", all[..MaxItems])} and {all.Count - MaxItems} more",
        var all => string.Join(", ", all),
    };

    /// <summary>Describes the change that created a version of a key.</summary>
    public static string Of(KeyValue kv) => kv.IsTombstone ? $"delete {kv.Key}" : $"put {kv.Key}={Of(kv.Value)}";

    /// <summary>Describes the operations of a transaction.</summary>
    public static string Of(IEnumerable<KvRequest> operations) => List(operations.Select(OfOperation));

    /// <summary>Describes a request.</summary>
    public static string OfRequest(string method, IMessage? request) => request switch
    {
        // Vigil.Client sends this request by itself, to detect a partitioned member or a store that was reset.
        Api.RangeRequest { CountOnly: true, RangeEnd.IsEmpty: true } probe =>
            $"probe the revision, by counting the single key {ModelMapping.FromApi(probe.Key)}",
        Api.RangeRequest range => OfOperation(ModelMapping.FromApi(range)),
        Api.PutRequest put => OfOperation(ModelMapping.FromApi(put)),
        Api.DeleteRangeRequest delete => OfOperation(ModelMapping.FromApi(delete)),
        Api.TxnRequest txn => OfOperation(ModelMapping.FromApi(txn)),
        Api.CompactionRequest compact => $"compact the history before revision {compact.Revision}",
        Api.LeaseGrantRequest grant => $"grant a lease of {grant.TTL} s",
        Api.LeaseKeepAliveRequest renewal => $"renew lease {renewal.ID:x}",
        Api.LeaseRevokeRequest revoke => $"revoke lease {revoke.ID:x}",
        Api.WatchRequest { CreateRequest: { } watch } =>
            $"watch {OfRange(EtcdMessages.RangeOf(watch.Key, watch.RangeEnd))} from "
            + (watch.StartRevision == 0 ? "now" : $"revision {watch.StartRevision}"),
        null when method == EtcdMessages.WatchMethod => "watch",
        _ => method[(method.LastIndexOf('/') + 1)..]
            + (request is null ? "" : $" {MessageFormat.Briefly(request)}"),
    };

    /// <summary>Describes a response.</summary>
    public static string OfResponse(IMessage response) => response switch
    {
        Api.RangeResponse range => $"{OfPairs(range)} at revision {range.Header.Revision}",
        Api.PutResponse put => $"revision {put.Header.Revision}",
        Api.DeleteRangeResponse delete => $"{delete.Deleted} deleted at revision {delete.Header.Revision}",
        Api.TxnResponse txn => $"{(txn.Succeeded ? "succeeded" : "failed")} at revision {txn.Header.Revision}",
        Api.CompactionResponse or Api.LeaseRevokeResponse => "done",
        Api.LeaseGrantResponse grant => $"lease {grant.ID:x}",
        Api.LeaseKeepAliveResponse renewal => renewal.TTL > 0 ? $"{renewal.TTL} s" : "the lease has expired",
        Api.WatchResponse { CompactRevision: > 0 } watch =>
            $"watch canceled: the history before revision {watch.CompactRevision} is compacted",
        Api.WatchResponse { Canceled: true } watch => $"watch canceled {watch.CancelReason}".TrimEnd(),
        Api.WatchResponse { Created: true } watch => $"created at revision {watch.Header.Revision}",
        Api.WatchResponse { Events: [] } watch => $"progress notification at revision {watch.Header.Revision}",
        Api.WatchResponse watch => "event " + List(
            watch.Events.Select(ModelMapping.FromApi).Select(static one => $"{Of(one.Kv)} (revision {one.Revision})")),
        _ => MessageFormat.Briefly(response),
    };

    private static string OfPairs(Api.RangeResponse range) => range is { Kvs: [], Count: > 0 }
        ? $"a count of {range.Count}"
        : List(range.Kvs.Select(ModelMapping.FromApi).Select(static kv => $"{kv?.Key}={Of(kv?.Value ?? default)}"));

    private static string OfRange(KeyRange range) =>
        range == KeyRange.All ? "*" : range == KeyRange.Prefix(range.Key) ? $"{range.Key}*" : $"{range}";

    private static string OfOperation(KvRequest request) => request switch
    {
        PutRequest put => $"put {put.Key}={Of(put.Value)}" + (put.Lease == 0 ? "" : $" with lease {put.Lease:x}"),
        DeleteRangeRequest delete => $"delete {OfRange(delete.Range)}",
        RangeRequest read => (read.CountOnly ? "count " : read.Range.IsSingleKey ? "get " : "list ")
            + OfRange(read.Range)
            + (read.Revision > 0 ? $" at revision {read.Revision}" : "")
            + (read.Limit > 0 ? $" (limit {read.Limit})" : "")
            + (read.Serializable ? " (serializable)" : ""),
        TxnRequest txn => "txn "
            + (txn.Compares is [] ? "" : $"if {List(txn.Compares.Select(OfComparison))} then ")
            + Of(txn.Success)
            + (txn.Failure is [] ? "" : $" else {Of(txn.Failure)}"),
        _ => "an empty operation",
    };

    private static string OfComparison(Compare compare)
    {
        var sign = compare.Result switch
        {
            CompareResult.Equal => "=",
            CompareResult.Greater => ">",
            CompareResult.Less => "<",
            _ => "!=",
        };
        var operand = compare.Target == CompareTarget.Value ? Of(compare.Value) : $"{compare.Number}";
        return $"{$"{compare.Target}".ToLowerInvariant()}({OfRange(compare.Range)}) {sign} {operand}";
    }
}
