using Vigil.Raft;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>
/// Heals all faults, and checks that the cluster converges, is quiet when idle, and survives the loss of a voter.
/// </summary>
internal sealed class RaftConvergence(RaftCluster cluster, RaftMachines machines, RaftClients clients)
{
    /// <summary>The maximum number of election timeouts until the cluster converges.</summary>
    private const int MaxTimeouts = 60;

    /// <summary>The maximum number of steps in the whole healing phase.</summary>
    private const int MaxHealingSteps = 40_000;

    /// <summary>The percentage of executions that lose a voter.</summary>
    private const int LossPercent = 30;

    private const int LeaderIsLostPercent = 60;

    private long _lastTerm;
    private int _lastProposal;

    /// <summary>The number of ticks from the end of all faults until the cluster converged.</summary>
    public int HealingTicks { get; private set; }

    /// <remarks>
    /// No choices are made any more, so election timeouts come from a separate generator: if they were equal,
    /// candidates could block each other forever, which is why Raft randomizes them. A removed node that has not
    /// learned of its removal may campaign forever, which check-quorum protects the others from. Without
    /// check-quorum, such a node only ticks while some voter still counts on it, but it always responds: when two
    /// voters become one, the removed node may be the only one that knows.
    /// </remarks>
    public void Heal()
    {
        cluster.Log($"all faults are healed");
        var loss = DrawLoss();
        cluster.Freeze();
        cluster.Network.Unblock();
        cluster.Network.Release();
        foreach (var member in cluster.Members)
        {
            member.CrashAt = null;
            if (member.Node is null)
            {
                machines.Restart(member);
            }
        }

        machines.Drain();
        RaftNode[] nodes = [.. cluster.Up.Select(member => member.Node).OfType<RaftNode>()];
        cluster.MessageBudget.Begin(
            nodes.Max(static node => node.Term), nodes.SelectMany(static node => TermsOf(node.Log)).Distinct().Count());
        var maxSteps = cluster.Steps + MaxHealingSteps;
        var maxTicks = MaxTimeouts * cluster.Settings.ElectionTicks;
        for (HealingTicks = 1; HealingTicks <= maxTicks && cluster.Steps < maxSteps && !cluster.IsOver; HealingTicks++)
        {
            var conf = LatestConf();
            foreach (var member in cluster.Members.Where(one => cluster.Settings.CheckQuorum || IsNeeded(one.Id, conf)))
            {
                member.Ticks = 1;
                machines.Tick(member);
                machines.Drain();
            }

            ProposeLast();
            machines.Drain();
            if (HasConverged(LatestConf(), except: null))
            {
                Rest(LatestConf());
                if (loss.Happens)
                {
                    Lose(loss.IsLeader);
                }

                return;
            }
        }

        if (!cluster.IsOver)
        {
            var states = cluster.Up.Select(member =>
                $"n{member.Id} {member.Node?.Role} term {member.Node?.Term} applied {member.State.Index}");
            cluster.Oracle.Broken(
                RaftLaw.Convergence,
                $"after {HealingTicks} ticks the members {LatestConf()} do not agree: {string.Join(", ", states)}");
        }
    }

    /// <summary>Lets the cluster idle without proposals, which must not cause any activity except heartbeats.</summary>
    private void Rest(ConfState conf)
    {
        RaftMember[] members = [.. cluster.Members.Where(member => conf.Contains(member.Id))];
        TickAll();
        cluster.MessageBudget.Rest();
        var ticks = 2 * cluster.Settings.ElectionTicks;
        for (var left = ticks; left > 0 && !cluster.IsOver; left--)
        {
            TickAll();
        }

        cluster.MessageBudget.CheckRest(ticks, members.Length);

        void TickAll()
        {
            foreach (var member in members)
            {
                member.Ticks = 1;
                machines.Tick(member);
                machines.Drain();
            }
        }
    }

    private static IEnumerable<long> TermsOf(RaftLog log)
    {
        for (var index = log.First; index <= log.Last; index++)
        {
            yield return log[index].Term;
        }
    }

    /// <summary>Whether a node is a member, or some voter still considers it one.</summary>
    private bool IsNeeded(ulong id, ConfState conf) =>
        conf.Contains(id) || conf.Voters.Any(voter => cluster.Find(voter).Node?.Conf.IsVoter(id) == true);

    private ConfState LatestConf() =>
        cluster.Up.MaxBy(member => member.State.Index)?.Node?.Conf ?? ConfState.Empty;

    /// <summary>Makes every new leader propose one final command.</summary>
    private void ProposeLast()
    {
        if (cluster.Leader is { Node: { } node } leader && node.Term > _lastTerm)
        {
            cluster.Guard(leader, () =>
            {
                var isTaken = node.Log.Last;
                clients.Propose(leader, node, 1);
                if (node.Log.Last > isTaken)
                {
                    (_lastTerm, _lastProposal) = (node.Term, clients.Proposals);
                }
            });
        }
    }

    private bool HasConverged(ConfState conf, RaftMember? except)
    {
        RaftMember[] members = [.. cluster.Members.Where(member => conf.Contains(member.Id) && member != except)];
        return _lastProposal > 0
            && cluster.Leader is { } leader
            && members.Contains(leader)
            && !leader.Waiting.Contains(_lastProposal)
            && leader.Node?.Term == _lastTerm
            && members.All(member => member.State == leader.State && conf.Equals(member.Node?.Conf));
    }

    /// <summary>Draws the loss early, because no choices are made any more when it happens.</summary>
    private (bool Happens, bool IsLeader) DrawLoss() => (
        cluster.Choices.Chance(ChoiceKind.Workload, "raft.loss", LossPercent),
        cluster.Choices.Chance(ChoiceKind.Workload, "raft.loses-leader", LeaderIsLostPercent));

    /// <summary>
    /// Crashes a voter permanently if at least two others remain. They must elect a leader that can commit.
    /// </summary>
    private void Lose(bool isLeader)
    {
        var conf = LatestConf();
        if (conf.Voters.Count < 3 || cluster.Leader is not { } leader)
        {
            return;
        }

        var lost = isLeader ? leader : cluster.Find(conf.Voters.First(voter => voter != leader.Id));
        machines.Crash(lost, "for good");
        (_lastProposal, _lastTerm) = (0, 0);
        var maxTicks = HealingTicks + (MaxTimeouts * cluster.Settings.ElectionTicks);
        for (; HealingTicks <= maxTicks && !cluster.IsOver; HealingTicks++)
        {
            foreach (var member in cluster.Up.Where(member => conf.Contains(member.Id)).ToArray())
            {
                member.Ticks = 1;
                machines.Tick(member);
                machines.Drain();
            }

            ProposeLast();
            machines.Drain();
            if (HasConverged(LatestConf(), lost))
            {
                return;
            }
        }

        if (!cluster.IsOver)
        {
            cluster.Oracle.Broken(
                RaftLaw.Available,
                $"n{lost.Id} is lost, but the other members of {conf} commit nothing in {MaxTimeouts} timeouts");
        }
    }
}
