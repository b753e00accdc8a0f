using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// Takes one member out of an otherwise healthy cluster and checks that clients who know another one are still
/// served, even if an operator then requests a wrong membership change.
/// </summary>
internal sealed class Availability(
    SimCluster cluster,
    MemberOperator operators,
    SimNetwork network,
    HistoryRecorder history,
    Scheduler scheduler,
    SimProcess driver,
    WorldOptions world,
    Action<Law, string> fail)
{
    /// <summary>Time for several elections and for a client to detect a dead connection, one after the other.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(60);

    private const long LeaseSeconds = 5;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly SimFaults _faults = new(network);

    /// <summary>
    /// Whether the cluster is large enough to lose one member, and every client knows one that remains.
    /// </summary>
    public bool MayLose(MemberHost victim) =>
        victim is { IsRunning: true, IsLeaving: false }
        && cluster.Founders.Any(founder => founder != victim && founder is { IsRunning: true, IsLeaving: false })
        && cluster.Members.All(member => member.IsRunning || member.HasRetired)
        && victim.Node is { } node && node.Counted.Conf.Voters.Count >= 3;

    /// <summary>Takes a member down and checks that all clients are served.</summary>
    public async Task CheckAsync(MemberLoss loss, MemberHost victim, IReadOnlyList<SimClient> clients)
    {
        if (world is { Mistake: not OperatorMistake.None, LosesLeader: false } && await AddLearnerAsync() is { } guest)
        {
            // The leader that gets the wrong change has allowed others before.
            await operators.PromoteAsync(guest, CancellationToken.None);
            await operators.RemoveAsync(guest, CancellationToken.None);
        }

        var watches = clients.Select(client => client.WatchFirst()).ToList();
        await WaitAsync(() => watches.TrueForAll(watch => watch.IsCreated || watch.IsOver));
        var lease = await clients[0].GrantAsync(LeaseSeconds);
        var learner = world.Mistake == OperatorMistake.PromotesLost ? await AddLearnerAsync() : null;
        var others = cluster.Members.Where(member => member != victim).Select(member => member.Name).ToList();
        var begin = history.Fault($"{victim.Name} is lost ({loss})", FaultEffect.Lasts, victim.Name);
        Lose(loss, victim, others, [.. clients.Select(client => client.Process.Name)]);
        learner?.Kill(isSilent: false);
        await MistakeAsync(victim, learner);
        var join = new Join(scheduler, clients.Count);
        for (var i = 0; i < clients.Count; i++)
        {
            var (client, watch) = (clients[i], watches[i]);
            _ = client.Process.Spawn("loss", () => join.RunAsync(
                () => CheckAsync(client, watch, victim, loss, client == clients[0] ? lease : 0)));
        }

        await join;
        if (loss == MemberLoss.Paused)
        {
            victim.Process.Resume();
        }

        network.Heal();
        cluster.StartAll();
        history.EndFault(begin, $"{victim.Name} is back");
    }

    /// <summary>Adds a learner and waits until it has caught up.</summary>
    private async Task<MemberHost?> AddLearnerAsync()
    {
        var name = cluster.NewName();
        if (await operators.AddAsync(name, CancellationToken.None) is not { } added)
        {
            return null;
        }

        var learner = cluster.Join(added.Member.ID, [.. added.Members], name);
        learner.Start();
        await WaitAsync(
            () => learner.Node is { Status: { Applied: > 0 } status } && status.Applied == status.Committed);
        return learner;
    }

    /// <summary>Requests the wrong membership change. Whether it is refused does not matter here.</summary>
    private async Task MistakeAsync(MemberHost victim, MemberHost? learner)
    {
        var target = cluster.Founders.FirstOrDefault(member => member != victim
            && !cluster.IsOnlyKnownMember(member, lost: victim) && !cluster.WouldStrandAnother(member));
        (string What, Func<Task<bool>> Request)? mistake = world.Mistake switch
        {
            OperatorMistake.AddsFirst => ("a member that has not started is added", AddAsync),
            OperatorMistake.RemovesLive when target is not null => (
                $"{target.Name}, which works, is removed",
                () => operators.RemoveAsync(target, CancellationToken.None)),
            OperatorMistake.PromotesLost when learner is not null => (
                $"{learner.Name}, a learner that is lost too, is promoted",
                () => operators.PromoteAsync(learner, CancellationToken.None)),
            _ => null,
        };
        if (mistake is var (what, request))
        {
            var begin = history.Fault($"an operator requests that {what}", FaultEffect.Lasts, victim.Name);
            history.EndFault(begin, await request() ? "the change is confirmed" : "the change is not confirmed");
        }

        async Task<bool> AddAsync() =>
            await operators.AddAsync(cluster.NewName(), CancellationToken.None, isLearner: false) is not null;
    }

    private void Lose(MemberLoss loss, MemberHost victim, List<string> others, List<string> clients)
    {
        switch (loss)
        {
            case MemberLoss.Killed or MemberLoss.Silent:
                victim.Kill(isSilent: loss == MemberLoss.Silent);
                break;
            case MemberLoss.Paused:
                network.Pause(victim.Process);
                break;
            case MemberLoss.Stuck:
                victim.Disk.Faults = new DiskFaults { HangPercent = 100, Hang = Timeout.InfiniteTimeSpan };
                break;
            default:
                var unreachable = loss == MemberLoss.Isolated ? others.Concat(clients) : others;
                _faults.Block(Route.Between(victim.Name, unreachable));
                break;
        }
    }

    /// <summary>Checks a write, a read, and the delivery of the write to a watch, retrying each as needed.</summary>
    /// <param name="client">The client to check.</param>
    /// <param name="watch">The watch.</param>
    /// <param name="victim">The member that was lost.</param>
    /// <param name="loss">How it was lost.</param>
    /// <param name="lease">A lease to renew first, whose stream must detect the loss; 0 for none.</param>
    private async Task CheckAsync(
        SimClient client, WatchConsumer watch, MemberHost victim, MemberLoss loss, long lease)
    {
        var begin = driver.Clock.GetTimestamp();
        while (lease != 0 && (await client.RenewAsync(lease)).IsUnknown)
        {
            if (IsOver())
            {
                fail(
                    Law.Available,
                    $"{victim.Name} was lost ({loss}), and {client.Process.Name} could not renew a lease in "
                    + $"{Longest.TotalSeconds:0} s, though it knows other members.");
                return;
            }

            await Task.Delay(PollInterval, driver.Clock);
        }

        var put = await client.PutAsync();
        while (put.IsUnknown && !IsOver())
        {
            // Calls that fail immediately take no virtual time; without a delay this loop would not end.
            await Task.Delay(PollInterval, driver.Clock);
            put = await client.PutAsync();
        }

        var read = put.IsUnknown ? null : await client.ReadNewestAsync();
        while (read is null && !IsOver())
        {
            await Task.Delay(PollInterval, driver.Clock);
            read = await client.ReadNewestAsync();
        }

        // A member that is cut off from the others or whose disk hangs serves watches from its own state, unless the
        // client requires a leader.
        var isOwed = put.IsOk && (loss is not (MemberLoss.CutOff or MemberLoss.Stuck) || world.RequiresLeader);
        var revision = isOwed && put.Response is { } answer ? answer.Revision : 0;
        await WaitAsync(() => watch.Seen >= revision || watch.IsOver || IsOver());
        if (put.IsUnknown || read is null || (watch.Seen < revision && !watch.IsOver))
        {
            var what = put.IsUnknown ? "a write" : read is null ? "a read" : $"revision {revision} on a watch";
            fail(
                Law.Available,
                $"{victim.Name} was lost ({loss}), and {client.Process.Name} waited {Longest.TotalSeconds:0} s for "
                + $"{what}, though it knows other members.");
        }

        bool IsOver() => driver.Clock.GetElapsedTime(begin) > Longest;
    }

    private async Task WaitAsync(Func<bool> isDone)
    {
        for (var waited = TimeSpan.Zero; !isDone() && waited < Longest; waited += PollInterval)
        {
            await Task.Delay(PollInterval, driver.Clock);
        }
    }
}
