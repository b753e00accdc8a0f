using Grpc.Core;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// Changes the members of a cluster as an operator would: tries one member after another until one succeeds, and
/// checks the member list in its response.
/// </summary>
internal sealed class MemberOperator(SimCluster cluster, SimNetwork network, SimProcess process)
{
    /// <summary>The maximum number of attempts.</summary>
    private const int AttemptsMax = 12;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Promotes the learners that are left because their promotion failed during the faults. Now it must succeed.
    /// </summary>
    /// <param name="fail">Reports a broken law.</param>
    public async Task PromoteRemainingAsync(Action<Law, string> fail)
    {
        foreach (var member in cluster.Members.Where(IsLearner).ToList())
        {
            if (!await PromoteAsync(member, CancellationToken.None))
            {
                fail(Law.Convergence, $"{member.Name} can't be promoted, though everything was healed.");
            }

            // Another member confirms the promotion before this one has applied it.
            for (var rests = 0; rests < AttemptsMax && IsLearner(member); rests++)
            {
                await RestAsync(CancellationToken.None);
            }
        }
    }

    /// <summary>
    /// Removes the members that were added and never started. Now that everything works, this must succeed.
    /// </summary>
    public async Task RemoveUnstartedAsync(Action<Law, string> fail)
    {
        var started = cluster.Members.Select(member => member.Identity.MemberId).ToHashSet();
        var listed = cluster.Members.Select(member => member.Node?.Members).FirstOrDefault(list => list is not null);
        foreach (var id in (listed ?? []).Select(member => member.ID).Where(id => !started.Contains(id)))
        {
            if (!await RemoveAsync(id, CancellationToken.None))
            {
                fail(Law.Available, $"Member {id:x}, which never started, can't be removed, though all others work.");
            }
        }
    }

    /// <summary>Adds a member with a name, usually a learner; null when no attempt was confirmed.</summary>
    public async Task<Api.MemberAddResponse?> AddAsync(string name, CancellationToken stop, bool isLearner = true)
    {
        var request = new Api.MemberAddRequest { IsLearner = isLearner };
        request.PeerURLs.Add(MemberConnector.UrlOf(name));
        var answer = await TryAsync((server, options) => new Api.Cluster.ClusterClient(server).MemberAddAsync(
            request, options), stop);
        Check(answer is null || answer.Members.Any(member => member.ID == answer.Member.ID), answer);
        return answer;
    }

    /// <summary>Promotes a learner to a voting member.</summary>
    /// <returns>Whether the promotion was confirmed.</returns>
    public async Task<bool> PromoteAsync(MemberHost learner, CancellationToken stop)
    {
        var request = new Api.MemberPromoteRequest { ID = learner.Identity.MemberId };
        var answer = await TryAsync((server, options) => new Api.Cluster.ClusterClient(server).MemberPromoteAsync(
            request, options), stop);
        Check(
            answer is null || learner.IsLeaving
                || answer.Members.Any(member => member.ID == request.ID && !member.IsLearner), answer);
        return answer is not null;
    }

    /// <summary>Removes a member.</summary>
    /// <returns>Whether the removal was confirmed.</returns>
    public Task<bool> RemoveAsync(MemberHost member, CancellationToken stop)
    {
        member.IsLeaving = true;
        return RemoveAsync(member.Identity.MemberId, stop);
    }

    private async Task<bool> RemoveAsync(ulong id, CancellationToken stop)
    {
        var request = new Api.MemberRemoveRequest { ID = id };
        var answer = await TryAsync((server, options) => new Api.Cluster.ClusterClient(server).MemberRemoveAsync(
            request, options), stop);
        Check(answer is null || answer.Members.All(other => other.ID != request.ID), answer);
        return answer is not null;
    }

    /// <summary>Requests a leadership transfer and ignores the response.</summary>
    /// <param name="leader">The leader to send the request to.</param>
    /// <param name="target">The new leader.</param>
    /// <param name="caller">The process that sends the request.</param>
    /// <param name="stop">Cancels the request.</param>
    public Task MoveLeaderAsync(MemberHost leader, MemberHost target, SimProcess caller, CancellationToken stop)
    {
        var request = new Api.MoveLeaderRequest { TargetID = target.Identity.MemberId };
        return CallAsync(leader, caller, (server, options) =>
            new Api.Maintenance.MaintenanceClient(server).MoveLeaderAsync(request, options), stop);
    }

    private static bool IsLearner(MemberHost member) => member is { IsRunning: true, IsLeaving: false }
        && member.Node?.Counted.Conf.Learners.Contains(member.Identity.MemberId) == true;

    private async Task<T?> TryAsync<T>(
        Func<CallInvoker, CallOptions, AsyncUnaryCall<T>> request, CancellationToken stop)
        where T : class
    {
        for (var attempt = 0; attempt < AttemptsMax && !stop.IsCancellationRequested; attempt++)
        {
            if (await CallAsync(cluster.Members[attempt % cluster.Members.Count], process, request, stop) is { } answer)
            {
                return answer;
            }

            await RestAsync(stop);
        }

        return null;
    }

    private async Task<T?> CallAsync<T>(
        MemberHost member,
        SimProcess caller,
        Func<CallInvoker, CallOptions, AsyncUnaryCall<T>> request,
        CancellationToken stop)
        where T : class
    {
        using var timeout = new CancellationTokenSource(Timeout, caller.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        try
        {
            var server = network.Connect(caller, member.Name);
            var options = await SimUsers.LogInAsync(server, SimUsers.OperatorOf(cluster), either.Token);
            using var call = request(server, options);
            return await call.ResponseAsync;
        }
        catch (RpcException)
        {
            // Refused, or the outcome is unknown: an operator retries or gives up.
            return null;
        }
    }

    private async Task RestAsync(CancellationToken stop)
    {
        try
        {
            await Task.Delay(Rest, process.Clock, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The healing phase has begun, so nothing is retried.
        }
    }

    private void Check(bool isSo, object? answer)
    {
        if (!isSo)
        {
            cluster.ReportWrongMemberList(
                $"A membership change returned {MessageFormat.Of(answer)}, which does not show the change.");
        }
    }
}
