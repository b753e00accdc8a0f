using System.Buffers.Binary;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>What the machines of a cluster do: ticks, messages, crashes, and the work that nodes hand out.</summary>
/// <remarks>
/// Processing a <see cref="Ready"/> is atomic: others could not tell the difference, because they only see its
/// messages, which are in flight either way.
/// </remarks>
internal sealed class RaftMachines(RaftCluster cluster)
{
    /// <summary>The maximum number of deliveries and work items that may follow from one tick.</summary>
    private const int MaxDrain = 5_000;

    /// <summary>The number of node starts, which distinguishes restarts in place of a clock.</summary>
    private long _starts;

    public void Start(RaftMember member)
    {
        var options = new RaftOptions
        {
            Id = member.Id,
            ElectionTicks = cluster.Settings.ElectionTicks,
            PreVote = cluster.Settings.PreVote,
            CheckQuorum = cluster.Settings.CheckQuorum || cluster.Scope.ReadMode == ReadMode.Lease,
            ReadMode = cluster.Scope.ReadMode,
            MaxMessageBytes = cluster.Settings.MaxMessageBytes,
            MaxInflight = cluster.Settings.MaxInflight,
            MaxCommittedBytes = cluster.Settings.MaxCommittedBytes,
        };
        var numbers = cluster.Scope.NumbersReadsFromOne
            ? RaftMember.FromOne()
            : new BootUniqueIds(++_starts, cluster, "raft.read");
        member.Start(options, cluster, numbers);
        if (member.Node is { } node)
        {
            cluster.Oracle.Started(node, member.State);
        }
    }

    public void Tick(RaftMember member)
    {
        member.Ticks--;
        cluster.Log($"n{member.Id} ticks");
        cluster.Guard(member, () =>
        {
            if (member.Node is not { } node)
            {
                return;
            }

            var led = node.Role == RaftRole.Leader;
            node.Tick();
            if (led && node.Role != RaftRole.Leader)
            {
                cluster.Oracle.Reach(RaftCoveragePoint.QuorumLost);
            }
        });
    }

    public void Arrive(RaftFlight flight)
    {
        cluster.Network.Take(flight);
        var message = flight.Message;
        if (cluster.Network.IsBlocked(message.From, message.To) || cluster.Find(message.To).Node is null)
        {
            Lose(message);
            return;
        }

        var fate = cluster.Choose(ChoiceKind.Fault, "raft.fate", 100);
        if (fate >= 100 - cluster.Settings.DropPercent)
        {
            Lose(message);
            return;
        }

        fate += cluster.Settings.DropPercent;
        if (!flight.WasHeld && fate >= 100 - cluster.Settings.HoldPercent)
        {
            cluster.Log($"{message}  delayed");
            cluster.Network.Hold(flight);
            return;
        }

        fate += cluster.Settings.HoldPercent;
        if (!flight.IsCopy && fate >= 100 - cluster.Settings.RepeatPercent)
        {
            cluster.Network.Repeat(flight);
        }

        Deliver(flight);
    }

    private void Deliver(RaftFlight flight)
    {
        var message = flight.Message;
        var to = cluster.Find(message.To);
        cluster.Log($"{message}{(flight.IsCopy ? "  duplicate" : "")}");
        cluster.Choices.Note(unchecked(((ulong)message.Kind << 56)
            ^ ((ulong)message.Term << 40) ^ ((ulong)message.Index << 20) ^ (message.From << 8) ^ message.To));
        cluster.Guard(to, () =>
        {
            if (to.Node is not { } node)
            {
                return;
            }

            if (flight.IsCopy)
            {
                cluster.Oracle.Reach(RaftCoveragePoint.Duplicate);
                foreach (var entry in message.Kind == MessageKind.Propose ? message.Entries : [])
                {
                    cluster.Proposals.Allow(entry.Kind, entry.Data);
                }
            }

            if (flight.WasHeld && message.Term > 0 && message.Term < node.Term)
            {
                cluster.Oracle.Reach(RaftCoveragePoint.LateMessage);
            }

            if (message.Kind == MessageKind.ReadIndex && IsPostponing(node))
            {
                cluster.Oracle.Reach(RaftCoveragePoint.ReadPostponed);
            }

            cluster.MessageBudget.Arrives(message, node.Log);
            cluster.Oracle.Heard(message);
            node.Step(message);
        });
        if (message.Kind == MessageKind.InstallSnapshot)
        {
            var from = cluster.Find(message.From);
            cluster.Guard(from, () => from.Node?.ReportSnapshot(message.To, arrived: true));
        }
    }

