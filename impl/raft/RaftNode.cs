using Vigil.Seams;

namespace Vigil.Raft;

/// <summary>
/// A node of a Raft cluster, as a state machine: its input is ticks and messages, its output <see cref="Raft.Ready"/>
/// values.
/// </summary>
/// <remarks>
/// The node does no I/O and runs nothing in the background. The caller's loop passes input (<see cref="Tick"/>,
/// <see cref="Step"/>, <see cref="Propose(ReadOnlyMemory{byte})"/>, <see cref="ReadIndex"/>) and, while
/// <see cref="HasReady"/> is true, calls <see cref="Ready"/>, processes the result, and calls <see cref="Advance"/>.
/// There must be no input between the two. Not thread-safe. Implements Ongaro and Ousterhout, "In Search of an
/// Understandable Consensus Algorithm", and Ongaro's thesis for pre-votes, reads and leadership transfers.
/// </remarks>
internal sealed class RaftNode
{
    /// <summary>The index of the snapshot with which all initial members of a cluster start.</summary>
    public const long FoundingIndex = 1;

    private readonly RaftOptions _options;
    private readonly IEntropy _entropy;
    private readonly RaftLog _log;
    private readonly SortedList<ulong, Progress> _progress = [];
    private readonly Dictionary<ulong, bool> _votes = [];

    private long _term;
    private ulong _vote;
    private int _electionElapsed;
    private int _electionTimeout;
    private int _heartbeatElapsed;

    /// <summary>The node's vote for itself, which counts once it is durable; null if none is pending.</summary>
    private MessageKind? _selfVote;

    /// <summary>
    /// The index of the last membership change in the log. No other one is appended until it is applied.
    /// </summary>
    private long _changeIndex;

    /// <summary>The target of a leadership transfer; 0 if there is none.</summary>
    private ulong _transferee;

    private readonly ReadIndexQueue _readQueue = new();
    private readonly List<ReadState> _reads = [];

    private readonly List<Message> _messages = [];
    private readonly List<Message> _messagesAfterSync = [];

    /// <inheritdoc cref="Raft.Ready.Loss"/>
    private LogLoss? _loss;

    /// <summary>The last hard state that was returned to be persisted.</summary>
    private HardState _saved;

    /// <summary>The <see cref="Raft.Ready"/> that the caller is processing; null if there is none.</summary>
    private Ready? _pendingReady;

    /// <summary>Creates a node from its persisted state.</summary>
    /// <param name="options">The configuration.</param>
    /// <param name="entropy">Draws the election timeouts.</param>
    /// <param name="hardState">The persisted hard state; the default value for a new node.</param>
    /// <param name="snapshot">
    /// The latest persisted snapshot, which the application has loaded; null if there is none.
    /// </param>
    /// <param name="entries">
    /// All persisted entries after the snapshot, and optionally some before it, without gaps.
    /// </param>
    /// <remarks>
    /// All initial members of a cluster start with the same snapshot; see <see cref="Founding"/>. A node that joins
    /// later starts without one, and receives it from the leader.
    /// </remarks>
    public RaftNode(
        RaftOptions options,
        IEntropy entropy,
        HardState hardState,
        Snapshot? snapshot,
        IReadOnlyList<Entry> entries)
    {
        Invariant.Holds(options.Id != 0, "The node's ID is 0.");
        Invariant.Holds(options.ElectionTicks > options.HeartbeatTicks, "Heartbeats are not faster than elections.");
        _options = options;
        _entropy = entropy;
        _log = new RaftLog(snapshot, entries, hardState.Commit);
        (_term, _vote) = (hardState.Term, hardState.Vote);
        _saved = new HardState(_term, _vote, _log.Committed);
        UseConf(snapshot?.Conf ?? ConfState.Empty);
        BecomeFollower(_term, leader: 0);
    }

    /// <summary>Creates the initial state of a new cluster, which must be the same on all its members.</summary>
    /// <param name="conf">The initial members.</param>
    /// <param name="data">The application's initial state.</param>
    public static (HardState HardState, Snapshot Snapshot) Founding(ConfState conf, ReadOnlyMemory<byte> data) =>
        (new HardState(1, 0, FoundingIndex), new Snapshot(FoundingIndex, 1, conf, data));

    /// <summary>The ID of this node.</summary>
    public ulong Id => _options.Id;

    /// <summary>The role of this node in its term.</summary>
    public RaftRole Role { get; private set; }

    /// <summary>The current term.</summary>
    public long Term => _term;

    /// <summary>The leader of the current term, as far as this node knows; 0 if it knows none.</summary>
    public ulong Leader { get; private set; }

    /// <summary>The members according to the applied configuration.</summary>
    public ConfState Conf { get; private set; } = ConfState.Empty;

    /// <summary>The node's log, for inspection only.</summary>
    public RaftLog Log => _log;

    /// <summary>The <see cref="Raft.Ready.Messages"/> of the next output, for inspection only.</summary>
    public IReadOnlyList<Message> Unsent => _messages;

    /// <summary>The node's current status.</summary>
    public RaftStatus Status => new(
        Id,
        Role,
        _term,
        Leader,
        _log.Committed,
        _log.Applied,
        Conf,
        Role != RaftRole.Leader
            ? []
            : [.. _progress.Where(pair => pair.Key != Id).Select(pair =>
                new FollowerStatus(
                    pair.Key, pair.Value.Match, Conf.Learners.Contains(pair.Key), pair.Value.RecentActive))]);

