using Google.Protobuf;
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

        if (request is StatusRequest)
        {
            etcd.StatusRequests++;
            if (etcd.DeniesStatusTo?.Invoke(client) == true)
            {
                throw EtcdErrors.PermissionDenied.ToException();
            }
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

        if (response is StatusResponse old
            && (etcd.Has(Weakness.EarlyProgress) ? "3.4.23" : etcd.OldVersion) is { } version)
        {
            (old.Version, old.StorageVersion) = (version, "");
        }

        etcd.RemoveHistory((IMessage)response);
        return error == Weakness.UnknownOutcome ? throw Unknown("raft: stopped") : (TResponse)response;

        async Task<T> ServeAsync<T>(object changed) => (T)(object)await continuation((TRequest)changed, context);
    }

    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation)
    {
        if (request is RangeRequest && etcd.Has(Weakness.NoRangeStream))
        {
            throw new RpcException(
                new Status(StatusCode.Unimplemented, "unknown method RangeStream for service etcdserverpb.KV"));
        }

        return continuation(request, new Responses<TResponse>(responseStream, Change), context);

        void Change(IMessage response)
        {
            if (request is RangeRequest range && response is RangeStreamResponse part)
            {
                response = part.RangeResponse;
                new WeakReads(etcd).RemoveLeases(range, part.RangeResponse);
            }

            etcd.RemoveHistory(response);
        }
    }

    public override async Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation)
    {
        if (requestStream is IAsyncStreamReader<WatchRequest> requests
            && responseStream is IServerStreamWriter<WatchResponse> responses)
        {
            using var watches = new WeakWatchStream(etcd, member.Clock, requests, responses, context.CancellationToken);
            object both = watches;
            await continuation((IAsyncStreamReader<TRequest>)both, (IServerStreamWriter<TResponse>)both, context);
            return;
        }

        var renewals = new Renewals<TRequest>(
            requestStream, () => etcd.ChooseError(member.Name, client, Weakness.NotPrimary) != Weakness.None);
        await continuation(renewals, new Responses<TResponse>(responseStream, etcd.RemoveHistory), context);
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

    /// <summary>Changes a copy of each response.</summary>
    private sealed class Responses<T>(IServerStreamWriter<T> responses, Action<IMessage> change)
        : IServerStreamWriter<T>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(T message, CancellationToken cancellationToken)
        {
            var original = message as IMessage ?? throw new ArgumentException("Not a message.", nameof(message));
            var copy = original.Descriptor.Parser.ParseFrom(original.ToByteArray());
            change(copy);
            return responses.WriteAsync((T)copy, cancellationToken);
        }
    }
}
