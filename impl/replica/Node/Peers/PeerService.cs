using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Raft;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>The gRPC service that other members call. Thread-safe.</summary>
/// <param name="node">The called member.</param>
/// <param name="isOpen">
/// Whether calls are accepted; otherwise callers have to use <see cref="AuthenticatedPeerService"/>, and are
/// told so.
/// </param>
[BindServiceMethod(typeof(WireBinding), nameof(WireBinding.Bind))]
internal sealed class PeerService(ClusterNode node, bool isOpen) : Peer.PeerBase
{
    /// <summary>etcd's error text for a removed member.</summary>
    internal const string Removed = "etcdserver: the member has been permanently removed from the cluster";

    private readonly SnapshotIntake _snapshots =
        new(node.Parts.Storage.Values, node.Store.Scale, () => node.Status.Applied);

    /// <inheritdoc/>
    public override async Task<RaftAck> Send(IAsyncStreamReader<RaftBatch> requestStream, ServerCallContext context)
    {
        RequireOpen();
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, node.Stopped);
        using var stream = new PeerStream(ending.Token);
        var sender = 0UL;
        try
        {
            while (await requestStream.MoveNext(stream.Ending))
            {
                var batch = requestStream.Current;
                Check(batch.Cluster);
                await AdmitAsync(batch.Sender, stream.Ending);
                node.Parts.Observer?.Received(batch.Sender.ID, batch);
                if (batch.ContactTerm != 0)
                {
                    // The sender cancels an idle stream of contacts, which must not count as a failure.
                    node.ReceiveContact(
                        new PeerContact(batch.Sender.ID, batch.ContactTerm) { RejectedWrites = batch.RejectedWrites });
                    continue;
                }

                sender = batch.Sender.ID;
                foreach (var message in batch.Messages)
                {
                    var read = Read(message, batch.Sender.ID, MessageKind.InstallSnapshot);
                    node.Receive(new PeerMessage(read, stream)
                    {
                        HasRun = batch.ReceiverHasRun,
                        UnverifiedIndex = batch.UnverifiedIndex,
                    });
                }
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The other side ended the stream, this member stops, or a message was refused.
            stream.ThrowIfRefused();
            if (sender != 0 && !node.Stopped.IsCancellationRequested)
            {
                node.Parts.Observer?.BrokenOff(sender);
            }
        }
        catch (InvalidDataException e)
        {
            throw Refuse(e);
        }

        stream.ThrowIfRefused();
        return new RaftAck();
    }

    /// <inheritdoc/>
    public override async Task<RaftAck> Install(
        IAsyncStreamReader<SnapshotChunk> requestStream, ServerCallContext context)
    {
        RequireOpen();
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, node.Stopped);
        if (!await requestStream.ReadAsync(ending.Token))
        {
            throw Refuse(new InvalidDataException("The snapshot stream is empty."));
        }

        var head = requestStream.Current;
        Check(head.Cluster);
        var pin = node.Store.Pins.Take();
        var isPassedOn = false;
        try
        {
            var from = head.Message?.From ?? throw new InvalidDataException("The snapshot has no Raft message.");
            await AdmitAsync(new Api.Member { ID = from }, ending.Token);
            var message = Read(head.Message, from, isNot: 0);
            if (message.Kind != MessageKind.InstallSnapshot)
            {
                throw new InvalidDataException($"A message of kind {message.Kind} can't have a snapshot.");
            }

            var state = await _snapshots.TakeAsync(requestStream, head, ending.Token);
            node.Parts.Observer?.SnapshotReceived(from, head.Size);
            if (state is null)
            {
                // After a success, the leader sends the next entries. After an error, it would repeat the snapshot.
                return new RaftAck();
            }

            var conf = new ConfState([.. head.Voters], [.. head.Learners]);
            var snapshot = new Snapshot(head.Index, head.Term, conf, default) { State = state };
            MemberSnapshot.Of(snapshot).Head.IsCopy = true;
            var revision = PeerRules.Prepare(message, snapshot, node.Store, node.Options);
            isPassedOn = node.Receive(new(message with { Snapshot = snapshot }, Stream: null, revision) { Pin = pin });
        }
        catch (InvalidDataException e)
        {
            throw Refuse(e);
        }
        catch (StorageException)
        {
            throw EtcdErrors.Stopped.ToException();
        }
        finally
        {
            (isPassedOn ? null : pin)?.Dispose();
        }

