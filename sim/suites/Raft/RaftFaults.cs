using Vigil.Seams;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>Injects the faults of machines and of the network into a cluster.</summary>
internal sealed class RaftFaults(RaftCluster cluster, RaftMachines machines)
{
    /// <summary>The weight of each fault, in the order of <see cref="RaftFault"/>.</summary>
    private static readonly int[] Weights = [3, 5, 2, 7, 2, 4, 1, 3, 5, 1];

    /// <summary>The weights for executions that focus on logs: nodes often lose their latest writes.</summary>
    private static readonly int[] CrashWeights = [2, 14, 2, 7, 4, 2, 1, 2, 1, 1];

    /// <summary>
    /// The weights for executions that focus on late responses: nodes restart, and delayed messages arrive
    /// afterwards.
    /// </summary>
    private static readonly int[] LateWeights = [8, 0, 8, 0, 0, 0, 0, 1, 6, 0];

    private enum RaftFault
    {
        Crash,
        CrashInWork,
        Restart,
        IsolateLeader,
        Isolate,
        Split,
        OneWay,
        Unblock,
        Release,
        LoseAll,
    }

    /// <summary>The number of faults left in this round.</summary>
    public int Pending { get; private set; }

    public void BeginRound() =>
        Pending = cluster.Choices.Chance(ChoiceKind.Fault, "raft.unrest", cluster.Settings.FaultPercent)
            ? 1 + cluster.Choices.Next(ChoiceKind.Fault, "raft.failures", 2)
            : 0;

    public void Fail()
    {
        Pending--;
        var member = Pick();
        var weights = cluster.Settings.Focus switch
        {
            RaftFocus.Logs => CrashWeights,
            RaftFocus.LateReads => LateWeights,
            _ => Weights,
        };
        switch ((RaftFault)cluster.Draw(ChoiceKind.Fault, "raft.fault", weights))
        {
            case RaftFault.Crash when member.Node is not null:
                cluster.Log($"n{member.Id} loses power");
                machines.Crash(member, "between steps");
                break;
            case RaftFault.CrashInWork when member.Node is not null:
                member.CrashAt = (RaftCrash)cluster.Choose(ChoiceKind.Fault, "raft.crash-at", 5);
                break;
            case RaftFault.Restart or RaftFault.Crash or RaftFault.CrashInWork:
                foreach (var down in cluster.Members.Where(down => down.Node is null))
                {
                    machines.Restart(down);
                }

                break;
            case RaftFault.IsolateLeader when cluster.Leader is { } leader:
                Isolate(leader);
                break;
            case RaftFault.IsolateLeader or RaftFault.Isolate:
                Isolate(member);
                break;
            case RaftFault.Split:
                Split(1 + cluster.Choose(ChoiceKind.Fault, "raft.sides", (1 << cluster.Members.Count) - 2));
                break;
            case RaftFault.OneWay:
                var other = Pick();
                if (other != member)
                {
                    cluster.Log($"messages from n{member.Id} to n{other.Id} are lost from now on");
                    cluster.Network.Block(member.Id, other.Id);
                    cluster.Oracle.Reach(RaftCoveragePoint.OneWay);
                }

                break;
            case RaftFault.Unblock:
                if (cluster.Network.HasBlocked)
                {
                    cluster.Log($"all links work again");
                    cluster.Network.Unblock();
                }

                break;
            case RaftFault.Release:
                if (cluster.Network.HasHeld)
                {
                    cluster.Log($"delayed messages are in flight again");
                    cluster.Network.Release();
                }

                break;
            case RaftFault.LoseAll:
                cluster.Log($"all messages in flight from and to n{member.Id} are lost");
                foreach (var message in cluster.Network.TakeAllOf(member.Id))
                {
                    machines.Lose(message);
                }

                break;
            default:
                throw Invariant.Unreachable("Unknown fault.");
        }
    }

    /// <summary>Draws a node; half of the time the leader, if there is one.</summary>
    private RaftMember Pick()
    {
        var members = cluster.Members;
        var place = cluster.Choose(ChoiceKind.Fault, "raft.whom", 2 * members.Count);
        return place < members.Count ? members[place] : cluster.Leader ?? members[place - members.Count];
    }

    /// <summary>
    /// Partitions a node. Half of the time this heals the other partitions, so that a node that was away encounters
    /// what has changed.
    /// </summary>
    private void Isolate(RaftMember member)
    {
        if (cluster.Choose(ChoiceKind.Fault, "raft.moves", 2) == 0)
        {
            cluster.Network.Unblock();
        }

        var isMuted = cluster.Choose(ChoiceKind.Fault, "raft.hears", 3) == 2;
        cluster.Log($"n{member.Id} is {(isMuted ? "unable to send" : "partitioned")}");
        cluster.Oracle.Reach(isMuted ? RaftCoveragePoint.OneWay : RaftCoveragePoint.Isolated);
        foreach (var other in cluster.Members.Where(other => other != member))
        {
            cluster.Network.Block(member.Id, other.Id);
            if (!isMuted)
            {
                cluster.Network.Block(other.Id, member.Id);
            }
        }
    }

    /// <summary>Splits the network into two partitions. The nodes whose bit is set form one of them.</summary>
    private void Split(int sides)
    {
        cluster.Network.Unblock();
        bool IsLeft(RaftMember member) => ((sides >> (int)(member.Id - 1)) & 1) == 1;
        cluster.Log($"the network is partitioned: {Names(cluster.Members.Where(IsLeft))} and "
            + $"{Names(cluster.Members.Where(one => !IsLeft(one)))}");
        cluster.Oracle.Reach(RaftCoveragePoint.Split);
        foreach (var one in cluster.Members)
        {
            foreach (var other in cluster.Members.Where(other => IsLeft(other) != IsLeft(one)))
            {
                cluster.Network.Block(one.Id, other.Id);
            }
        }
    }

    private static string Names(IEnumerable<RaftMember> members) =>
        string.Join(' ', members.Select(member => $"n{member.Id}"));
}