    /// <summary>
    /// Gets the leader's view of a follower; null if the node is unknown, or this node is not the leader.
    /// </summary>
    public Progress? ProgressOf(ulong node) => Role == RaftRole.Leader ? _progress.GetValueOrDefault(node) : null;

    /// <summary>
    /// Whether the node has no vote and has not heard from a leader for an election timeout. True for one tick after
    /// each further timeout.
    /// </summary>
    public bool HearsNobody =>
        !Conf.IsVoter(Id) && _electionElapsed > 0 && _electionElapsed % _options.ElectionTicks == 0;

    /// <summary>
    /// Whether no tick has passed since the node began to wait: for its leader, for votes, or for a quorum.
    /// </summary>
    public bool HasJustResetTimer => _electionElapsed == 0;

    /// <summary>Whether this node is passing its leadership to another node.</summary>
    public bool IsTransferring => _transferee != 0;

    private bool IsPromotable => Conf.IsVoter(Id) && _log.Pending is null;

    /// <summary>Advances the node's clock by one tick.</summary>
    public void Tick()
    {
        EnsureNoPendingReady();
        _electionElapsed++;
        if (Role == RaftRole.Leader)
        {
            TickLeader();
        }
        else if (_electionElapsed >= _electionTimeout)
        {
            if (IsPromotable)
            {
                _electionElapsed = 0;
                Campaign();
            }
            else
            {
                // The node can't start an election, but has lost contact to its leader.
                Leader = 0;
            }
        }
    }

    /// <summary>Counts a node as alive, like a heartbeat or its reply, but without any effect on replication.</summary>
    /// <param name="node">The leader or a follower. Any other node is ignored.</param>
    /// <param name="term">The node's term. A contact from another term is ignored.</param>
    /// <returns>Whether the node is this node's leader, which expects a contact in return.</returns>
    public bool ReportContact(ulong node, long term)
    {
        EnsureNoPendingReady();
        if (term == _term && node == Leader)
        {
            _electionElapsed = 0;
            return true;
        }

        if (term == _term && ProgressOf(node) is { } progress)
        {
            progress.RecentActive = true;
        }

        return false;
    }

    private void TickLeader()
    {
        _heartbeatElapsed++;
        if (_electionElapsed >= _options.ElectionTicks)
        {
            _electionElapsed = 0;
            AbortTransfer();
            if (_options.CheckQuorum && !TakeQuorumActive())
            {
                BecomeFollower(_term, leader: 0);
                return;
            }
        }

        if (_heartbeatElapsed >= _options.HeartbeatTicks)
        {
            _heartbeatElapsed = 0;
            SendHeartbeats();
        }
    }

    /// <summary>Whether a majority has responded since the last call.</summary>
    private bool TakeQuorumActive()
    {
        var active =
            Majority.Reached(Conf.Voters, node => node == Id || _progress[node].RecentActive ? 1 : 0) == 1;
        foreach (var progress in _progress.Values)
        {
            progress.RecentActive = false;
        }

        return active;
    }

    /// <summary>
    /// Handles a message from another node. Messages from nodes that are not members need no special treatment, since
    /// their terms are checked.
    /// </summary>
    public void Step(Message message)
    {
        EnsureNoPendingReady();
        Invariant.Holds(message.To == Id, "The message is addressed to another node.");
        if (!AcceptTerm(message))
        {
            return;
        }

        switch (message.Kind)
        {
            case MessageKind.PreVote:
            case MessageKind.Vote:
                HandleVote(message);
                break;
            case MessageKind.PreVoteReply:
            case MessageKind.VoteReply:
                HandleVoteReply(message);
                break;
            case MessageKind.Append:
                AcceptLeader(message);
                HandleAppend(message);
                break;
            case MessageKind.Heartbeat:
                AcceptLeader(message);
                HandleHeartbeat(message);
                break;
            case MessageKind.InstallSnapshot:
                AcceptLeader(message);
                HandleSnapshot(message);
                break;
            case MessageKind.AppendReply:
                HandleAppendReply(message);
                break;
            case MessageKind.HeartbeatReply:
                HandleHeartbeatReply(message);
                break;
            case MessageKind.Propose:
                HandlePropose(message);
                break;
            case MessageKind.ReadIndex:
                HandleReadIndex(message);
                break;
            case MessageKind.ReadIndexReply:
                _reads.Add(new ReadState(message.Context, message.Index));
                break;
            case MessageKind.TransferLeader:
                HandleTransfer(message);
                break;
            case MessageKind.TimeoutNow:
                HandleTimeoutNow();
                break;
            default:
                throw Invariant.Unreachable("Unknown kind of message.");
        }
    }

