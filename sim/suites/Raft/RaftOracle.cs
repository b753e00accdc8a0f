using Vigil.Raft;

namespace Vigil.Sim.Suites;

/// <summary>Observes the actions of every node and immediately reports violated laws.</summary>
/// <remarks>
/// Each check is incremental: an entry is checked when it is written, a commit index when it advances, a leader when
/// it is elected. Its cost is therefore proportional to the work observed.
/// </remarks>
internal sealed class RaftOracle(Func<int> step, Action<RaftLaw> onBroken)
{
    private readonly Dictionary<long, ulong> _leaders = [];
    private readonly Dictionary<(long Index, long Term), (long? Before, Entry Entry)> _entries = [];
    private readonly SortedDictionary<long, (long Term, long KnownIn)> _committed = [];
    private readonly Dictionary<long, (long Term, RaftState State)> _applied = [];
    private readonly SortedDictionary<long, (long Term, long KnownIn)> _acknowledged = [];
    private readonly Dictionary<(ulong Voter, long Term), ulong> _votes = [];
    private readonly Dictionary<ulong, Seen> _seen = [];
    private readonly Dictionary<(ulong Node, long Context), long> _readFloors = [];

    /// <summary>By read at a leader: its term and members then, and who has heard from it since.</summary>
    private readonly Dictionary<(ulong Node, long Context), (long Term, ConfState Conf, HashSet<ulong> Heard)>
        _rounds = [];
    private readonly List<RaftViolation> _violations = [];

    /// <summary>The violations, at most one per law.</summary>
    public IReadOnlyList<RaftViolation> Violations => _violations;

    /// <summary>How often each coverage point was reached.</summary>
    public int[] Coverage { get; } = new int[Enum.GetValues<RaftCoveragePoint>().Length];

    /// <summary>The highest index that any node knows to be committed.</summary>
    public long Committed { get; private set; }

    /// <summary>The number of terms that had a leader.</summary>
    public int Elections => _leaders.Count;

    public void Reach(RaftCoveragePoint point) => Coverage[(int)point]++;

    public void Broken(RaftLaw law, string message)
    {
        if (!_violations.Exists(violation => violation.Law == law))
        {
            _violations.Add(new RaftViolation(law, message, step()));
            onBroken(law);
        }
    }

    /// <summary>Records that a node started or restarted.</summary>
    public void Started(RaftNode node, RaftState state)
    {
        var seen = _seen.TryGetValue(node.Id, out var old) ? old : _seen[node.Id] = new Seen();
        seen.LedTerm = 0;
        seen.Committed = 0;
        if (node.Term < seen.DurableTerm)
        {
            Broken(RaftLaw.TermMonotonic, $"n{node.Id} restarted in term {node.Term}, after {seen.DurableTerm}");
        }

        CheckState(node.Id, state);
    }

    /// <summary>Records the state that a node has made durable.</summary>
    public void Durable(ulong node, HardState hardState)
    {
        var seen = _seen[node];
        if (hardState.Term < seen.DurableTerm)
        {
            Broken(RaftLaw.TermMonotonic, $"n{node} made term {hardState.Term} durable, after {seen.DurableTerm}");
        }

        seen.DurableTerm = Math.Max(seen.DurableTerm, hardState.Term);
    }

    /// <summary>Checks a node after any change to it.</summary>
    /// <returns>Whether it has just been elected.</returns>
    public bool Observe(RaftNode node)
    {
        var seen = _seen[node.Id];
        var log = node.Log;
        if (log.Committed > seen.Committed)
        {
            for (var index = Math.Max(seen.Committed + 1, log.First); index <= log.Committed; index++)
            {
                Commit(node, index);
            }

            seen.Committed = log.Committed;
            Committed = Math.Max(Committed, log.Committed);
        }

        if (node.Role != RaftRole.Leader)
        {
            seen.LedTerm = 0;
            return false;
        }

        var isNew = seen.LedTerm != node.Term;
        if (isNew)
        {
            Elected(node);
        }
        else if (log.Last < seen.Last || (seen.Last >= log.First && log.TermAt(seen.Last) != seen.LastTerm))
        {
            Broken(RaftLaw.LeaderAppendOnly, $"n{node.Id} leads term {node.Term}, but its entry {seen.Last} changed");
        }

        (seen.Node, seen.LedTerm, seen.Last, seen.LastTerm) = (node, node.Term, log.Last, log.LastTerm);
        return isNew;
    }