    /// <summary>Loses a message. Its sender is notified if it was a snapshot, and sometimes otherwise.</summary>
    public void Lose(Message message)
    {
        cluster.Log($"{message}  lost");
        var from = cluster.Find(message.From);
        if (message.Kind == MessageKind.InstallSnapshot)
        {
            cluster.Oracle.Reach(RaftCoveragePoint.SnapshotLost);
            cluster.Guard(from, () => from.Node?.ReportSnapshot(message.To, arrived: false));
        }
        else if (message.Kind == MessageKind.Append && cluster.Choose(ChoiceKind.Fault, "raft.unreachable", 2) == 1)
        {
            cluster.Oracle.Reach(RaftCoveragePoint.Unreachable);
            cluster.Guard(from, () => from.Node?.ReportUnreachable(message.To));
        }
    }

    public static bool IsPostponing(RaftNode node) =>
        node.Role == RaftRole.Leader && node.Log.TermAt(node.Log.Committed) != node.Term;

    /// <summary>
    /// Takes a <see cref="Ready"/> and processes it, up to the point at which the machine is to crash.
    /// </summary>
    public void Work(RaftMember member) => cluster.Guard(member, () =>
    {
        if (member.Node is not { } node)
        {
            return;
        }

        var ready = node.Ready();
        var crash = ready.MustSync || ready.Committed.Count > 0 ? member.CrashAt : null;
        cluster.Oracle.Writes(node, ready.Entries);
        Send(member, ready.Messages);
        if (crash == RaftCrash.BeforeWrite)
        {
            cluster.Oracle.Reach(RaftCoveragePoint.CrashBeforeWrite);
            Crash(member, "before it writes");
            return;
        }

        var replaces = TryWrite(member, ready);
        if (cluster.Settings.AppliesEarly && !TryApply(member, node, ready, crash))
        {
            return;
        }

        if (crash == RaftCrash.BeforeSync || (replaces && crash == RaftCrash.WhileReplacing))
        {
            cluster.Oracle.Reach(replaces ? RaftCoveragePoint.CrashWhileReplacing : RaftCoveragePoint.CrashBeforeSync);
            Crash(member, "before it syncs");
            return;
        }

        if (ready.MustSync)
        {
            member.Disk.Sync();
            cluster.Oracle.Durable(member.Id, member.Disk.HardState);
        }

        if (ready.Snapshot is { } snapshot)
        {
            var state = RaftState.Read(snapshot.Data);
            cluster.Oracle.Reach(RaftCoveragePoint.SnapshotInstalled);
            cluster.Oracle.Installed(member.Id, member.State, state);
            member.State = state;
        }

        if (crash == RaftCrash.BeforeSend)
        {
            cluster.Oracle.Reach(RaftCoveragePoint.CrashBeforeSend);
            Crash(member, "before it sends");
            return;
        }

        Send(member, ready.MessagesAfterSync);
        if (!cluster.Settings.AppliesEarly && !TryApply(member, node, ready, crash))
        {
            return;
        }

        Answer(member, node, ready.Reads);
        node.Advance();
    });

    /// <returns>Whether existing entries were replaced.</returns>
    private bool TryWrite(RaftMember member, Ready ready)
    {
        var replaced = member.Disk.Write(ready, cluster.Settings.WritesCommits);
        if (replaced)
        {
            cluster.Oracle.Reach(RaftCoveragePoint.ConflictTruncated);
        }

        if (ready.MustSync)
        {
            cluster.Log(
                $"  n{member.Id} writes {ready.HardState} {ready.Snapshot} [{string.Join(", ", ready.Entries)}]");
        }

        return replaced;
    }

    private void Send(RaftMember member, IReadOnlyList<Message> messages)
    {
        foreach (var message in messages)
        {
            var sent = member.Disk.WithSnapshot(message);
            if (message is { Kind: MessageKind.Vote, Transfer: true })
            {
                member.TransferTerm = message.Term;
            }

            cluster.Oracle.Sends(sent);
            cluster.Oracle.CheckVoteStored(sent, member.Disk.HardState);
            cluster.MessageBudget.Sends(sent);
            cluster.Network.Send(sent);
        }
    }