    /// <summary>Section 5.1: every message has a term, and messages with an earlier term are rejected.</summary>
    /// <returns>Whether to handle the message.</returns>
    private bool AcceptTerm(Message message)
    {
        var isVote = message.Kind is MessageKind.Vote or MessageKind.PreVote;
        if (message.Term == 0 || message.Term == _term)
        {
            return true;
        }

        if (message.Term > _term)
        {
            if (isVote && !message.Transfer && HasRecentLeader)
            {
                return false;
            }

            // A pre-vote, and a granted reply to it, has a term that has not started yet.
            if (message.Kind != MessageKind.PreVote && !(message.Kind == MessageKind.PreVoteReply && !message.Reject))
            {
                BecomeFollower(message.Term, IsOfLeader(message.Kind) ? message.From : 0);
            }

            return true;
        }

        if (IsOfLeader(message.Kind))
        {
            // A rejected candidacy may have left this node with a higher term than a working leader: make it step
            // down.
            Send(new Message
            {
                Kind = MessageKind.AppendReply,
                To = message.From,
                Reject = true,
                Index = message.Index,
            });
        }
        else if (isVote)
        {
            // Tell a candidate with an earlier term the current one. Otherwise it might never learn it, if no other
            // node contacts it.
            var kind = message.Kind == MessageKind.Vote ? MessageKind.VoteReply : MessageKind.PreVoteReply;
            Send(new Message { Kind = kind, To = message.From, Reject = true });
        }

        return false;
    }

    private static bool IsOfLeader(MessageKind kind) =>
        kind is MessageKind.Append or MessageKind.Heartbeat or MessageKind.InstallSnapshot;

    /// <summary>
    /// Whether the node heard from a leader so recently that an election would only be disruptive (section 6).
    /// </summary>
    private bool HasRecentLeader => _options.CheckQuorum && Leader != 0 && _electionElapsed < _options.ElectionTicks;

    private void AcceptLeader(Message message)
    {
        Invariant.Holds(Role != RaftRole.Leader, "The term has a second leader.");
        if (Role != RaftRole.Follower)
        {
            BecomeFollower(_term, message.From);
        }

        _electionElapsed = 0;
        Leader = message.From;
    }

    private void Reset(long term)
    {
        if (_term != term)
        {
            (_term, _vote) = (term, 0);
        }

        Leader = 0;
        _votes.Clear();
        _selfVote = null;
        _electionElapsed = 0;
        _heartbeatElapsed = 0;
        _electionTimeout = _options.ElectionTicks + _entropy.Next("raft.election", _options.ElectionTicks);
        _transferee = 0;
        _readQueue.Clear();
        foreach (var node in _progress.Keys.ToList())
        {
            _progress[node] = new Progress(_log.Last + 1, _options.MaxInflight);
        }
    }

    private void BecomeFollower(long term, ulong leader)
    {
        Reset(term);
        Role = RaftRole.Follower;
        Leader = leader;
    }

    // --- Leader election: sections 5.2 and 5.4.1.

    /// <summary>
    /// Starts an election immediately, unless the node is the leader, can't vote, or must apply a membership change
    /// first.
    /// </summary>
    public void Campaign()
    {
        EnsureNoPendingReady();
        if (CanCampaign)
        {
            Campaign(_options.PreVote ? MessageKind.PreVote : MessageKind.Vote, transfer: false);
        }
    }

    /// <remarks>
    /// A committed membership change that the node has not applied may have changed the majority. Waiting for it
    /// ensures that the node's configuration is never outdated by more than one change.
    /// </remarks>
    private bool CanCampaign => Role != RaftRole.Leader && IsPromotable && !HasUnappliedChange;

    /// <summary>Whether a membership change is committed, but not applied.</summary>
    public bool HasUnappliedChange
    {
        get
        {
            for (var index = _log.Applied + 1; index <= _log.Committed; index++)
            {
                if (_log[index].Kind == EntryKind.ConfChange)
                {
                    return true;
                }
            }

            return false;
        }
    }

    private void Campaign(MessageKind kind, bool transfer)
    {
        Invariant.Holds(!HasUnappliedChange, "The node campaigned with an unapplied membership change.");
        if (kind == MessageKind.Vote)
        {
            Reset(_term + 1);
            Role = RaftRole.Candidate;
            _vote = Id;
        }
        else
        {
            Reset(_term);
            Role = RaftRole.PreCandidate;
        }

        _selfVote = kind;
        foreach (var node in Conf.Voters.Where(node => node != Id))
        {
            SendAfterSync(new Message
            {
                Kind = kind,
                To = node,
                Term = kind == MessageKind.Vote ? _term : _term + 1,
                Index = _log.Last,
                LogTerm = _log.LastTerm,
                Transfer = transfer,
            });
        }
    }

    private void HandleVote(Message message)
    {
        var isFree = _vote == message.From
            || (_vote == 0 && Leader == 0)
            || (message.Kind == MessageKind.PreVote && message.Term > _term);
        var isUpToDate = _log.IsUpToDate(message.Index, message.LogTerm);
        var granted = isFree && isUpToDate && Role != RaftRole.Leader;
        if (granted && message.Kind == MessageKind.Vote)
        {
            _electionElapsed = 0;
            _vote = message.From;
        }

        var committed = _log.TermAt(_log.Committed);
        SendAfterSync(new Message
        {
            Kind = message.Kind == MessageKind.Vote ? MessageKind.VoteReply : MessageKind.PreVoteReply,
            To = message.From,
            Term = granted ? message.Term : _term,
            Index = committed is null ? 0 : _log.Committed,
            LogTerm = committed ?? 0,
            Reject = !granted,
        });
    }

    private void HandleVoteReply(Message message)
    {
        LearnCommitted(message);
        var waitsFor = Role switch
        {
            RaftRole.PreCandidate => MessageKind.PreVoteReply,
            RaftRole.Candidate => MessageKind.VoteReply,
            RaftRole.Follower or RaftRole.Leader => default,
            _ => throw Invariant.Unreachable("Unknown role."),
        };
        if (message.Kind == waitsFor)
        {
            Count(message.From, !message.Reject);
        }
    }

