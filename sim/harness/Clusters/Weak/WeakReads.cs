using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using static Vigil.Api.RangeRequest.Types;

namespace Vigil.Sim.Harness;

/// <summary>Changes the reads of one request and their results, so that the client gets what etcd returns.</summary>
/// <remarks>The behaviors are those of etcd's <c>etcdserver/txn</c> package.</remarks>
internal sealed class WeakReads(WeakEtcd etcd)
{
    private bool _hasNegativeRevision;

    /// <summary>Serves a read.</summary>
    public async Task<RangeResponse> RangeAsync(RangeRequest request, Func<object, Task<RangeResponse>> serve)
    {
        var response = await serve(Change(request));
        Change(request, response);
        return response;
    }

    /// <summary>Serves a transaction.</summary>
    public async Task<TxnResponse> TxnAsync(TxnRequest request, Func<object, Task<TxnResponse>> serve)
    {
        if (request is { Success: [], Failure: [] } && etcd.Has(Weakness.StaleComparisons))
        {
            return await CompareLocallyAsync(request, serve);
        }

        try
        {
            var response = await serve(Change(request));
            Change(request, response);
            return response;
        }
        catch (RpcException failure) when (_hasNegativeRevision && EtcdErrors.FutureRev.Is(failure))
        {
            throw EtcdErrors.Compacted.ToException();
        }
    }

    /// <summary>Changes the result of a read, or a part of it.</summary>
    public void RemoveLeases(RangeRequest request, RangeResponse response)
    {
        if (etcd.Has(Weakness.KeysOnlyWithoutLease) && request is { KeysOnly: true, SortTarget: not SortTarget.Value })
        {
            foreach (var kv in response.Kvs)
            {
                kv.Lease = 0;
            }
        }
    }

    /// <summary>A serializable read makes Vigil use the member's own state too.</summary>
    private static async Task<TxnResponse> CompareLocallyAsync(
        TxnRequest request, Func<object, Task<TxnResponse>> serve)
    {
        var key = request.Compare.FirstOrDefault()?.Key ?? ByteString.CopyFrom(0);
        var read = new RequestOp { RequestRange = new() { Key = key, CountOnly = true, Serializable = true } };
        try
        {
            var response = await serve(new TxnRequest(request) { Failure = { read } });
            response.Responses.Clear();
            return response;
        }
        catch (RpcException failure) when (request.Compare is [] && EtcdErrors.PermissionDenied.Is(failure))
        {
            return await serve(request);
        }
    }

    private bool LimitsFirst(RangeRequest request) => etcd.Has(Weakness.LimitBeforeSort) && request is
    {
        SortTarget: > SortTarget.Key and <= SortTarget.Value,
        SortOrder: SortOrder.None,
        Limit: > 0 and < int.MaxValue,
        MinModRevision: 0,
        MaxModRevision: 0,
        MinCreateRevision: 0,
        MaxCreateRevision: 0,
    };

    /// <summary>etcd reads one key more than the limit, to learn whether there are more.</summary>
    private RangeRequest Change(RangeRequest request) => LimitsFirst(request)
        ? new RangeRequest(request) { SortTarget = SortTarget.Key, Limit = request.Limit + 1, KeysOnly = false }
        : request;

    private TxnRequest Change(TxnRequest request) => new()
    {
        Compare = { request.Compare },
        Success = { request.Success.Select(Change) },
        Failure = { request.Failure.Select(Change) },
    };

    private RequestOp Change(RequestOp op)
    {
        if (op.RequestRange is { Revision: < 0 } && etcd.Has(Weakness.NegativeRevisions))
        {
            // A future revision also fails the transaction only if its branch is taken.
            _hasNegativeRevision = true;
            return new() { RequestRange = new(op.RequestRange) { Revision = long.MaxValue } };
        }

        return op.RequestRange is { } range ? new() { RequestRange = Change(range) }
            : op.RequestTxn is { } nested ? new() { RequestTxn = Change(nested) }
            : op;
    }

    private void Change(TxnRequest request, TxnResponse response)
    {
        foreach (var (op, result) in (response.Succeeded ? request.Success : request.Failure).Zip(response.Responses))
        {
            if (op.RequestRange is { } range)
            {
                Change(range, result.ResponseRange);
            }
            else if (op.RequestTxn is { } nested)
            {
                Change(nested, result.ResponseTxn);
            }
        }
    }

    private void Change(RangeRequest request, RangeResponse response)
    {
        etcd.VisitedKeys += response.Count;
        if (LimitsFirst(request))
        {
            var sorted = request.SortTarget switch
            {
                SortTarget.Version => response.Kvs.OrderBy(static kv => kv.Version),
                SortTarget.Create => response.Kvs.OrderBy(static kv => kv.CreateRevision),
                SortTarget.Mod => response.Kvs.OrderBy(static kv => kv.ModRevision),
                _ => response.Kvs.OrderBy(static kv => Convert.ToHexString(kv.Value.Span), StringComparer.Ordinal),
            };
            var first = sorted.Take((int)request.Limit).ToList();
            first.ForEach(kv => kv.Value = request.KeysOnly ? ByteString.Empty : kv.Value);
            response.More = response.Kvs.Count > first.Count;
            response.Kvs.Clear();
            response.Kvs.Add(first);
        }

        RemoveLeases(request, response);
    }
}