    /// <returns>False when the machine crashed in between.</returns>
    private bool TryApply(RaftMember member, RaftNode node, Ready ready, RaftCrash? crash)
    {
        var left = crash == RaftCrash.WhileApplying && ready.Committed.Count > 0
            ? cluster.Choose(ChoiceKind.Fault, "raft.applied", ready.Committed.Count)
            : int.MaxValue;
        foreach (var entry in ready.Committed)
        {
            if (left-- == 0)
            {
                cluster.Oracle.Reach(RaftCoveragePoint.CrashWhileApplying);
                Crash(member, "while it applies");
                return false;
            }

            Apply(member, node, entry);
        }

        return true;
    }

    private void Apply(RaftMember member, RaftNode node, Entry entry)
    {
        var before = member.State;
        member.State = before.Apply(entry);
        cluster.Oracle.Applied(member.Id, before, entry, member.State);
        cluster.Log($"  n{member.Id} applies {entry}");
        cluster.Proposals.Applied(member.Id, entry);
        if (entry.Kind == EntryKind.ConfChange)
        {
            ApplyChange(node, ConfChange.Read(entry.Data));
        }
        else if (!entry.Data.IsEmpty && member.Waiting.Remove(BinaryPrimitives.ReadInt32LittleEndian(entry.Data.Span)))
        {
            cluster.Oracle.Acknowledged(node, entry);
            if (node.Role != RaftRole.Leader)
            {
                cluster.Oracle.Reach(RaftCoveragePoint.ForwardedAcknowledged);
            }
        }
    }

    private void ApplyChange(RaftNode node, ConfChange change)
    {
        if (node.Conf.With(change).Voters.Count == 0)
        {
            // Like a real member, the application rejects the removal of the last voter, on every node alike.
            change = change with { Kind = ConfChangeKind.Update };
        }

        if (cluster.Up.Any(other => other.Node?.Term > node.Term))
        {
            cluster.Oracle.Reach(RaftCoveragePoint.ChangeDuringElection);
        }

        if (change.Kind == ConfChangeKind.AddVoter && node.Conf.Learners.Contains(change.Node))
        {
            cluster.Oracle.Reach(RaftCoveragePoint.LearnerPromoted);
        }

        if (change.Kind == ConfChangeKind.Remove && change.Node == node.Id && node.Role == RaftRole.Leader)
        {
            cluster.Oracle.Reach(RaftCoveragePoint.LeaderRemoved);
        }

        node.ApplyConfChange(change);
        cluster.Log($"  n{node.Id} has members {node.Conf}");
    }

    private void Answer(RaftMember member, RaftNode node, IReadOnlyList<ReadState> reads)
    {
        foreach (var read in reads)
        {
            if (member.Reading.Remove(read.Context))
            {
                cluster.Log($"  n{member.Id} may serve read {read.Context} at {read.Index}");
                cluster.Oracle.ReadAnswered(member.Id, read);
                cluster.Oracle.RoundEnded(node, read.Context);
                cluster.Oracle.Reach(
                    node.Role == RaftRole.Leader ? RaftCoveragePoint.ReadConfirmed : RaftCoveragePoint.FollowerRead);
            }
        }
    }

    public void Crash(RaftMember member, string when)
    {
        var unsynced = member.Disk.Unsynced;
        var kept = cluster.Choose(ChoiceKind.Fault, "raft.kept", unsynced + 1);
        if (kept > 0 && kept < unsynced)
        {
            cluster.Oracle.Reach(RaftCoveragePoint.TornWrite);
        }

        cluster.Log($"  n{member.Id} crashes {when}; {kept} of {unsynced} unsynced writes survive");
        if (member.Reading.Count > 0)
        {
            cluster.Oracle.Reach(RaftCoveragePoint.ReadLost);
        }

        member.Crash(kept);
    }

    public void Restart(RaftMember member)
    {
        cluster.Log($"n{member.Id} restarts with {member.Disk.HardState}");
        cluster.Oracle.Reach(RaftCoveragePoint.Restarted);
        cluster.Guard(member, () => Start(member));
    }

    /// <summary>Processes all pending work and messages, oldest first.</summary>
    public void Drain()
    {
        for (var left = MaxDrain; left > 0 && !cluster.IsOver; left--)
        {
            if (cluster.Members.Find(member => member.Node?.HasReady == true) is { } busy)
            {
                Work(busy);
            }
            else if (cluster.Network.Flights.Count > 0)
            {
                var flight = cluster.Network.Flights[0];
                cluster.Network.Take(flight);
                Deliver(flight);
            }
            else
            {
                return;
            }

            cluster.Steps++;
        }
    }
}