    /// <summary>Adopts another node's commit index, if the logs match there.</summary>
    /// <remarks>
    /// For example, a leader that was one of two voters has removed itself, and is the only node that knows this to
    /// be committed. Its log is longer, so the other node's candidacy is rejected, and would need that vote forever
    /// if it didn't learn the commit index.
    /// </remarks>
    private void LearnCommitted(Message message)
    {
        if (message.LogTerm > 0
            && message.Index > _log.Committed
            && _log.Matches(message.Index, message.LogTerm))
        {
            _log.CommitTo(message.Index);
            if (Role is RaftRole.PreCandidate or RaftRole.Candidate && HasUnappliedChange)
            {
                BecomeFollower(_term, leader: 0);
            }
        }
    }

    private void Count(ulong voter, bool granted)
    {
        _votes.TryAdd(voter, granted);
        switch (Majority.Vote(Conf.Voters, _votes))
        {
            case VoteResult.Won when Role == RaftRole.PreCandidate:
                Campaign(MessageKind.Vote, transfer: false);
                break;
            case VoteResult.Won:
                BecomeLeader();
                break;
            case VoteResult.Lost:
                BecomeFollower(_term, leader: 0);
                break;
            case VoteResult.Pending:
                break;
            default:
                throw Invariant.Unreachable("Unknown result of a vote.");
        }
    }

    private void BecomeLeader()
    {
        Invariant.Holds(Role == RaftRole.Candidate, "A node that is not a candidate was elected.");
        Reset(_term);
        Role = RaftRole.Leader;
        Leader = Id;

        // The log may have a membership change of an earlier term, so accept no new one until all entries are
        // applied.
        _changeIndex = _log.Last;

        // Section 8: a leader knows the commit index only once an entry of its own term is committed.
        AppendAsLeader([new Entry(_term, 0, EntryKind.Normal, default)]);
        SendAppends();
    }

    /// <summary>
    /// Starts an election at the request of a leader that transfers its leadership. The log is known to be up to
    /// date, so no pre-vote is needed.
    /// </summary>
    private void HandleTimeoutNow()
    {
        if (CanCampaign)
        {
            Campaign(MessageKind.Vote, transfer: true);
        }
    }

    /// <summary>Counts the node's vote for itself, now that it is durable.</summary>
    private void CountSelfVote()
    {
        if (_selfVote is not { } kind)
        {
            return;
        }

        Invariant.Holds(
            Role == (kind == MessageKind.Vote ? RaftRole.Candidate : RaftRole.PreCandidate),
            "Only a candidate has a pending vote for itself.");
        _selfVote = null;
        Count(Id, granted: true);
    }

    // --- Handles messages from the leader.

    private void HandleAppend(Message message)
    {
        if (message.Index < _log.Committed)
        {
            // Committed entries are the same on all nodes: report the commit index, so that the leader continues from
            // there.
            AckAppend(message.From, _log.Committed);
            return;
        }

        if (!_log.Matches(message.Index, message.LogTerm))
        {
            var (hint, hintTerm) = _log.FindByTerm(Math.Min(message.Index, _log.Last), message.LogTerm);
            SendAfterSync(new Message
            {
                Kind = MessageKind.AppendReply,
                To = message.From,
                Index = message.Index,
                Reject = true,
                RejectHint = hint,
                LogTerm = hintTerm,
            });
            return;
        }

        _log.Merge(message.Entries);
        var last = message.Index + message.Entries.Count;

        // Beyond the entries of this message, the log may still have conflicting entries from an earlier leader.
        _log.CommitTo(Math.Min(message.Commit, last));
        AckAppend(message.From, last);
    }

    private void AckAppend(ulong leader, long index)
    {
        var ack = new Message { Kind = MessageKind.AppendReply, To = leader, Index = index };
        SendAfterSync(ack);
    }

    /// <remarks>
    /// The leader has limited the commit index to what this follower has acknowledged. If the log lacks that entry, it
    /// was restored from an earlier copy, and may even contain entries that were replaced since.
    /// </remarks>
    private void HandleHeartbeat(Message message)
    {
        var reply = new Message { Kind = MessageKind.HeartbeatReply, To = message.From, Context = message.Context };

        // The term is absent if the leader has compacted the entry, or is of an earlier version. A log that ends in
        // the leader's term is a prefix of the leader's log.
        var hasTerm = message.LogTerm > 0;
        var isMatch = hasTerm ? _log.Matches(message.Commit, message.LogTerm) : _log.LastTerm == _term;
        var isReplaced = hasTerm && !isMatch && message.Commit > _log.Committed;
        if (message.Commit > _log.Last || isReplaced)
        {
            _loss = new LogLoss(Id, message.Commit);
            reply = reply with { Reject = true, Index = message.Commit };
        }
        else if (isMatch)
        {
            _log.CommitTo(message.Commit);
        }

        Send(reply);
    }

    private void HandleSnapshot(Message message)
    {
        var snapshot = message.Snapshot ?? throw new InvalidDataException("A snapshot message has no snapshot.");
        if (snapshot.Index <= _log.Committed)
        {
            AckAppend(message.From, _log.Committed);
            return;
        }

        if (_log.Matches(snapshot.Index, snapshot.Term) && _log.Pending is null)
        {
            // The log already has all of these entries; only the commit index is new.
            _log.CommitTo(snapshot.Index);
            AckAppend(message.From, snapshot.Index);
            return;
        }

        _log.Restore(snapshot);
        UseConf(snapshot.Conf);
        AckAppend(message.From, snapshot.Index);
    }

