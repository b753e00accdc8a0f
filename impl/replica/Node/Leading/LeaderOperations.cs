using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Seams;
using Vigil.Server;

namespace Vigil.Replica;

/// <summary>
/// Operations that only the leader can perform: they run here if this member leads, and are forwarded to the leader
/// otherwise. Thread-safe.
/// </summary>
internal sealed class LeaderOperations(
    ClusterNode node,
    NodeParts parts,
    NodeOptions options,
    ReplicatedState machine,
    Reads reads,
    Proposals proposals,
    MemberChanges changes,
    Waiters waiters,
    Mailbox<INodeMail> mailbox)
{
    /// <summary>The start of the error message for a call that the leader could not authenticate.</summary>
    public const string RejectedByLeader = "vigil: the leader rejected the forwarded call";

    /// <inheritdoc cref="ICluster.RenewAsync"/>
    public async ValueTask<long[]> RenewAsync(long[] ids, CancellationToken cancellationToken)
    {
        await WaitForElectionAsync(cancellationToken);
        if (OtherLeader() is not { } leader)
        {
            return await RenewHereAsync(ids, cancellationToken);
        }

        var call = new LeaseCall(OfLease(ids[0])) { MoreIds = { ids[1..] } };
        var answer = await CallAsync(leader, (peer, to) => peer.RenewLeaseAsync(call, to), cancellationToken);
        return [answer.Seconds, .. answer.MoreSeconds];
    }

    /// <inheritdoc cref="ICluster.FindLeaseAsync"/>
    public async ValueTask<(long Granted, long Remaining)?> FindLeaseAsync(long id, CancellationToken cancellationToken)
    {
        await WaitForElectionAsync(cancellationToken);
        if (OtherLeader() is not { } leader)
        {
            return await FindLeaseHereAsync(id, cancellationToken);
        }

        var answer = await CallAsync(leader, (peer, to) => peer.FindLeaseAsync(OfLease(id), to), cancellationToken);
        return answer.GrantedSeconds > 0 ? (answer.GrantedSeconds, answer.Seconds) : null;
    }

    /// <inheritdoc cref="ICluster.PromoteMemberAsync"/>
    public async ValueTask PromoteAsync(ulong id, CancellationToken cancellationToken)
    {
        await WaitForElectionAsync(cancellationToken);
        if (OtherLeader() is { } leader)
        {
            var call = new PromoteCall { Cluster = node.ClusterId, Id = id };
            await CallAsync(leader, (peer, to) => peer.PromoteAsync(call, to), cancellationToken);
            // The caller's next request may list the members on this member, so the change has to be applied
            // here.
            await reads.ConfirmAsync(cancellationToken);
        }
        else
        {
            await PromoteHereAsync(id, cancellationToken);
        }
    }

    /// <summary>Checks that a majority of the voters responds after one is added or removed.</summary>
    /// <param name="removed">The voter to remove; 0 if a new one is to be added.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="RpcException">No majority would respond, or there is no leader that can tell.</exception>
    public async ValueTask CheckAsync(ulong removed, CancellationToken cancellationToken)
    {
        if (node.Leaderless.IsCancellationRequested)
        {
            throw EtcdErrors.Unhealthy.ToException();
        }

        // Waits until an election is over.
        await reads.ConfirmAsync(cancellationToken);
        var check = new ReconfigCheck { Removed = removed };
        if (OtherLeader() is not { } leader)
        {
            await CheckHereAsync(ReconfigQuestion.Of(check), cancellationToken);
            return;
        }

        var call = new PromoteCall { Cluster = node.ClusterId, Check = check };
        await CallAsync(leader, (peer, to) => peer.PromoteAsync(call, to), cancellationToken);
    }

    /// <inheritdoc cref="ICluster.MoveLeaderAsync"/>
    public async ValueTask MoveAsync(ulong id, CancellationToken cancellationToken)
    {
        if (node.Status.Leader != node.Id)
        {
            throw EtcdErrors.NotLeader.ToException();
        }

        if (id == node.Id)
        {
            return;
        }

        if (machine.Membership.Find(id) is not { IsLearner: false })
        {
            throw EtcdErrors.BadLeaderTransferee.ToException();
        }

        await PostAsync(new LeaderTransfer(id), 2 * options.ElectionTimeout, cancellationToken);
    }

    /// <summary>Transfers leadership from a member that is to be removed, if only one other voter remains.</summary>
    /// <remarks>
    /// The last voter must commit the removal itself. Otherwise, it could miss the commit or forget it in a crash, and
    /// would then wait forever for the vote of the removed member.
    /// </remarks>
    public async ValueTask MoveToLastVoterAsync(ulong removed, CancellationToken cancellationToken)
    {
        var others = machine.Membership.List().Where(member => !member.IsLearner && member.ID != removed).ToList();
        if (node.Status.Leader == removed && others is [var last])
        {
            await PostAsync(new LeaderTransfer(last.ID), 2 * options.ElectionTimeout, cancellationToken);
        }
    }

    /// <inheritdoc cref="ClusterNode.HandOverAsync"/>
    public async ValueTask<bool> HandOverAsync(CancellationToken cancellationToken)
    {
        if (node.Status.Leader != node.Id)
        {
            return false;
        }

        var successor = await PostAsync(new SuccessorQuestion(), options.RequestTimeout, cancellationToken);
        if (successor != 0)
        {
            await MoveAsync(successor, cancellationToken);
        }
        else
        {
            // A successor would write one after its election.
            await PostAsync(new CheckpointRequest(), options.RequestTimeout, cancellationToken);
        }

        return successor != 0;
    }

    /// <summary>Renews leases if this member leads.</summary>
    /// <exception cref="RpcException">This member does not lead.</exception>
    public async ValueTask<long[]> RenewHereAsync(long[] ids, CancellationToken cancellationToken)
    {
        var begin = parts.Time.GetTimestamp();
        await LeadAsync(cancellationToken);
        var seconds = Array.ConvertAll(ids, machine.Lessor.KeepAlive);
        return seconds.Any(machine.LeaseCheckpoints.IsLong)
            ? await RenewLongAsync(ids, begin, cancellationToken)
            : seconds;
    }

    /// <summary>The TTL and remaining time of a lease if this member leads; null if there is no such lease.</summary>
    /// <exception cref="RpcException">This member does not lead.</exception>
    public async ValueTask<(long Granted, long Remaining)?> FindLeaseHereAsync(
        long id, CancellationToken cancellationToken)
    {
        await LeadAsync(cancellationToken);
        return machine.Lessor.FindRemaining(id) is { } lease ? (lease.Seconds, lease.RemainingSeconds) : null;
    }

    /// <summary>Promotes a learner to a voter if this member leads and the learner has caught up.</summary>
    /// <exception cref="RpcException">This member does not lead, or the learner has not caught up.</exception>
    public async ValueTask PromoteHereAsync(ulong id, CancellationToken cancellationToken)
    {
        await LeadAsync(cancellationToken);
        if (!changes.Find(id).IsLearner)
        {
            throw EtcdErrors.MemberNotLearner.ToException();
        }

        await CheckHereAsync(new ReconfigQuestion { Promoted = id }, cancellationToken);
        await changes.PromoteAsync(id, cancellationToken);
    }

    /// <summary>Checks a change of the voters if this member leads.</summary>
    /// <exception cref="RpcException">This member does not lead, or the change is refused.</exception>
    public async ValueTask CheckHereAsync(ReconfigQuestion question, CancellationToken cancellationToken)
    {
        if (await PostAsync(question, options.RequestTimeout, cancellationToken) is { } refusal)
        {
            throw refusal.ToException();
        }
    }

    private async ValueTask<long[]> RenewLongAsync(long[] ids, long begin, CancellationToken cancellationToken)
    {
        var (seconds, entries) = await PostAsync(new LeaseRenewal(ids), TimeLeft(), cancellationToken);
        await Task.WhenAll(entries.Select(WriteAsync));
        return seconds;

        async Task WriteAsync(Proposal proposal) =>
            (await proposals.ProposeAsync(proposal, change: null, TimeLeft(), cancellationToken)).ValueOrThrow();

        TimeSpan TimeLeft() => options.RequestTimeout - parts.Time.GetElapsedTime(begin);
    }

    /// <remarks>
    /// Confirms leadership with a quorum: a deposed leader that does not know it yet would promise time that the new
    /// leader does not grant.
    /// </remarks>
    private async ValueTask LeadAsync(CancellationToken cancellationToken)
    {
        await reads.ConfirmAsync(cancellationToken);
        var leader = node.Status.Leader;
        if (leader != node.Id)
        {
            // This member led when it was called. These errors tell the caller that it may retry; "not leader" would
            // not.
            throw (leader == 0 ? EtcdErrors.NoLeader : EtcdErrors.LeaderChanged).ToException();
        }
    }

    /// <summary>Waits for the end of an election, so that a client doesn't use up its attempts meanwhile.</summary>
    /// <exception cref="RpcException">There has been no leader for three election timeouts.</exception>
    private async ValueTask WaitForElectionAsync(CancellationToken cancellationToken)
    {
        var leaderless = node.Leaderless;
        if (node.Status.Leader != 0 || leaderless.IsCancellationRequested)
        {
            return;
        }

        using var either = CancellationTokenSource.CreateLinkedTokenSource(leaderless, cancellationToken);
        try
        {
            await reads.ConfirmAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw EtcdErrors.NoLeader.ToException();
        }
    }

    /// <summary>A client for the leader; null if this member leads.</summary>
    /// <exception cref="RpcException">There is no leader, or its address is unknown.</exception>
    private RemoteLeader? OtherLeader()
    {
        var lost = node.LeaderLost;
        var leader = node.Status.Leader;
        if (leader == node.Id)
        {
            return null;
        }

        return leader != 0 && machine.Membership.Find(leader) is { } member
            ? new RemoteLeader(new Peer.PeerClient(parts.Connector.Connect(member)), lost)
            : throw EtcdErrors.NoLeader.ToException();
    }

    private LeaseCall OfLease(long id) => new() { Cluster = node.ClusterId, Id = id };

    /// <summary>Calls the leader, until the request time-out or until the leader changes.</summary>
    private async Task<T> CallAsync<T>(
        RemoteLeader leader,
        Func<Peer.PeerClient, CallOptions, AsyncUnaryCall<T>> start,
        CancellationToken cancellationToken)
    {
        using var late = LongTimers.CancelAfter(options.RequestTimeout, parts.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, leader.Lost, cancellationToken);
        try
        {
            using var call = start(leader.Client, new CallOptions(cancellationToken: either.Token));
            return await call.ResponseAsync;
        }
        catch (Exception e) when (either.IsCancellationRequested && e is RpcException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw (late.IsCancellationRequested ? EtcdErrors.Timeout : EtcdErrors.LeaderChanged).ToException();
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unauthenticated)
        {
            // The error is about this member's proof, and a client would take it for its own credentials.
            throw new RpcException(new Status(
                StatusCode.Unavailable, $"{RejectedByLeader}: {e.Status.Detail}"));
        }
        catch (Exception e) when (BrokenConnection.Ended(e) && !(e is RpcException no && EtcdErrors.Unhealthy.Is(no)))
        {
            // The connection broke or the leader has stepped down. The caller may retry.
            throw EtcdErrors.LeaderChanged.ToException();
        }
    }

    private ValueTask<T> PostAsync<T>(Waiter<T> question, TimeSpan timeout, CancellationToken cancellationToken) =>
        waiters.WaitAsync(
            question,
            timeout,
            waiter => mailbox.Add((INodeMail)waiter, options.MaxProposals).ThrowIfRejected(),
            cancellationToken);

    private sealed record RemoteLeader(Peer.PeerClient Client, CancellationToken Lost);
}
