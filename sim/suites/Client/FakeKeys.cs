using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Suites;

/// <summary>Serves reads and writes, and records which writes arrived.</summary>
internal sealed class FakeKeys(FakeHistory history, ResponseFaults trouble) : KV.KVBase
{
    private readonly SortedDictionary<string, int> _puts = new(StringComparer.Ordinal);

    /// <summary>How often the pairs of a range were read, not counting single keys, counts and lists of keys.</summary>
    public int PairsRead { get; private set; }

    /// <summary>How often a write with this value arrived.</summary>
    public int CountOf(string value) => _puts.GetValueOrDefault(value);

    /// <inheritdoc/>
    public override async Task<RangeResponse> Range(RangeRequest request, ServerCallContext context)
    {
        await trouble.InjectAsync(context);
        var revision = request.Revision > 0 ? request.Revision : history.Revision;
        var pairs = history.Read(request.Key, request.RangeEnd, revision);
        if (request.SortTarget == RangeRequest.Types.SortTarget.Mod)
        {
            pairs = request.SortOrder == RangeRequest.Types.SortOrder.Descend
                ? pairs.OrderByDescending(static pair => pair.ModRevision)
                : pairs.OrderBy(static pair => pair.ModRevision);
        }

        PairsRead += request.RangeEnd.IsEmpty || request.CountOnly || request.KeysOnly ? 0 : 1;
        var response = new RangeResponse
        {
            Header = new ResponseHeader { Revision = history.Revision },
            Count = pairs.Count(),
        };
        response.Kvs.Add(request.CountOnly ? [] : request.Limit > 0 ? pairs.Take((int)request.Limit) : pairs);
        response.More = !request.CountOnly && response.Kvs.Count < response.Count;
        return response;
    }

    /// <summary>Serves the empty transaction with which the client reads the start of its watches.</summary>
    public override async Task<TxnResponse> Txn(TxnRequest request, ServerCallContext context)
    {
        await trouble.InjectAsync(context);
        return new TxnResponse { Header = new ResponseHeader { Revision = history.Revision }, Succeeded = true };
    }

    /// <inheritdoc/>
    public override async Task<PutResponse> Put(PutRequest request, ServerCallContext context)
    {
        var value = request.Value.ToStringUtf8();
        _puts[value] = CountOf(value) + 1;
        await trouble.InjectAsync(context);
        return new PutResponse { Header = new ResponseHeader { Revision = history.Revision } };
    }
}
