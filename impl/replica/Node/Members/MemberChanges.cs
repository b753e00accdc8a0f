using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Server;

namespace Vigil.Replica;

/// <summary>Checks and proposes membership changes. Thread-safe.</summary>
/// <param name="node">This member.</param>
/// <param name="proposals">Proposes the changes.</param>
/// <param name="parts">The clock, and the random numbers for ids.</param>
/// <param name="options">The time-out, and whether changes are checked.</param>
internal sealed class MemberChanges(ClusterNode node, Proposals proposals, NodeParts parts, NodeOptions options)
{
    private readonly Membership _membership = node.Membership;

    private IReadOnlyList<Api.Member> Voters => [.. _membership.List().Where(member => !member.IsLearner)];

    /// <inheritdoc cref="ICluster.AddMemberAsync"/>
    public async ValueTask<Api.Member> AddAsync(
        IReadOnlyList<string> peerUrls, bool isLearner, CancellationToken cancellationToken)
    {
        peerUrls = [.. peerUrls.Select(url => url.Trim())];
        if (_membership.CheckPeerUrls(0, [.. peerUrls]) is { } refusal)
        {
            throw refusal.ToException();
        }

        if (isLearner && _membership.List().Count(member => member.IsLearner) >= options.LearnersMax)
        {
            throw EtcdErrors.TooManyLearners.ToException();
        }

        // A single member may always add a second one, or the cluster could never grow. Nothing is committed until the
        // second member has started.
        if (!isLearner && Voters is var voters and not [{ Name.Length: > 0 }])
        {
            CheckStarted([.. voters, new Api.Member()]);
        }

        var member = new Api.Member { ID = DrawId(), IsLearner = isLearner };
        member.PeerURLs.Add(peerUrls);
        await (isLearner
            ? ChangeAsync(ConfChangeKind.AddLearner, member, cancellationToken)
            : ChangeVotersAsync(ConfChangeKind.AddVoter, member, removed: 0, cancellationToken));
        return member;
    }

    /// <inheritdoc cref="ICluster.RemoveMemberAsync"/>
    public async ValueTask RemoveAsync(ulong id, CancellationToken cancellationToken)
    {
        var member = new Api.Member { ID = id };
        if (Find(id).IsLearner)
        {
            await ChangeAsync(ConfChangeKind.Remove, member, cancellationToken);
            return;
        }

        CheckStarted([.. Voters.Where(voter => voter.ID != id)]);
        await ChangeVotersAsync(ConfChangeKind.Remove, member, removed: id, cancellationToken);
    }

    /// <inheritdoc cref="ICluster.UpdateMemberAsync"/>
    public async ValueTask UpdateAsync(ulong id, IReadOnlyList<string> peerUrls, CancellationToken cancellationToken)
    {
        Find(id);
        if (_membership.CheckPeerUrls(id, [.. peerUrls]) is { } refusal)
        {
            throw refusal.ToException();
        }

        var member = new Api.Member { ID = id };
        member.PeerURLs.Add(peerUrls);
        await ChangeAsync(ConfChangeKind.Update, member, cancellationToken);
    }

    /// <summary>Promotes a learner that has caught up, according to the leader.</summary>
    public ValueTask PromoteAsync(ulong id, CancellationToken cancellationToken)
    {
        // Its name may not be known yet, but a learner that has caught up has started.
        CheckStarted([.. Voters, new Api.Member { ID = id, Name = "started" }]);
        return ChangeAsync(ConfChangeKind.AddVoter, new Api.Member { ID = id }, cancellationToken);
    }

    /// <summary>Finds a member by its id.</summary>
    /// <exception cref="Grpc.Core.RpcException">There is no such member.</exception>
    public Api.Member Find(ulong id) => _membership.Find(id) ?? throw EtcdErrors.MemberNotFound.ToException();

    private async ValueTask ChangeAsync(ConfChangeKind kind, Api.Member member, CancellationToken cancellationToken)
    {
        var change = new ConfChange(kind, member.ID, default);
        var result = await proposals.ProposeAsync(new Proposal { Member = member }, change, cancellationToken);
        if (result.Refusal is { } refusal)
        {
            throw refusal.ToException();
        }
    }

    /// <summary>
    /// Checks with the leader that a change is safe, and proposes it, both within the request time-out.
    /// </summary>
    private async ValueTask ChangeVotersAsync(
        ConfChangeKind kind, Api.Member member, ulong removed, CancellationToken cancellationToken)
    {
        using var late = LongTimers.CancelAfter(options.RequestTimeout, parts.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            if (options.StrictReconfigCheck)
            {
                await node.Leader.CheckAsync(removed, either.Token);
            }

            if (kind == ConfChangeKind.Remove)
            {
                await node.Leader.MoveToLastVoterAsync(removed, either.Token);
            }

            await ChangeAsync(kind, member, either.Token);
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw EtcdErrors.Timeout.ToException();
        }
    }

    /// <exception cref="Grpc.Core.RpcException">The started members would be no majority.</exception>
    private void CheckStarted(IReadOnlyList<Api.Member> after)
    {
        if (options.StrictReconfigCheck && after.Count(member => member.Name.Length > 0) < Majority.Of(after.Count))
        {
            throw EtcdErrors.MemberNotEnoughStarted.ToException();
        }
    }

    /// <summary>An id that no member has or had: removed ids are never reused.</summary>
    private ulong DrawId()
    {
        var high = (ulong)(uint)parts.Entropy.Next("node.member", int.MaxValue) << 32;
        var id = high | (uint)(parts.Entropy.Next("node.member", int.MaxValue) + 1);
        while (_membership.Contains(id) || _membership.IsRemoved(id))
        {
            id++;
        }

        return id;
    }
}