        return new RaftAck();
    }

    /// <inheritdoc/>
    public override async Task<LeaseAnswer> RenewLease(LeaseCall request, ServerCallContext context)
    {
        RequireOpen();
        Check(request.Cluster);
        var seconds = await node.Leader.RenewHereAsync([request.Id, .. request.MoreIds], context.CancellationToken);
        return new LeaseAnswer { Seconds = seconds[0], MoreSeconds = { seconds[1..] } };
    }

    /// <inheritdoc/>
    public override async Task<LeaseAnswer> FindLease(LeaseCall request, ServerCallContext context)
    {
        RequireOpen();
        Check(request.Cluster);
        return await node.Leader.FindLeaseHereAsync(request.Id, context.CancellationToken) is var (granted, remaining)
            ? new LeaseAnswer { GrantedSeconds = granted, Seconds = remaining }
            : new LeaseAnswer();
    }

    /// <inheritdoc/>
    public override async Task<PromoteAnswer> Promote(PromoteCall request, ServerCallContext context)
    {
        RequireOpen();
        Check(request.Cluster);
        await (request.Check is { } check
            ? node.Leader.CheckHereAsync(ReconfigQuestion.Of(check), context.CancellationToken)
            : node.Leader.PromoteHereAsync(request.Id, context.CancellationToken));
        return new PromoteAnswer();
    }

    /// <inheritdoc/>
    public override Task<MembersAnswer> Members(MembersCall request, ServerCallContext context)
    {
        RequireOpen();
        var answer = new MembersAnswer { Cluster = node.ClusterId };
        answer.Members.Add(node.Members);
        answer.Removed.Add(node.Membership.Removed);
        (answer.LastTerm, answer.LastIndex) = request.WithLog ? node.Status.LogEnd : default;
        return Task.FromResult(answer);
    }

    /// <inheritdoc/>
    public override Task<HashAnswer> Hash(HashCall request, ServerCallContext context)
    {
        RequireOpen();
        Check(request.Cluster);
        try
        {
            var own = DataHashes.Of(node.Store, node.Verification, Math.Max(1, request.Revision));
            if (request.Caller is { } caller && DataHashes.AreComparable(caller, own) && caller.Hash != own.Hash)
            {
                node.Verification.NoteDifference(own.Revision);
            }

            return Task.FromResult(own);
        }
        catch (StorageException)
        {
            throw EtcdErrors.Stopped.ToException();
        }
    }

    /// <exception cref="RpcException">The members share a secret, and the caller has sent no proof.</exception>
    private void RequireOpen()
    {
        if (!isOpen)
        {
            node.Refusals.Add("the caller has no peer secret, but this member requires it", isForged: true);
            throw new RpcException(new Status(
                StatusCode.Unauthenticated,
                "vigil: this member requires a peer secret, but the caller has none: specify the same"
                + " --peer-secret-file on the caller"));
        }
    }

    /// <summary>Refuses calls from other clusters, which a wrong address can lead here.</summary>
    private void Check(ulong cluster)
    {
        if (cluster != node.ClusterId)
        {
            throw EtcdErrors.ClusterIDMismatch.ToException();
        }
    }

    /// <exception cref="RpcException">The sender is not a member, or was removed.</exception>
    /// <exception cref="InvalidDataException">The sender is missing or invalid.</exception>
    private async ValueTask AdmitAsync(Api.Member? sender, CancellationToken ending)
    {
        if (sender is null || sender.ID == 0)
        {
            throw new InvalidDataException("The batch has no sender.");
        }

        // A member that was added again reaches itself, until it has applied the removal of its former ID.
        if (sender.ID == node.Id)
        {
            const string Own = "a batch is from this member itself: another member is listed with its peer URL";
            node.Refusals.Add(Own, isForged: false);
            throw new RpcException(new Status(StatusCode.InvalidArgument, $"vigil: {Own}"));
        }

        if (node.Membership.IsRemoved(sender.ID))
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, Removed));
        }

        if (!await node.Senders.AdmitsAsync(sender.ID, ending))
        {
            var reason = $"member {node.Id:x} can't confirm that {sender.ID:x} is a member";
            node.Refusals.Add(reason, isForged: false);
            throw new RpcException(new Status(StatusCode.FailedPrecondition, $"vigil: {reason}"));
        }

        node.Meet(sender.ID);
    }

    /// <exception cref="RpcException">The message is addressed to another member.</exception>
    /// <exception cref="InvalidDataException">No correct member sends this message.</exception>
    private Message Read(RaftMessage message, ulong sender, MessageKind isNot)
    {
        if (message.To != node.Id)
        {
            throw new RpcException(new Status(
                StatusCode.FailedPrecondition,
                $"vigil: this is member {node.Id:x}, not {message.To:x}: check the peer URL"));
        }

        var read = message.ToRaft();
        if (message.From != sender)
        {
            throw new InvalidDataException($"Member {sender:x} can't send messages on behalf of {message.From:x}.");
        }

        if (read.Kind == isNot)
        {
            throw new InvalidDataException($"A message of kind {isNot} is not allowed in this call.");
        }

        PeerRules.Check(read, node.Id);
        return read;
    }

    private RpcException Refuse(InvalidDataException cause)
    {
        node.Refusals.Add(cause.Message, isForged: true);
        return new RpcException(new Status(StatusCode.InvalidArgument, $"vigil: {cause.Message}"));
    }
}