    // --- Log replication by the leader: section 5.3.

    /// <summary>Proposes a command.</summary>
    /// <returns>
    /// False if the proposal was dropped, because there is no leader or it is transferring its leadership. True does
    /// not guarantee success: the proposal may still be lost silently. It has succeeded once it is in
    /// <see cref="Raft.Ready.Committed"/>.
    /// </returns>
    public bool Propose(ReadOnlyMemory<byte> data) => Propose([new Entry(0, 0, EntryKind.Normal, data)]);

    /// <summary>
    /// Proposes several commands in this order, in as few messages as their size allows; see the other overload.
    /// </summary>
    public bool Propose(IReadOnlyList<ReadOnlyMemory<byte>> commands) =>
        Propose([.. commands.Select(data => new Entry(0, 0, EntryKind.Normal, data))]);

    /// <summary>Proposes a membership change.</summary>
    /// <returns>
    /// See <see cref="Propose(ReadOnlyMemory{byte})"/>; also false if this node is the leader and has not applied the
    /// previous change.
    /// </returns>
    public bool ProposeConfChange(ConfChange change) =>
        Propose([new Entry(0, 0, EntryKind.ConfChange, change.Write())]);

    private bool Propose(IReadOnlyList<Entry> entries)
    {
        EnsureNoPendingReady();
        if (Role == RaftRole.Leader)
        {
            return TryAppendAsLeader(entries);
        }

        if (Leader == 0)
        {
            return false;
        }

        foreach (var part in Parts(entries, _options.MaxMessageBytes))
        {
            Send(new Message { Kind = MessageKind.Propose, To = Leader, Entries = part });
        }

        return true;
    }

    /// <summary>Splits the entries into parts up to the size limit, each with at least one entry.</summary>
    private static IEnumerable<IReadOnlyList<Entry>> Parts(IReadOnlyList<Entry> entries, long maxSize)
    {
        List<Entry> part = [];
        var size = 0L;
        foreach (var entry in entries)
        {
            size += entry.Size;
            if (size > maxSize && part.Count > 0)
            {
                yield return part;
                (part, size) = ([], entry.Size);
            }

            part.Add(entry);
        }

        yield return part;
    }

    /// <summary>
    /// Handles a follower's proposal. It is never forwarded again, so it is lost if the leader has changed.
    /// </summary>
    private void HandlePropose(Message message)
    {
        if (Role == RaftRole.Leader)
        {
            TryAppendAsLeader(message.Entries);
        }
    }

    private bool TryAppendAsLeader(IReadOnlyList<Entry> entries)
    {
        var hasChange = entries.Any(entry => entry.Kind == EntryKind.ConfChange);
        if (_transferee != 0
            || !_progress.ContainsKey(Id)
            || (hasChange && _changeIndex > _log.Applied))
        {
            return false;
        }

        AppendAsLeader(entries);
        SendAppends();
        return true;
    }

    private void AppendAsLeader(IReadOnlyList<Entry> entries)
    {
        foreach (var entry in entries)
        {
            var appended = entry with { Term = _term, Index = _log.Last + 1 };
            _log.Append(appended);
            if (entry.Kind == EntryKind.ConfChange)
            {
                _changeIndex = appended.Index;
            }
        }
    }

    /// <summary>Counts the leader's own log, up to the last durable entry.</summary>
    private void CountSelf(long persisted)
    {
        if (Role == RaftRole.Leader
            && _progress.TryGetValue(Id, out var self) && self.TryMatch(persisted) && TryCommit())
        {
            SendAppends();
        }
    }

    /// <summary>Section 5.4.2: a leader commits only entries of its own term by counting replicas.</summary>
    private bool TryCommit()
    {
        var index = Majority.Reached(Conf.Voters, node => _progress[node].Match);
        if (index <= _log.Committed || (_log.TermAt(index) != _term))
        {
            return false;
        }

        _log.CommitTo(index);
        ReleasePostponedReads();
        return true;
    }

    private void SendAppends()
    {
        foreach (var (node, progress) in _progress)
        {
            if (node != Id)
            {
                TrySendAppend(node, progress, evenIfEmpty: true);
            }
        }
    }

    /// <summary>Sends a follower the next entries, or a snapshot if they were compacted.</summary>
    /// <returns>Whether a message was sent.</returns>
    private bool TrySendAppend(ulong node, Progress progress, bool evenIfEmpty) =>
        !progress.IsPaused && TrySendNext(node, progress, evenIfEmpty);

    /// <summary>Like <see cref="TrySendAppend"/>, even if the follower is paused.</summary>
    private bool TrySendNext(ulong node, Progress progress, bool evenIfEmpty)
    {
        var before = progress.Next - 1;
        if (_log.TermAt(before) is not { } term || progress.Next < _log.First)
        {
            return TrySendSnapshot(node, progress);
        }

        var entries = progress.Next > _log.Last ? [] : _log.Slice(progress.Next, _log.Last, _options.MaxMessageBytes);
        if (entries.Count == 0 && !evenIfEmpty)
        {
            return false;
        }

        Send(new Message
        {
            Kind = MessageKind.Append,
            To = node,
            Index = before,
            LogTerm = term,
            Entries = entries,
            Commit = _log.Committed,
        });
        progress.Sent(entries.Count, before + entries.Count);
        return true;
    }

