using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Storage;

namespace Vigil.Server;

/// <summary>
/// Checks every client call before it reaches its service: whether a learner may serve it, and whether there is a
/// leader if the client requires one. A call that meets a damaged or closed file is told that the member stops, which
/// reports the cause itself. One whose answer is too large is told so. Thread-safe.
/// </summary>
/// <remarks>
/// A learner may be far behind, so it only serves calls that accept stale data. A refused call has no effect. Source:
/// etcd <c>server/etcdserver/api/v3rpc/interceptor.go</c>.
/// </remarks>
internal sealed class CallAdmission(LocalMember member) : Interceptor
{
    /// <summary>Called with a unary request just before its service gets it. Only the simulator sets it.</summary>
    public Action<object, ServerCallContext>? OnAdmitted { get; set; }

    /// <inheritdoc/>
    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        Admit(context, isForLearners: request is StatusRequest or RangeRequest { Serializable: true });
        await HoldUntilReadyAsync(context);
        try
        {
            OnAdmitted?.Invoke(request, context);
            var response = await continuation(request, context);
            if (response is AuthUserListResponse or AuthUserGetResponse or AuthRoleListResponse or AuthRoleGetResponse)
            {
                await ReserveAsync((IMessage)response, context);
            }

            return response;
        }
        catch (Exception e) when (RefusalFor(e) is { } refusal)
        {
            throw refusal;
        }
    }

    /// <inheritdoc/>
    public override async Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation)
    {
        Admit(context, isForLearners: request is SnapshotRequest);
        await HoldUntilReadyAsync(context);
        await EndAsync(continuation(request, responseStream, context));
    }

    /// <inheritdoc/>
    public override async Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation)
    {
        Admit(context, isForLearners: false);
        await HoldUntilReadyAsync(context);
        await EndAsync(continuation(requestStream, responseStream, context), isResumed: true);
    }

    private static async Task EndAsync(Task call, bool isResumed = false)
    {
        try
        {
            await call;
        }
        catch (Exception e) when (RefusalFor(e) is { } refusal)
        {
            // With this code clients open the stream again, and their watches go on where they were.
            throw isResumed ? new RpcException(new Status(StatusCode.Unavailable, refusal.Status.Detail)) : refusal;
        }
    }

    private static RpcException? RefusalFor(Exception failure) => failure switch
    {
        StorageException => EtcdErrors.Stopped.ToException(),
        InsufficientMemoryException => new RpcException(WireBinding.OutOfMemoryFor(failure.Message)),
        _ => null,
    };

    /// <summary>
    /// Holds a call until a joining member has the cluster's keys and users. Holds a call that requires a leader until
    /// a starting member has one.
    /// </summary>
    /// <remarks>
    /// An immediate rejection would fail writes, which clients can't safely retry. etcd's client also ends a watch that
    /// is rejected for lack of a leader, but opens it again after a timeout.
    /// </remarks>
    private ValueTask HoldUntilReadyAsync(ServerCallContext context)
    {
        var status = member.Cluster.Status;
        var isHeld = status.IsJoining || (status.IsStarting && LocalMember.WantsLeader(context));
        return isHeld ? member.Cluster.ConfirmReadAsync(context.CancellationToken) : default;
    }

    /// <summary>Waits for the memory to encode a response that shares its content with the member's state.</summary>
    private async Task ReserveAsync(IMessage response, ServerCallContext context)
    {
        var memory = new ResponseMemory(member.Memory, context);
        while (!memory.TryCover(response.CalculateSize()))
        {
            await memory.WaitAsync(context.CancellationToken);
        }
    }

    private void Admit(ServerCallContext context, bool isForLearners)
    {
        var status = member.Cluster.Status;
        if (status.IsLearner && !isForLearners)
        {
            throw EtcdErrors.NotSupportedForLearner.ToException();
        }

        if (status is { Leader: 0, IsStarting: false } && LocalMember.WantsLeader(context))
        {
            throw EtcdErrors.NoLeader.ToException();
        }
    }
}