    /// <summary>Checks entries that a node is about to write.</summary>
    public void Writes(RaftNode node, IReadOnlyList<Entry> entries)
    {
        foreach (var entry in entries)
        {
            var before = node.Log.TermAt(entry.Index - 1);
            if (!_entries.TryAdd((entry.Index, entry.Term), (before, entry)))
            {
                var (known, same) = _entries[(entry.Index, entry.Term)];
                if ((known is not null && before is not null && known != before)
                    || same.Kind != entry.Kind
                    || !same.Data.Span.SequenceEqual(entry.Data.Span))
                {
                    Broken(RaftLaw.LogMatching,
                        $"n{node.Id} has a different log than others at or before {entry}");
                }
            }
        }
    }

    /// <summary>Checks that a vote is on the disk when it is sent, without waiting for a crash to lose it.</summary>
    public void CheckVoteStored(Message message, HardState synced)
    {
        if (message is { Kind: MessageKind.VoteReply, Reject: false }
            && synced.Term <= message.Term && (synced.Term, synced.Vote) != (message.Term, message.To))
        {
            Broken(RaftLaw.NothingAcknowledgedLost, $"n{message.From} votes for n{message.To}, but stores {synced}");
        }
    }

    /// <summary>Checks a message when it is sent.</summary>
    public void Sends(Message message)
    {
        if (message.Kind == MessageKind.Vote)
        {
            if (_votes.Any(
                vote => vote.Key.Term == message.Term && vote.Value == vote.Key.Voter && vote.Value != message.From))
            {
                Reach(RaftCoveragePoint.RivalCandidates);
            }

            Vote(message.From, message.Term, message.From);
        }
        else if (message.Kind == MessageKind.VoteReply && !message.Reject)
        {
            Vote(message.From, message.Term, message.To);
        }
        else if (message is { Kind: MessageKind.PreVoteReply, Reject: true })
        {
            Reach(RaftCoveragePoint.PreVoteRefused);
        }
        else if (message is { Kind: MessageKind.AppendReply, Reject: true })
        {
            Reach(RaftCoveragePoint.AppendRefused);
        }
    }

    /// <summary>Checks an entry that a node has applied.</summary>
    public void Applied(ulong node, RaftState before, Entry entry, RaftState after)
    {
        if (entry.Index != before.Index + 1)
        {
            Broken(RaftLaw.StateMachineSafety, $"n{node} applied {entry} after {before.Index}");
        }

        if (_acknowledged.TryGetValue(entry.Index, out var acknowledged) && acknowledged.Term != entry.Term)
        {
            Broken(
                RaftLaw.NothingAcknowledgedLost,
                $"n{node} applied {entry}, though {acknowledged.Term}/{entry.Index} was acknowledged");
        }

        _applied.TryAdd(entry.Index, (entry.Term, after));
        CheckState(node, after);
    }

    /// <summary>Checks the state that a node has installed from a leader's snapshot.</summary>
    public void Installed(ulong node, RaftState before, RaftState after)
    {
        if (after.Index < before.Index)
        {
            Broken(RaftLaw.StateMachineSafety, $"n{node} went back from {before.Index} to a snapshot at {after.Index}");
        }

        CheckState(node, after);
    }

    /// <summary>Records that an entry's proposer was notified of its commit.</summary>
    public void Acknowledged(RaftNode node, Entry entry) =>
        _acknowledged.TryAdd(entry.Index, (entry.Term, node.Term));

    /// <summary>Records the start of a read.</summary>
    public void ReadRequested(ulong node, long context) => _readFloors[(node, context)] = Committed;

    /// <summary>Checks the answer to a read.</summary>
    public void ReadAnswered(ulong node, ReadState read)
    {
        if (_readFloors.TryGetValue((node, read.Context), out var floor) && read.Index < floor)
        {
            Broken(
                RaftLaw.LinearizableReads,
                $"n{node} got index {read.Index} for a read, but {floor} was committed when it was requested");
        }
    }