    private bool TrySendSnapshot(ulong node, Progress progress)
    {
        if (!progress.RecentActive || _log.Snapshot is not { } snapshot)
        {
            return false;
        }

        progress.BecomeSnapshot(snapshot.Index);
        Send(new Message { Kind = MessageKind.InstallSnapshot, To = node, Snapshot = snapshot });
        return true;
    }

    private void HandleAppendReply(Message message)
    {
        if (Role != RaftRole.Leader || !_progress.TryGetValue(message.From, out var progress))
        {
            return;
        }

        progress.RecentActive = true;
        if (message.Reject)
        {
            var hint = message.LogTerm > 0
                ? _log.FindByTerm(Math.Min(message.RejectHint, _log.Last), message.LogTerm).Index
                : message.RejectHint;
            if (progress.TryBack(message.Index, hint))
            {
                if (progress.State == ProgressState.Replicate)
                {
                    progress.BecomeProbe();
                }

                TrySendAppend(message.From, progress, evenIfEmpty: true);
            }

            return;
        }

        Invariant.Holds(message.Index <= _log.Last, "A follower matches entries that its leader does not have.");
        var wasPaused = progress.IsPaused;
        if (!progress.TryMatch(message.Index)
            && !(progress.Match == message.Index && progress.State == ProgressState.Probe))
        {
            return;
        }

        switch (progress.State)
        {
            case ProgressState.Probe:
                progress.BecomeReplicate();
                break;
            case ProgressState.Snapshot when progress.Match + 1 >= _log.First:
                progress.BecomeProbe();
                progress.BecomeReplicate();
                break;
            case ProgressState.Replicate:
                progress.Inflights.FreeTo(message.Index);
                break;
            case ProgressState.Snapshot:
                break;
            default:
                throw Invariant.Unreachable("Unknown state of a follower.");
        }

        if (TryCommit())
        {
            SendAppends();
        }
        else if (wasPaused)
        {
            TrySendAppend(message.From, progress, evenIfEmpty: true);
        }

        while (TrySendAppend(message.From, progress, evenIfEmpty: false))
        {
            // Each iteration fills one message; the limit of unacknowledged messages ends the loop.
        }

        FinishTransfer(message.From, progress);
    }

    private void SendHeartbeats()
    {
        foreach (var (node, progress) in _progress)
        {
            if (node != Id)
            {
                var commit = Math.Min(progress.Match, _log.Committed);
                Send(new Message
                {
                    Kind = MessageKind.Heartbeat,
                    To = node,
                    Commit = commit,
                    LogTerm = _log.TermAt(commit) ?? 0,
                    Context = LastRead,
                });
            }
        }
    }

    private void HandleHeartbeatReply(Message message)
    {
        if (Role != RaftRole.Leader || !_progress.TryGetValue(message.From, out var progress))
        {
            return;
        }

        progress.RecentActive = true;
        progress.ProbeSent = false;
        if (progress.State == ProgressState.Replicate && progress.Inflights.IsFull)
        {
            // The replies to all messages in the window may have been lost, so allow one more.
            progress.Inflights.FreeFirst();
        }

        if (message.Reject && progress.TryForgetMatch(message.Index))
        {
            _loss = new LogLoss(message.From, message.Index);
        }

        if (progress.Match < _log.Last)
        {
            TrySendAppend(message.From, progress, evenIfEmpty: true);
        }

        progress.ReadAck = Math.Max(progress.ReadAck, message.Context);
        ReleaseReads();
    }

    /// <summary>
    /// Reports that the transport failed to deliver a message to <paramref name="node"/>: everything unacknowledged
    /// counts as lost.
    /// </summary>
    public void ReportUnreachable(ulong node)
    {
        EnsureNoPendingReady();
        if (ProgressOf(node) is { State: ProgressState.Replicate } progress)
        {
            progress.BecomeProbe();
        }
    }

    /// <summary>Sends a follower all entries that it wasn't sent yet, even if its window is full.</summary>
    /// <remarks>The entries then arrive even if the log is compacted. The caller must bound their size.</remarks>
    public void SendRemaining(ulong node)
    {
        EnsureNoPendingReady();
        while (ProgressOf(node) is { State: ProgressState.Replicate } progress
            && TrySendNext(node, progress, evenIfEmpty: false))
        {
            // Each iteration fills one message.
        }
    }

    /// <summary>Reports the outcome of sending a snapshot.</summary>
    /// <param name="node">The receiver.</param>
    /// <param name="arrived">False if it failed; the snapshot is sent again as soon as the follower responds.</param>
    public void ReportSnapshot(ulong node, bool arrived)
    {
        EnsureNoPendingReady();
        if (ProgressOf(node) is not { State: ProgressState.Snapshot } progress)
        {
            return;
        }

        if (!arrived)
        {
            progress.SnapshotFailed();
        }

        progress.BecomeProbe();

        // Either way, wait for the follower: its reply, or that to the next heartbeat, continues the replication.
        progress.ProbeSent = true;
    }

