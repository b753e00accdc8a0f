using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Api;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Passes one call of a client through a <see cref="WeakEtcd"/>.</summary>
/// <remarks>etcd gives the status <c>Unknown</c> to each error that <c>api/v3rpc/util.go</c> doesn't list.</remarks>
internal sealed class WeakCall(WeakEtcd etcd, SimProcess member, string client) : Interceptor
{
    private const Weakness WriteErrors = Weakness.DroppedProposals | Weakness.Overload | Weakness.UnknownOutcome;

    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        var error = IsProposal(request) ? etcd.ChooseError(member.Name, client, WriteErrors) : Weakness.None;
        if (error is Weakness.DroppedProposals or Weakness.Overload)
        {
            throw Unknown(error == Weakness.Overload ? "etcdserver: too many requests" : "raft proposal dropped");
        }

        object response = request switch
        {
            RangeRequest range => await new WeakReads(etcd).RangeAsync(range, ServeAsync<RangeResponse>),
            TxnRequest txn => await new WeakReads(etcd).TxnAsync(txn, ServeAsync<TxnResponse>),
            _ => await continuation(request, context),
        };
        if (response is StatusResponse status && etcd.Has(Weakness.KeysOnlyWithoutLease))
        {
            status.Version = "3.7.1";
        }

        return error == Weakness.UnknownOutcome ? throw Unknown("raft: stopped") : (TResponse)response;

        async Task<T> ServeAsync<T>(object changed) => (T)(object)await continuation((TRequest)changed, context);
    }

    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation) => request switch
        {
            RangeRequest when etcd.Has(Weakness.NoRangeStream) => throw new RpcException(
                new Status(StatusCode.Unimplemented, "unknown method RangeStream for service etcdserverpb.KV")),
            RangeRequest range when responseStream is IServerStreamWriter<RangeStreamResponse> parts => continuation(
                request, (IServerStreamWriter<TResponse>)new WeakReads(etcd).StreamOf(range, parts), context),
            _ => continuation(request, responseStream, context),
        };

    public override async Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation)
    {
        if (requestStream is IAsyncStreamReader<WatchRequest> requests
            && responseStream is IServerStreamWriter<WatchResponse> responses)
        {
            using var watches = new WeakWatchStream(etcd, member.Clock, requests, responses);
            await continuation(
                (IAsyncStreamReader<TRequest>)(object)watches, (IServerStreamWriter<TResponse>)(object)watches, context);
            return;
        }

        var renewals = new Renewals<TRequest>(
            requestStream, () => etcd.ChooseError(member.Name, client, Weakness.NotPrimary) != Weakness.None);
        await continuation(renewals, responseStream, context);
        if (renewals.HasFailed)
        {
            throw Unknown("not a primary lessor");
        }
    }

    /// <summary>Whether etcd sends a request through Raft. It does so for every nested transaction.</summary>
    private static bool IsProposal(object request) => request is TxnRequest txn
        ? txn.Success.Concat(txn.Failure).Any(static op => op.RequestRange is null)
        : request is PutRequest or DeleteRangeRequest or CompactionRequest or LeaseGrantRequest or LeaseRevokeRequest
            or LockRequest or UnlockRequest or CampaignRequest or ProclaimRequest or ResignRequest;

    private static RpcException Unknown(string text) => new(new Status(StatusCode.Unknown, text));

    /// <summary>Ends before the first renewal that fails, so that the server answers only the earlier ones.</summary>
    private sealed class Renewals<T>(IAsyncStreamReader<T> requests, Func<bool> fails) : IAsyncStreamReader<T>
    {
        public bool HasFailed { get; private set; }

        public T Current => requests.Current;

        public async Task<bool> MoveNext(CancellationToken cancellationToken) =>
            !HasFailed && await requests.MoveNext(cancellationToken) && !(HasFailed = fails());
    }
}
