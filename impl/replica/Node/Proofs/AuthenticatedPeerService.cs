using Google.Protobuf;
using Grpc.Core;
using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>The gRPC service that other members call if they share a secret. Thread-safe.</summary>
/// <remarks>Only the call's identification is read before a message's proof was verified.</remarks>
/// <param name="node">The called member.</param>
/// <param name="peers">Handles proven calls.</param>
/// <param name="secret">The cluster's secret; null if there is none, in which case callers are told so.</param>
/// <param name="numbers">Generates this member's numbers; null without a secret.</param>
[BindServiceMethod(typeof(WireBinding), nameof(WireBinding.Bind))]
internal sealed class AuthenticatedPeerService(
    ClusterNode node, PeerService peers, PeerSecret? secret, ProofNumbers? numbers)
    : ProvenPeer.ProvenPeerBase
{
    private readonly AuthenticatedCalls? _calls =
        secret is null || numbers is null ? null : new AuthenticatedCalls(secret, numbers);

    /// <summary>The error for a caller that does not know the secret.</summary>
    internal static RpcException Refusal => new(new Status(
        StatusCode.Unauthenticated,
        "vigil: the call is not authenticated with this member's peer secret: specify the same --peer-secret-file on"
        + " all members"));

    /// <inheritdoc/>
    public override Task<ChallengeAnswer> Challenge(ChallengeCall request, ServerCallContext context)
    {
        var calls = Demand();
        if (secret is null || !calls.IsProven(request))
        {
            throw Refuse("the caller's peer secret differs from this member's");
        }

        return Task.FromResult(ChallengeProof.Answer(secret, request, calls.Number, node.Parts.Identity));
    }

    /// <inheritdoc/>
    public override Task<Proven> Send(IAsyncStreamReader<Proven> requestStream, ServerCallContext context) =>
        ServeAsync(requestStream, nameof(Send), RaftBatch.Parser, peers.Send, context);

    /// <inheritdoc/>
    public override Task<Proven> Install(IAsyncStreamReader<Proven> requestStream, ServerCallContext context) =>
        ServeAsync(requestStream, nameof(Install), SnapshotChunk.Parser, peers.Install, context);

    /// <inheritdoc/>
    public override Task<Proven> RenewLease(Proven request, ServerCallContext context) =>
        ServeAsync(request, nameof(RenewLease), LeaseCall.Parser, peers.RenewLease, context);

    /// <inheritdoc/>
    public override Task<Proven> FindLease(Proven request, ServerCallContext context) =>
        ServeAsync(request, nameof(FindLease), LeaseCall.Parser, peers.FindLease, context);

    /// <inheritdoc/>
    public override Task<Proven> Promote(Proven request, ServerCallContext context) =>
        ServeAsync(request, nameof(Promote), PromoteCall.Parser, peers.Promote, context);

    /// <inheritdoc/>
    public override Task<Proven> Members(Proven request, ServerCallContext context) =>
        ServeAsync(request, nameof(Members), MembersCall.Parser, peers.Members, context);

    /// <inheritdoc/>
    public override Task<Proven> Hash(Proven request, ServerCallContext context) =>
        ServeAsync(request, nameof(Hash), HashCall.Parser, peers.Hash, context);

    private async Task<Proven> ServeAsync<TRequest, TAnswer>(
        Proven request,
        string method,
        MessageParser<TRequest> parser,
        Func<TRequest, ServerCallContext, Task<TAnswer>> serve,
        ServerCallContext context)
        where TRequest : IMessage<TRequest>
        where TAnswer : IMessage
    {
        var proof = Open(Demand(), request, method);
        try
        {
            return proof.Answer((await serve(parser.ParseFrom(request.Body), context)).ToByteString());
        }
        catch (RpcException refusal)
        {
            return proof.Answer(refusal.Status);
        }
    }

    private async Task<Proven> ServeAsync<TRequest, TAnswer>(
        IAsyncStreamReader<Proven> requests,
        string method,
        MessageParser<TRequest> parser,
        Func<IAsyncStreamReader<TRequest>, ServerCallContext, Task<TAnswer>> serve,
        ServerCallContext context)
        where TRequest : class, IMessage<TRequest>
        where TAnswer : IMessage
    {
        var calls = Demand();
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, node.Stopped);
        if (!await requests.ReadAsync(ending.Token))
        {
            throw Refusal;
        }

        var first = requests.Current;
        var proof = Open(calls, first, method);
        var reader = new ProvenReader<TRequest>(first, requests, parser, next => calls.IsProven(proof, next));
        try
        {
            return proof.Answer((await serve(reader, context)).ToByteString());
        }
        catch (RpcException) when (reader.IsForged)
        {
            throw Refuse("a message of an authenticated call was modified or reordered");
        }
        catch (RpcException refusal)
        {
            return proof.Answer(refusal.Status);
        }
    }

    private CallProof Open(AuthenticatedCalls calls, Proven first, string method)
    {
        var (standing, proof) = calls.Open(first, method);
        return standing switch
        {
            // This is normal after a restart of the member, so it is not reported.
            CallStanding.Stale => throw new RpcException(new Status(
                StatusCode.Unavailable, "vigil: the call was authenticated before this member restarted")),
            CallStanding.Replayed => throw Refuse("an authenticated call was replayed"),
            _ => proof ?? throw Refuse("the caller's peer secret differs from this member's"),
        };
    }

    private AuthenticatedCalls Demand() => _calls ?? throw new RpcException(new Status(
        StatusCode.FailedPrecondition,
        "vigil: this member has no peer secret, but the caller has one: specify the same --peer-secret-file on this"
        + " member"));

    private RpcException Refuse(string reason)
    {
        node.Refusals.Add(reason, isForged: true);
        return Refusal;
    }
}