    // --- Membership changes and leadership transfers.
    //
    // In the paper, a membership change takes effect as soon as it is in the log; here, as in etcd, when it is applied.
    // That needs two rules: a leader does not append a change before it has applied the previous one, and a node does
    // not campaign before it has applied all committed changes.
    //
    // For example, change C2 follows C1. The leader that appends C2 has applied C1, so C1 is committed, and every
    // message with C2 says so. Before C2 is committed, a majority has it; all of these nodes know that C1 is committed,
    // and apply it before they campaign. So majorities that are in use at the same time differ by at most one change,
    // and overlap.

    /// <summary>
    /// Applies a committed membership change. Must be called for each one, in order, before <see cref="Advance"/>.
    /// </summary>
    /// <returns>The new members.</returns>
    public ConfState ApplyConfChange(ConfChange change)
    {
        UseConf(Conf.With(change));
        if (Role != RaftRole.Leader)
        {
            return Conf;
        }

        if (!Conf.IsVoter(Id))
        {
            // The node led until its own removal was committed, and is no longer a member.
            BecomeFollower(_term, leader: 0);
            return Conf;
        }

        if (TryCommit())
        {
            SendAppends();
        }
        else
        {
            foreach (var (node, progress) in _progress.Where(pair => pair.Key != Id))
            {
                TrySendAppend(node, progress, evenIfEmpty: false);
            }
        }

        if (_transferee != 0 && !Conf.IsVoter(_transferee))
        {
            AbortTransfer();
        }

        ReleaseReads();
        return Conf;
    }

    private void UseConf(ConfState conf)
    {
        Conf = conf;
        foreach (var node in _progress.Keys.Where(node => !conf.Contains(node)).ToList())
        {
            _progress.Remove(node);
        }

        foreach (var node in conf.Voters.Concat(conf.Learners).Where(node => !_progress.ContainsKey(node)))
        {
            // Marked as active, so that the leader does not step down before the new member could respond.
            _progress[node] = new Progress(Math.Max(_log.Last, 1), _options.MaxInflight) { RecentActive = true };
        }
    }

    /// <summary>Starts a leadership transfer to <paramref name="node"/> (section 3.10 of the thesis).</summary>
    /// <remarks>
    /// Proposals are dropped meanwhile. If it does not succeed within an election timeout, the leader continues.
    /// </remarks>
    /// <returns>False if the request was dropped, because there is no leader.</returns>
    public bool TransferLeader(ulong node)
    {
        EnsureNoPendingReady();
        var message =
            new Message { Kind = MessageKind.TransferLeader, To = Role == RaftRole.Leader ? Id : Leader, Node = node };
        if (Role == RaftRole.Leader)
        {
            HandleTransfer(message);
        }
        else if (Leader != 0)
        {
            Send(message);
        }

        return Leader != 0;
    }

    private void HandleTransfer(Message message)
    {
        if (Role != RaftRole.Leader || message.Node == Id || message.Node == _transferee || !Conf.IsVoter(message.Node))
        {
            return;
        }

        _transferee = message.Node;
        _electionElapsed = 0;
        var progress = _progress[message.Node];
        if (progress.Match == _log.Last)
        {
            FinishTransfer(message.Node, progress);
        }
        else
        {
            TrySendAppend(message.Node, progress, evenIfEmpty: true);
        }
    }

    private void FinishTransfer(ulong node, Progress progress)
    {
        if (_transferee == node && progress.Match == _log.Last)
        {
            Send(new Message { Kind = MessageKind.TimeoutNow, To = node });
        }
    }

    private void AbortTransfer() => _transferee = 0;

    // --- Linearizable reads without a log entry: section 6.4 of Ongaro's thesis.

    /// <summary>The number of the last read for which heartbeats were sent; 0 if there was none.</summary>
    public long LastReadSequence => _readQueue.LastSequence;

    private long LastRead => _readQueue.HasPending ? _readQueue.LastSequence : 0;

    /// <summary>
    /// Requests the read index: the index that must be applied before a linearizable read that starts now.
    /// </summary>
    /// <param name="context">
    /// The caller's number for the read, not 0. The result with this number is in <see cref="Ready.Reads"/>. There
    /// may be none, if the leader changes or a message is lost: retry then.
    /// </param>
    /// <returns>False if the request was dropped, because there is no leader.</returns>
    public bool ReadIndex(long context)
    {
        EnsureNoPendingReady();
        if (Role == RaftRole.Leader)
        {
            HandleReadIndex(new Message { Kind = MessageKind.ReadIndex, To = Id, From = Id, Context = context });
            return true;
        }

        if (Leader == 0)
        {
            return false;
        }

        Send(new Message { Kind = MessageKind.ReadIndex, To = Leader, Context = context });
        return true;
    }

    private void HandleReadIndex(Message message)
    {
        if (Role != RaftRole.Leader)
        {
            return;
        }

        if (_log.TermAt(_log.Committed) != _term)
        {
            // Section 8: the commit index is not known before an entry of this term is committed.
            _readQueue.Postpone(message.From, message.Context);
            return;
        }

        BeginRead(message.From, message.Context);
    }

    private void BeginRead(ulong from, long context)
    {
        if (_options.ReadMode == ReadMode.Lease
            || (Conf.Voters.Count == 1 && Conf.IsVoter(Id)))
        {
            Answer(from, context, _log.Committed);
            return;
        }

        _readQueue.Add(from, context, _log.Committed);
        SendHeartbeats();
    }

