using System.Buffers.Binary;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>What clients and operators request of a cluster.</summary>
internal sealed class RaftClients(RaftCluster cluster)
{
    /// <summary>The number of actions left in this round.</summary>
    public int Pending { get; private set; }

    /// <summary>The number of commands proposed so far, which is also the last of them.</summary>
    public int Proposals { get; private set; }

    public void BeginRound() => Pending = 1 + cluster.Choices.Next(ChoiceKind.Workload, "raft.load", 3);

    public void Act()
    {
        Pending--;
        var act = (RaftAct)cluster.Draw(ChoiceKind.Workload, "raft.act", cluster.Settings.Acts);
        RaftMember[] up = act == RaftAct.Read
            ? [.. cluster.Up.OrderBy(one => one.Node is { Role: RaftRole.Leader } node ? node.Term : long.MaxValue)]
            : [.. cluster.Up.OrderByDescending(member => member == cluster.Leader)];
        if (up.Length == 0)
        {
            return;
        }

        // Half of the time choose the leader, since the others only forward requests; for reads a deposed leader, if
        // there is one. Any node may take a snapshot.
        var place = cluster.Choose(ChoiceKind.Workload, "raft.at", 2 * up.Length);
        var member = up[place >= up.Length ? place - up.Length : act == RaftAct.Compact ? place : 0];
        cluster.Guard(member, () =>
        {
            if (member.Node is { } node)
            {
                Do(act, member, node);
            }
        });
    }

    private void Do(RaftAct act, RaftMember member, RaftNode node)
    {
        switch (act)
        {
            case RaftAct.Propose:
                Propose(member, node, 1 + cluster.Choose(ChoiceKind.Workload, "raft.batch", 3));
                break;
            case RaftAct.Read:
                Read(member, node);
                break;
            case RaftAct.Change:
                Change(node);
                break;
            case RaftAct.Transfer:
                var to = (ulong)(1 + cluster.Choose(ChoiceKind.Workload, "raft.node", cluster.Scope.Members));
                cluster.Log($"n{node.Id} is asked to transfer leadership to n{to}");
                node.TransferLeader(to);
                break;
            case RaftAct.Compact:
                Compact(member, node);
                break;
            case RaftAct.Campaign:
                cluster.Log($"n{node.Id} is told to campaign");
                node.Campaign();
                break;
            default:
                throw Invariant.Unreachable("Unknown act.");
        }
    }

    public void Propose(RaftMember member, RaftNode node, int count)
    {
        var commands = new List<ReadOnlyMemory<byte>>();
        for (var i = 0; i < count; i++)
        {
            var bytes = new byte[sizeof(int)];
            BinaryPrimitives.WriteInt32LittleEndian(bytes, ++Proposals);
            commands.Add(bytes);
            cluster.Proposals.Allow(EntryKind.Normal, bytes);
            member.Waiting.Add(Proposals);
        }

        cluster.Log($"n{node.Id} gets {count} proposal{(count == 1 ? "" : "s")}");
        var (lastIndex, unsent) = (node.Log.Last, node.Unsent.Count);
        if (node.Propose(commands))
        {
            var entries = node.Role == RaftRole.Leader
                ? node.Log.Slice(lastIndex + 1, node.Log.Last)
                : node.Unsent.Skip(unsent).SelectMany(static message => message.Entries);
            cluster.Proposals.Accepted(node.Id, commands, entries);
        }
        else
        {
            cluster.Oracle.Reach(RaftCoveragePoint.ProposalDropped);
        }

        if (node.Role == RaftRole.Leader
            && cluster.Members.Any(other => node.ProgressOf(other.Id)?.Inflights.IsFull == true))
        {
            cluster.Oracle.Reach(RaftCoveragePoint.WindowFull);
        }
    }

    private void Read(RaftMember member, RaftNode node)
    {
        cluster.Log($"n{node.Id} gets a read request");
        if (RaftMachines.IsPostponing(node))
        {
            cluster.Oracle.Reach(RaftCoveragePoint.ReadPostponed);
        }

        var number = member.ReadNumbers.Next();
        cluster.Oracle.ReadRequested(node.Id, number);
        if (node.Role == RaftRole.Leader && cluster.Scope.ReadMode == ReadMode.Safe)
        {
            cluster.Oracle.RoundBegun(node, number);
        }

        if (node.ReadIndex(number))
        {
            member.Reading.Add(number);
        }
    }

    private void Change(RaftNode node)
    {
        var kind = cluster.Choose(ChoiceKind.Workload, "raft.change", 5) switch
        {
            0 or 3 => ConfChangeKind.AddVoter,
            1 => ConfChangeKind.AddLearner,
            _ => ConfChangeKind.Remove,
        };

        // Half of the time choose a node that the change affects: add a spare one, or remove a member.
        var id = (ulong)(1 + cluster.Choose(ChoiceKind.Workload, "raft.node", cluster.Members.Count));
        cluster.Log($"n{node.Id} gets the proposal {kind} n{id}");
        var change = new ConfChange(kind, id, default);
        cluster.Proposals.Allow(EntryKind.ConfChange, change.Write());
        node.ProposeConfChange(change);
    }

    private void Compact(RaftMember member, RaftNode node)
    {
        if (node.Log.Pending is not null
            || member.State.Index <= (node.Log.Snapshot?.Index ?? 0)
            || node.Log.TermAt(member.State.Index) is not { } term)
        {
            return;
        }

        var snapshot = new Snapshot(member.State.Index, term, node.Conf, member.State.Write());
        var keepFrom = snapshot.Index + 1 - cluster.Draw(ChoiceKind.Workload, "raft.keep", [4, 2, 1]);
        cluster.Log($"n{node.Id} takes a {snapshot} and keeps entries from {keepFrom}");
        member.Disk.Compact(node, snapshot, keepFrom);
        cluster.Oracle.Reach(RaftCoveragePoint.Compacted);
    }
}
