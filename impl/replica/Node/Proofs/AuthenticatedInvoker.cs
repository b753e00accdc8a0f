using Grpc.Core;
using Vigil.Api.Peers;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>Calls another member with proofs, and accepts only answers with a valid proof. Thread-safe.</summary>
/// <remarks>
/// It requests the member's number before the first call, and again after a call that ended without a proof, since
/// the member may have restarted. Such an end is treated as a broken connection, whatever its status says: anybody
/// could have caused it.
/// </remarks>
/// <param name="invoker">The underlying connection.</param>
/// <param name="member">The member's id; 0 to accept any member.</param>
/// <param name="urls">The member's address, for error messages.</param>
/// <param name="secret">The cluster's secret.</param>
/// <param name="numbers">Generates the caller's numbers.</param>
internal sealed class AuthenticatedInvoker(
    CallInvoker invoker, ulong member, string urls, PeerSecret secret, ProofNumbers numbers)
    : CallInvoker
{
    private readonly ProvenPeer.ProvenPeerClient _client = new(invoker);
    private ProvenSession? _session;

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        var ending = new CancellationTokenSource();
        return new AsyncUnaryCall<TResponse>(
            AnswerAsync(method, options, request, ending.Token),
            Task.FromResult(Metadata.Empty),
            static () => Status.DefaultSuccess,
            static () => Metadata.Empty,
            ending.Cancel);
    }

    /// <inheritdoc/>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        var stream = new ProvenWriter<TRequest, TResponse>(this, method, options);
        return new AsyncClientStreamingCall<TRequest, TResponse>(
            stream,
            stream.Answer,
            Task.FromResult(Metadata.Empty),
            static () => Status.DefaultSuccess,
            static () => Metadata.Empty,
            stream.Dispose);
    }

    /// <summary>Never called: members do not block.</summary>
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        throw Invariant.Unreachable("A member made a blocking call.");

    /// <summary>Never called: members have no such call.</summary>
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        throw Invariant.Unreachable("A member made a call of an unexpected type.");

    /// <summary>Never called: members have no such call.</summary>
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        throw Invariant.Unreachable("A member made a call of an unexpected type.");

    /// <summary>Opens a stream to the member.</summary>
    /// <returns>The stream, the call's identification, and the proof for its messages.</returns>
    /// <exception cref="RpcException">
    /// The member can't be reached, or does not prove that it knows the secret.
    /// </exception>
    internal async Task<(AsyncClientStreamingCall<Proven, Proven> Stream, ProvenCall Call, CallProof Proof)> OpenAsync(
        string method, CallOptions options)
    {
        var session = await SessionAsync(options);
        var call = session.NextCall();
        var stream = method == nameof(Peer.PeerClient.Send) ? _client.Send(options) : _client.Install(options);
        return (stream, call, new CallProof(secret, method, call));
    }

    /// <summary>Verifies and decodes an answer.</summary>
    /// <exception cref="RpcException">The answer is not proven, or is an error.</exception>
    internal async Task<TResponse> ReadAsync<TResponse>(
        Marshaller<TResponse> marshaller, Task<Proven> answering, CallProof proof)
    {
        var session = _session;
        Proven answer;
        try
        {
            answer = await answering;
        }
        catch (RpcException e)
        {
            Interlocked.CompareExchange(ref _session, null, session);
            throw new RpcException(OfUnproven(e.Status));
        }

        if (!proof.IsAnswer(answer))
        {
            throw new RpcException(new Status(
                StatusCode.Unauthenticated, $"the response from the member at {urls} failed authentication"));
        }

        return answer.Code == 0
            ? ProvenBody.Read(marshaller, answer.Body)
            : throw new RpcException(new Status((StatusCode)answer.Code, answer.Detail));
    }

    private async Task<TResponse> AnswerAsync<TRequest, TResponse>(
        Method<TRequest, TResponse> method, CallOptions given, TRequest request, CancellationToken disposed)
        where TRequest : class
        where TResponse : class
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(given.CancellationToken, disposed);
        var options = given.WithCancellationToken(ending.Token);
        var session = await SessionAsync(options);
        var call = session.NextCall();
        var proof = new CallProof(secret, method.Name, call);
        var proven = proof.Request(ProvenBody.Write(request));
        proven.Call = call;
        using var answering = method.Name switch
        {
            nameof(Peer.PeerClient.RenewLease) => _client.RenewLeaseAsync(proven, options),
            nameof(Peer.PeerClient.FindLease) => _client.FindLeaseAsync(proven, options),
            nameof(Peer.PeerClient.Promote) => _client.PromoteAsync(proven, options),
            nameof(Peer.PeerClient.Members) => _client.MembersAsync(proven, options),
            nameof(Peer.PeerClient.Hash) => _client.HashAsync(proven, options),
            _ => throw Invariant.Unreachable($"Members do not call {method.FullName}."),
        };
        return await ReadAsync(method.ResponseMarshaller, answering.ResponseAsync, proof);
    }

    private async Task<ProvenSession> SessionAsync(CallOptions options)
    {
        if (Volatile.Read(ref _session) is { } known)
        {
            return known;
        }

        var number = numbers.Next();
        var request = ChallengeProof.Call(secret, number);
        ChallengeAnswer answer;
        try
        {
            using var call = _client.ChallengeAsync(request, options);
            answer = await call.ResponseAsync;
        }
        catch (RpcException e)
        {
            throw new RpcException(OfUnproven(e.Status));
        }

        if (!ChallengeProof.IsProven(secret, request, answer))
        {
            throw new RpcException(OfUnproven(AuthenticatedPeerService.Refusal.Status));
        }

        if (member != 0 && answer.Member != member)
        {
            throw new RpcException(new Status(
                StatusCode.FailedPrecondition,
                $"the member at {urls} is {answer.Member:x}, not {member:x}: check the peer URL"));
        }

        var session = new ProvenSession(answer.Number, number);
        Volatile.Write(ref _session, session);
        return session;
    }

    /// <summary>
    /// The status of a call that ended without a proof. Its text is our own, since the received one can't be trusted.
    /// </summary>
    private Status OfUnproven(Status status) => status.StatusCode switch
    {
        StatusCode.Cancelled or StatusCode.DeadlineExceeded or StatusCode.Unavailable => status,
        StatusCode.Unauthenticated => new Status(
            StatusCode.Unauthenticated,
            "it does not hold this member's peer secret: specify the same --peer-secret-file on all members"),
        StatusCode.FailedPrecondition or StatusCode.Unimplemented => new Status(
            StatusCode.Unauthenticated,
            "it has no peer secret, or runs an earlier version of Vigil: specify the same --peer-secret-file on all"
            + " members"),
        _ => new Status(StatusCode.Unavailable, $"the call to {urls} ended unauthenticated ({status.StatusCode})"),
    };
}
