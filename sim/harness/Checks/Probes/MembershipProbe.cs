using Google.Protobuf.Collections;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Harness.Checks.Probes;

/// <summary>
/// Changes the members of a healthy cluster and reverts the changes. Each response must list the current members, and
/// changes that would cost the quorum must be refused.
/// </summary>
/// <remarks>Source: etcd <c>server/etcdserver/server.go</c>, and <c>api/membership/cluster.go</c>.</remarks>
internal sealed class MembershipProbe(CallInvoker server, ExpectedCalls calls)
{
    private const string NewUrl = "http://nobody:2380";
    private const ulong Unknown = 0xBAD;

    private readonly Cluster.ClusterClient _cluster = new(server);

    /// <summary>Runs the probe.</summary>
    public async Task RunAsync()
    {
        if (await ListAsync() is not { Count: > 0 } members)
        {
            return;
        }

        await RefuseAsync(members);
        await UpdateAsync(members[0]);
        await AddLearnerAsync(members.Count, members.Any(member => member.IsLearner));
        if (members.Count(member => !member.IsLearner) >= 3)
        {
            await AddVotersAsync(members);
        }
    }

    private async Task<RepeatedField<Member>?> ListAsync() => (await calls.AnswerAsync(
        to => _cluster.MemberListAsync(new MemberListRequest { Linearizable = true }, to)))?.Members;

    private async Task RefuseAsync(RepeatedField<Member> members)
    {
        var taken = members[^1].PeerURLs;
        await calls.RefuseAsync(to => _cluster.MemberAddAsync(Add(taken), to), EtcdErrors.PeerURLExist);
        await calls.RefuseAsync(to => _cluster.MemberAddAsync(Add([]), to), EtcdErrors.MemberBadURLs);
        await calls.RefuseAsync(to => _cluster.MemberAddAsync(Add(["nowhere"]), to), EtcdErrors.MemberBadURLs);
        await calls.RefuseAsync(to => _cluster.MemberRemoveAsync(Remove(Unknown), to), EtcdErrors.MemberNotFound);
        await calls.RefuseAsync(to => _cluster.MemberUpdateAsync(Update(Unknown, [NewUrl]), to),
            EtcdErrors.MemberNotFound);
        await calls.RefuseAsync(to => _cluster.MemberPromoteAsync(Promote(Unknown), to), EtcdErrors.MemberNotFound);
        if (members.FirstOrDefault(member => !member.IsLearner) is { } voter)
        {
            await calls.RefuseAsync(
                to => _cluster.MemberPromoteAsync(Promote(voter.ID), to), EtcdErrors.MemberNotLearner);
        }

        if (members.Count > 1)
        {
            await calls.RefuseAsync(
                to => _cluster.MemberUpdateAsync(Update(members[0].ID, taken), to), EtcdErrors.PeerURLExist);
        }
    }

    /// <summary>Adds a second peer URL to a member and removes it again.</summary>
    private async Task UpdateAsync(Member member)
    {
        string[] more = [.. member.PeerURLs, NewUrl];
        foreach (var urls in new[] { more, [.. member.PeerURLs] })
        {
            await calls.AnswerAsync(
                to => _cluster.MemberUpdateAsync(Update(member.ID, urls), to),
                answer => answer.Header.Revision == 0
                    && answer.Members.Any(other => other.ID == member.ID && other.PeerURLs.SequenceEqual(urls)));
        }
    }

    private async Task AddLearnerAsync(int members, bool hasOne)
    {
        var request = Add([NewUrl]);
        request.IsLearner = true;
        if (hasOne)
        {
            await calls.RefuseAsync(to => _cluster.MemberAddAsync(request, to), EtcdErrors.TooManyLearners);
            return;
        }

        if (await AddAsync(request, members + 1) is not { } learner)
        {
            return;
        }

        var second = Add(["http://nobody-else:2380"]);
        second.IsLearner = true;
        await calls.RefuseAsync(to => _cluster.MemberAddAsync(second, to), EtcdErrors.TooManyLearners);
        await calls.RefuseAsync(to => _cluster.MemberPromoteAsync(Promote(learner), to), EtcdErrors.LearnerNotReady);
        var maintenance = new Maintenance.MaintenanceClient(server);
        if (await calls.AnswerAsync(to => maintenance.StatusAsync(new(), to)) is { } status)
        {
            await calls.RefuseAsync(
                to => maintenance.MoveLeaderAsync(new() { TargetID = learner }, to),
                status.Leader == status.Header.MemberId ? EtcdErrors.BadLeaderTransferee : EtcdErrors.NotLeader);
        }

        await RemoveAsync(learner, members);
    }

    /// <summary>Adds members that never start, while the running ones still form a majority.</summary>
    private async Task AddVotersAsync(RepeatedField<Member> members)
    {
        var voters = members.Count(member => !member.IsLearner);
        var added = new Stack<ulong>();
        while (2 * voters > voters + added.Count + 1)
        {
            if (await AddAsync(Add([$"http://nobody-{added.Count}:2380"]), members.Count + added.Count + 1) is not
                { } id)
            {
                break;
            }

            added.Push(id);
        }

        await calls.RefuseAsync(to => _cluster.MemberAddAsync(Add([NewUrl]), to), EtcdErrors.MemberNotEnoughStarted);
        var started = members.First(member => !member.IsLearner).ID;
        await calls.RefuseAsync(
            to => _cluster.MemberRemoveAsync(Remove(started), to), EtcdErrors.MemberNotEnoughStarted);
        while (added.TryPop(out var id))
        {
            await RemoveAsync(id, members.Count + added.Count);
        }
    }

    private async Task<ulong?> AddAsync(MemberAddRequest request, int members) => (await calls.AnswerAsync(
        to => _cluster.MemberAddAsync(request, to),
        answer => answer.Header.Revision == 0
            && answer.Members.Count == members
            && answer.Members.Contains(answer.Member)
            && answer.Member.IsLearner == request.IsLearner
            && answer.Member.PeerURLs.SequenceEqual(request.PeerURLs)))?.Member.ID;

    private async Task RemoveAsync(ulong id, int members) => await calls.AnswerAsync(
        to => _cluster.MemberRemoveAsync(Remove(id), to),
        answer => answer.Header.Revision == 0
            && answer.Members.Count == members
            && answer.Members.All(member => member.ID != id));

    private static MemberAddRequest Add(IEnumerable<string> urls) => new() { PeerURLs = { urls } };

    private static MemberRemoveRequest Remove(ulong id) => new() { ID = id };

    private static MemberPromoteRequest Promote(ulong id) => new() { ID = id };

    private static MemberUpdateRequest Update(ulong id, IEnumerable<string> urls) =>
        new() { ID = id, PeerURLs = { urls } };
}
