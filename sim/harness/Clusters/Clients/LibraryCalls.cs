using Grpc.Core;
using Vigil.Client;
using Vigil.Model;
using Vigil.Seams;
using Vigil.Sim.Engine;
using Answer = (Vigil.Model.Response? Response, Grpc.Core.RpcException? Failure);
using KeyRange = Vigil.Model.KeyRange;

namespace Vigil.Sim.Harness;

/// <summary>
/// Sends requests through the client library, using either the full API or its shorthand methods for simple requests.
/// </summary>
internal sealed class LibraryCalls(VigilClient client)
{
    private int _calls;

    /// <summary>Sends a request. Every other simple one uses the shorthand method.</summary>
    /// <returns>The response, or the error of the call. Rethrowing the error would be expensive.</returns>
    public Task<Answer> SendAsync(Request request, CancellationToken stop)
    {
        _calls++;
        return (_calls % 2 == 0 ? SendShorthand(request, stop) : null) ?? SendInFullAsync(request, stop);
    }

    /// <summary>Reads a range in parts, and joins them.</summary>
    public async Task<Response> StreamAsync(RangeRequest range, CancellationToken stop)
    {
        var whole = new Api.RangeResponse();
        await foreach (var part in client.GetStreamAsync(ModelMapping.ToApi(range), stop))
        {
            whole.MergeFrom(part.RangeResponse);
        }

        return ModelMapping.FromApi(whole);
    }

    /// <summary>Sends a simple request by its shorthand method; null if there is none.</summary>
    private Task<Answer>? SendShorthand(Request request, CancellationToken stop) => request switch
    {
        PutRequest { PrevKv: false, Lease: 0, IgnoreValue: false, IgnoreLease: false } put =>
            AnswerAsync(PutAsync(put, stop), ModelMapping.FromApi),
        RangeRequest range when range == new RangeRequest(range.Range) =>
            AnswerAsync(client.GetAsync(Select(range.Range), stop), ModelMapping.FromApi),
        DeleteRangeRequest { PrevKv: false } delete =>
            AnswerAsync(client.DeleteAsync(Select(delete.Range), stop), ModelMapping.FromApi),
        _ => null,
    };

    private Task<Answer> SendInFullAsync(Request request, CancellationToken stop) => request switch
    {
        PutRequest put => AnswerAsync(client.PutAsync(ModelMapping.ToApi(put), stop), ModelMapping.FromApi),
        DeleteRangeRequest delete =>
            AnswerAsync(client.DeleteAsync(ModelMapping.ToApi(delete), stop), ModelMapping.FromApi),
        RangeRequest range => AnswerAsync(client.GetAsync(ModelMapping.ToApi(range), stop), ModelMapping.FromApi),
        TxnRequest txn => AnswerAsync(client.TxnAsync(ModelMapping.ToApi(txn), stop), ModelMapping.FromApi),
        CompactRequest compact => AnswerAsync(
            client.CompactAsync(ToApi(compact), stop),
            static response => new CompactResponse(ModelMapping.RevisionOf(response.Header))),
        LeaseGrantRequest grant => AnswerAsync(
            client.GrantLeaseAsync(new Api.LeaseGrantRequest { ID = grant.Id, TTL = grant.Seconds }, stop),
            ModelMapping.FromApi),
        LeaseRevokeRequest revoke => AnswerAsync(
            client.RevokeLeaseAsync(revoke.Id, stop),
            static response => new LeaseRevokeResponse(ModelMapping.RevisionOf(response.Header))),
        LeaseKeepAliveRequest keep => AnswerAsync(client.KeepLeaseAliveOnceAsync(keep.Id, stop), ModelMapping.FromApi),
        _ => throw Invariant.Unreachable("Unknown request."),
    };

    private static async Task<Answer> AnswerAsync<T>(Task<T> call, Func<T, Response> translate)
    {
        await call.WithoutThrowing();
        return call.Exception?.InnerException is RpcException failure ? (null, failure) : (translate(await call), null);
    }

    private Task<Api.PutResponse> PutAsync(PutRequest put, CancellationToken stop) =>
        IsText(put.Key) && IsText(put.Value)
            ? client.PutAsync(put.Key.ToString(), put.Value.ToString(), stop)
            : client.PutAsync(put.Key.Span.ToArray(), put.Value.Span.ToArray(), stop);

    /// <summary>Converts a range to the selector that a user would write.</summary>
    private static KeySelector Select(KeyRange range) =>
        range == KeyRange.All ? KeySelector.All
        : range.IsSingleKey ? IsText(range.Key) ? range.Key.ToString() : KeySelector.Exactly(range.Key.Span)
        : range == KeyRange.Prefix(range.Key) ? KeySelector.Prefix(range.Key.Span)
        : !IsText(range.Key) ? new KeySelector(ModelMapping.ToApi(range.Key), ModelMapping.ToApi(range.RangeEnd))
        : range.IsUnbounded ? KeySelector.From(range.Key.ToString())
        : IsText(range.RangeEnd) ? KeySelector.Between(range.Key.ToString(), range.RangeEnd.ToString())
        : new KeySelector(ModelMapping.ToApi(range.Key), ModelMapping.ToApi(range.RangeEnd));

    /// <summary>Whether the bytes are non-empty printable text.</summary>
    private static bool IsText(Blob bytes) =>
        !bytes.IsEmpty && !bytes.Span.ContainsAnyExceptInRange((byte)' ', (byte)'~');

    /// <summary>Every other compaction waits until the memory has been freed.</summary>
    private static Api.CompactionRequest ToApi(CompactRequest compact) =>
        new() { Revision = compact.Revision, Physical = compact.Revision % 2 == 0 };
}