    /// <summary>Records a read at a leader that must confirm its leadership for it.</summary>
    public void RoundBegun(RaftNode leader, long context) =>
        _rounds[(leader.Id, context)] = (leader.Term, leader.Conf, [leader.Id]);

    /// <summary>Records that a message has arrived.</summary>
    public void Heard(Message message)
    {
        foreach (var round in _rounds.Where(round => round.Key.Node == message.From))
        {
            round.Value.Heard.Add(message.To);
        }
    }

    /// <summary>
    /// Checks that a majority has heard from a leader between a read and its answer. So no other leader has to be
    /// elected meanwhile.
    /// </summary>
    public void RoundEnded(RaftNode node, long context)
    {
        if (_rounds.Remove((node.Id, context), out var round) && round.Term == node.Term
            && ReferenceEquals(round.Conf, node.Conf)
            && round.Conf.Voters.Count(round.Heard.Contains) < Majority.Of(round.Conf.Voters.Count))
        {
            Broken(
                RaftLaw.LinearizableReads,
                $"n{node.Id} confirmed a read, since which only n{string.Join(" and n", round.Heard)} heard from it");
        }
    }

    private void Commit(RaftNode node, long index)
    {
        if (node.Log.TermAt(index) is not { } term)
        {
            return;
        }

        if (_committed.TryAdd(index, (term, node.Term)))
        {
            var later = _seen.Values.FirstOrDefault(seen =>
                seen.LedTerm > node.Term && seen.Node is { } leader
                && index >= leader.Log.First && leader.Log.TermAt(index) != term);
            if (later is { Node: { } elected })
            {
                Broken(
                    RaftLaw.LeaderCompleteness,
                    $"n{elected.Id} leads term {elected.Term} without {term}/{index}, which n{node.Id} knows to be "
                        + "committed");
            }
        }
        else if (_committed[index].Term != term)
        {
            Broken(
                RaftLaw.StateMachineSafety,
                $"n{node.Id} considers {term}/{index} committed, others {_committed[index].Term}/{index}");
        }
    }

    private void Elected(RaftNode node)
    {
        if (_leaders.TryGetValue(node.Term, out var other) && other != node.Id)
        {
            Broken(RaftLaw.ElectionSafety, $"n{node.Id} and n{other} lead term {node.Term}");
        }

        if (_leaders.Count > 0 && !_leaders.ContainsValue(node.Id))
        {
            Reach(RaftCoveragePoint.LeaderChanged);
        }

        _leaders[node.Term] = node.Id;
        if (Missing(node, _committed) is { } missing)
        {
            Broken(
                RaftLaw.LeaderCompleteness, $"n{node.Id} leads term {node.Term} without {missing}, which is committed");
        }

        if (Missing(node, _acknowledged) is { } lost)
        {
            Broken(
                RaftLaw.NothingAcknowledgedLost,
                $"n{node.Id} leads term {node.Term} without {lost}, which was acknowledged");
        }
    }

    private static string? Missing(RaftNode node, SortedDictionary<long, (long Term, long KnownIn)> entries)
    {
        foreach (var (index, (term, knownIn)) in entries)
        {
            if (knownIn < node.Term && index >= node.Log.First && node.Log.TermAt(index) != term)
            {
                return $"{term}/{index}";
            }
        }

        return null;
    }

    private void Vote(ulong voter, long term, ulong candidate)
    {
        if (!_votes.TryAdd((voter, term), candidate) && _votes[(voter, term)] != candidate)
        {
            Broken(
                RaftLaw.TermMonotonic,
                $"n{voter} voted in term {term} for n{_votes[(voter, term)]} and for n{candidate}");
        }
    }

    private void CheckState(ulong node, RaftState state)
    {
        if (_applied.TryGetValue(state.Index, out var known) && known.State != state)
        {
            Broken(RaftLaw.StateMachineSafety, $"n{node} has a different state than others at {state.Index}");
        }
    }

    private sealed class Seen
    {
        /// <summary>The node that leads in the term, or led last.</summary>
        public RaftNode? Node { get; set; }

        public long DurableTerm { get; set; }

        public long Committed { get; set; }

        public long LedTerm { get; set; }

        public long Last { get; set; }

        public long LastTerm { get; set; }
    }
}