    private void ReleasePostponedReads()
    {
        if (!_readQueue.HasPostponed || _log.TermAt(_log.Committed) != _term)
        {
            return;
        }

        while (_readQueue.TryTakePostponed(out var read))
        {
            BeginRead(read.From, read.Context);
        }
    }

    private void ReleaseReads()
    {
        if (!_readQueue.HasPending)
        {
            return;
        }

        var confirmed = Majority.Reached(Conf.Voters, node => node == Id ? long.MaxValue : _progress[node].ReadAck);
        while (_readQueue.TryTakeConfirmed(confirmed, out var read))
        {
            Answer(read.From, read.Context, read.Index);
        }
    }

    private void Answer(ulong from, long context, long index)
    {
        if (from == Id)
        {
            _reads.Add(new ReadState(context, index));
        }
        else
        {
            Send(new Message { Kind = MessageKind.ReadIndexReply, To = from, Context = context, Index = index });
        }
    }

    // --- The node's output: messages to send, state to persist, and entries to apply.

    /// <summary>The current term, vote and commit index.</summary>
    public HardState Hard => new(_term, _vote, DurableCommit);

    /// <summary>The commit index, limited to durable entries.</summary>
    /// <remarks>
    /// After a crash during a write, the hard state may be persisted without the entries. If its commit index covered
    /// them, the entries that they should have replaced would count as committed.
    /// </remarks>
    private long DurableCommit => _log.Pending is null ? Math.Min(_log.Committed, _log.Persisted) : _saved.Commit;

    /// <summary>Whether there is output to process.</summary>
    public bool HasReady => _pendingReady is null
        && (_messages.Count > 0
            || _messagesAfterSync.Count > 0
            || _reads.Count > 0
            || _selfVote is not null
            || Hard != _saved
            || _log.Pending is not null
            || _log.Persisted < _log.Last
            || ApplyTo > _log.Applied);

    /// <summary>
    /// The last index to apply. Only entries that are durable on this node are applied, so that this can happen while
    /// later entries are written.
    /// </summary>
    private long ApplyTo =>
        _log.Pending is null && !IsApplyingPaused ? Math.Min(_log.Committed, _log.Persisted) : _log.Applied;

    /// <summary>Whether committed entries are withheld from the output.</summary>
    public bool IsApplyingPaused { get; set; }

    /// <summary>Gets the output to process. No other method may be called before <see cref="Advance"/>.</summary>
    public Ready Ready()
    {
        EnsureNoPendingReady();
        var hard = Hard;
        var persisted = _log.Persisted;
        var isNewTerm = hard.Term != _saved.Term || hard.Vote != _saved.Vote;
        var mustSync = isNewTerm || persisted < _log.Last || _log.Pending is not null;
        var ready = new Ready
        {
            Messages = [.. _messages],
            HardState = hard == _saved && !mustSync ? null : hard,
            Snapshot = _log.Pending,
            Entries = persisted < _log.Last ? _log.Slice(persisted + 1, _log.Last) : [],
            MustSync = mustSync,
            MessagesAfterSync = [.. _messagesAfterSync],
            Committed = ApplyTo > _log.Applied ? _log.Slice(_log.Applied + 1, ApplyTo, _options.MaxCommittedBytes) : [],
            Reads = [.. _reads],
            Loss = _loss,
        };
        _loss = null;
        _messages.Clear();
        _messagesAfterSync.Clear();
        _reads.Clear();
        _saved = hard;
        _pendingReady = ready;
        return ready;
    }

    /// <summary>Reports that the last <see cref="Ready"/> was processed: persisted, sent and applied.</summary>
    /// <param name="unapplied">The number of last committed entries that were left for a later output.</param>
    public void Advance(int unapplied = 0)
    {
        var done = _pendingReady ?? throw Invariant.Unreachable("Advance was called without Ready.");
        _pendingReady = null;
        if (done.Snapshot is { } snapshot)
        {
            _log.RestoreDone(snapshot);
        }

        if (done.Committed.Count > 0)
        {
            _log.AppliedTo(done.Committed[^1].Index - unapplied);
        }

        if (done.Entries.Count > 0)
        {
            _log.PersistedTo(done.Entries[^1].Index);
        }

        CountSelfVote();
        CountSelf(_log.Persisted);
    }

    /// <summary>
    /// Reports that storage has a new snapshot of the application, so that entries in the log can be removed.
    /// </summary>
    /// <param name="snapshot">At an applied index. Its data are not kept here.</param>
    /// <param name="keepFrom">
    /// The first entry to keep, for followers that are slightly behind; limited to the snapshot's index + 1.
    /// </param>
    public void Compact(Snapshot snapshot, long keepFrom)
    {
        EnsureNoPendingReady();
        _log.Compact(snapshot, keepFrom);
    }

    private void EnsureNoPendingReady() =>
        Invariant.Holds(_pendingReady is null, "The node was called between Ready and Advance.");

    private void Send(Message message) => _messages.Add(Stamp(message));

    private void SendAfterSync(Message message) => _messagesAfterSync.Add(Stamp(message));

    private Message Stamp(Message message)
    {
        Invariant.Holds(message.To != Id && message.To != 0, "The message is not addressed to another member.");
        var isPassedOn = message.Kind is MessageKind.Propose or MessageKind.ReadIndex or MessageKind.TransferLeader;
        return message with { From = Id, Term = message.Term != 0 || isPassedOn ? message.Term : _term };
    }
}
