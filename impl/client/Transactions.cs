using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>Sends transactions so that they are linearizable on etcd too. Thread-safe.</summary>
/// <remarks>
/// etcd serves a transaction without operations from the member's own state, which can be stale. Such a transaction
/// gets an operation that changes nothing and needs no further permission. The caller doesn't see its result.
/// </remarks>
internal static class Transactions
{
    /// <summary>Sends a transaction once. It is retried like a read if it has no writes.</summary>
    public static Task<TxnResponse> TxnAsync(
        this Requests requests, TxnRequest request, CancellationToken cancellationToken) =>
        SendAsync(request, txn => requests.SendAsync(txn, isRead: OnlyReads(txn), Send, cancellationToken));

    /// <summary>Sends an idempotent transaction as <see cref="Requests.RepeatAsync"/> does.</summary>
    public static Task<TxnResponse> RepeatTxnAsync(
        this Requests requests,
        TxnRequest request,
        Func<RpcException, bool>? repeatsAfter,
        CancellationToken cancellationToken) =>
        SendAsync(request, txn => requests.RepeatAsync(txn, Send, cancellationToken, repeatsAfter));

    private static Task<TxnResponse> SendAsync(TxnRequest request, Func<TxnRequest, Task<TxnResponse>> send)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request is not { Success: [], Failure: [] })
        {
            return send(request);
        }

        // The user may read a compared key. Without one, a nested transaction makes etcd use its log.
        RequestOp added = request.Compare is [var first, ..]
            ? new() { RequestRange = new RangeRequest { Key = first.Key, CountOnly = true } }
            : new() { RequestTxn = new TxnRequest() };
        return CallerContext.SelectAsync(send(new TxnRequest(request) { Failure = { added } }), static response =>
        {
            response.Responses.Clear();
            return response;
        });
    }

    private static bool OnlyReads(TxnRequest txn) => txn.Success.Concat(txn.Failure)
        .All(static op => op.RequestRange is not null || (op.RequestTxn is { } nested && OnlyReads(nested)));

    private static AsyncUnaryCall<TxnResponse> Send(Endpoint endpoint, TxnRequest request, CallOptions options) =>
        endpoint.Kv.TxnAsync(request, options);
}
