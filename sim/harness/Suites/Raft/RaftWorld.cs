using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Server.Node.Waiting;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Harness.Suites.Raft;

/// <summary>
/// Simulates a cluster of Raft nodes with their disks, messages, clients and faults, one step at a time.
/// </summary>
/// <remarks>
/// Time passes in rounds. In each round every node has a number of ticks, clients have a number of actions, and
/// sometimes a fault occurs. The order of these and of message deliveries is chosen, and the round ends when nothing
/// is left. Messages that take longer than a round are delayed explicitly. Processing a <see cref="Ready"/> is
/// atomic: others could not tell the difference, because they only see its messages, which are in flight either way.
/// </remarks>
internal sealed class RaftWorld : IEntropy
{
    private const int StepsMax = 20_000;

    /// <summary>The maximum number of election timeouts until the cluster converges.</summary>
    private const int TimeoutsMax = 60;

    /// <summary>The maximum number of deliveries and work items that may follow from one tick.</summary>
    private const int DrainMax = 5_000;

    /// <summary>The maximum number of steps in the whole healing phase.</summary>
    private const int HealingStepsMax = 40_000;

    /// <summary>The percentage of executions that lose a voter.</summary>
    private const int LossPercent = 30;

    private const int LeaderIsLostPercent = 60;

    /// <summary>The weight of each fault, in the order of <see cref="RaftFault"/>.</summary>
    private static readonly int[] Weights = [3, 5, 2, 7, 2, 4, 1, 3, 5, 1];

    /// <summary>The weights for executions that focus on logs: nodes often lose their latest writes.</summary>
    private static readonly int[] CrashWeights = [2, 14, 2, 7, 4, 2, 1, 2, 1, 1];

    /// <summary>
    /// The weights for executions that focus on late responses: nodes restart, and delayed messages arrive
    /// afterwards.
    /// </summary>
    private static readonly int[] LateWeights = [8, 0, 8, 0, 0, 0, 0, 1, 6, 0];

    private readonly ChoiceStream _choices;
    private readonly RaftScope _scope;
    private readonly RaftSettings _settings;
    private readonly Scheduler _lanes;
    private readonly SimProcess _outside;
    private readonly List<RaftMember> _members = [];
    private readonly List<Lane> _works = [];
    private readonly List<Lane> _clocks = [];
    private readonly Dictionary<ulong, SimProcess> _processes = [];
    private readonly Dictionary<(ulong From, ulong To), Lane> _links = [];
    private readonly RaftNetwork _network;
    private readonly RaftOracle _oracle;
    private readonly MessageBudget _messageBudget;
    private readonly Lane _clients;
    private readonly Lane _faults;
    private readonly List<Step> _enabled = [];
    private readonly List<Footprint> _touched = [];
    private readonly SendOrPostCallback _work;
    private readonly SendOrPostCallback _tick;
    private readonly SendOrPostCallback _arrive;
    private readonly SendOrPostCallback _act;
    private readonly SendOrPostCallback _fail;
    private readonly List<string> _story = [];
    private RandomWalk? _chance;
    private int _acts;
    private int _failures;
    private bool _isCalm;
    private bool _isOver;

    /// <summary>The number of node starts, which distinguishes restarts in place of a clock.</summary>
    private long _starts;

    private int _proposals;

    private long _lastTerm;
    private int _lastProposal;

    public RaftWorld(ChoiceStream choices, RaftScope scope)
    {
        _choices = choices;
        _scope = scope;
        _lanes = new Scheduler(choices);
        _outside = _lanes.NewProcess("outside");
        _clients = _lanes.NewLane(_outside, "clients", _outside.Resource);
        _faults = _lanes.NewLane(_outside, "faults", _outside.Resource);
        _network = new RaftNetwork(LaneOf);
        _oracle = new RaftOracle(() => Steps, law => Log($"BROKEN  {law}"));
        _messageBudget = new MessageBudget(what => _oracle.Broken(RaftLaw.Thrift, what));
        _work = state => Work(MemberOf(state));
        _tick = state => Tick(MemberOf(state));
        _arrive = state => Arrive((RaftFlight)(state ?? throw Invariant.Unreachable("The timer has no message.")));
        _act = _ => Act();
        _fail = _ => Fail();
        _settings = RaftSettings.Draw(choices, scope.Focus);
        var founders = new ConfState([.. Enumerable.Range(1, scope.Members).Select(id => (ulong)id)], []);
        var (hardState, snapshot) = RaftNode.Founding(founders, new RaftState(1, 0).Write());
        for (var id = 1UL; id <= (ulong)(scope.Members + RaftScope.Spares); id++)
        {
            var process = _lanes.NewProcess($"n{id}");
            _processes.Add(id, process);
            _works.Add(_lanes.NewLane(process, $"n{id} work", process.Resource));
            _clocks.Add(_lanes.NewLane(process, $"n{id} clock", process.Resource));
            var member = new RaftMember(id);
            if (founders.IsVoter(id))
            {
                member.Disk.Found(hardState, snapshot);
            }

            _members.Add(member);
            Guard(member, () => Start(member));
        }
    }

    public RaftOracle Oracle => _oracle;

    /// <summary>Whether the story is recorded.</summary>
    public bool KeepsStory => _scope.KeepsStory;

    public int Steps { get; private set; }

    /// <summary>The events, line by line, if the scope records them.</summary>
    public IReadOnlyList<string> Story => _story;

    /// <summary>The number of ticks from the end of all faults until the cluster converged.</summary>
    public int HealingTicks { get; private set; }

    /// <summary>Runs the execution until its end or the first fatal violation.</summary>
    public void Run()
    {
        if (_settings.WarmStart)
        {
            _isCalm = true;
            Guard(_members[0], () => _members[0].Node?.Campaign());
            Drain();
            _isCalm = false;
        }

        for (var round = 1; round <= _settings.Rounds && !_isOver; round++)
        {
            Log($"round {round}");
            BeginRound();
            while (!_isOver && Steps < StepsMax && TakeStep())
            {
            }
        }

        if (!_isOver)
        {
            Heal();
        }
    }

    /// <inheritdoc/>
    int IEntropy.Next(string site, int bound) =>
        _chance?.Choose(ChoiceKind.Entropy, site, bound) ?? _choices.Next(ChoiceKind.Entropy, site, bound);

    private void BeginRound()
    {
        foreach (var down in _members.Where(member => member.Node is null))
        {
            if (_choices.Next(ChoiceKind.Fault, "raft.restart", 3) < 2)
            {
                Restart(down);
            }
        }

        foreach (var member in Up)
        {
            member.Ticks = !_settings.Drifts
                ? 1
                : _choices.Next(ChoiceKind.Fault, "raft.drift", 5) switch { 1 => 0, 2 => 2, 3 => 4, _ => 1 };
        }

        _acts = 1 + _choices.Next(ChoiceKind.Workload, "raft.load", 3);
        _failures = _choices.Chance(ChoiceKind.Fault, "raft.unrest", _settings.FaultPercent)
            ? 1 + _choices.Next(ChoiceKind.Fault, "raft.failures", 2)
            : 0;
    }

    /// <returns>False when the round is over.</returns>
    private bool TakeStep()
    {
        _enabled.Clear();
        foreach (var member in _members)
        {
            if (member.Node?.HasReady == true)
            {
                Enable(_works[(int)member.Id - 1], _work, member);
            }
        }

        foreach (var flight in _network.Flights)
        {
            Enable(flight.Lane, _arrive, flight);
        }

        foreach (var member in _members)
        {
            if (member.Node is not null && member.Ticks > 0)
            {
                Enable(_clocks[(int)member.Id - 1], _tick, member);
            }
        }

        if (_acts > 0)
        {
            Enable(_clients, _act, this);
        }

        if (_failures > 0)
        {
            Enable(_faults, _fail, this);
        }

        if (_enabled.Count == 0)
        {
            return false;
        }

        var step = _enabled[_choices.NextStep(CollectionsMarshal.AsSpan(_enabled))];
        Steps++;
        step.Run();
        _touched.Clear();
        _touched.Add(step.Footprint);
        _choices.Taken(step, _touched);
        return true;
    }

    private void Enable(Lane lane, SendOrPostCallback callback, object state) => _enabled.Add(new Step(
        lane, callback, state, Steps, default, default, 0, new Footprint(lane.Resource, Writes: true)));

    private IEnumerable<RaftMember> Up => _members.Where(member => member.Node is not null);

    /// <summary>The leader of the latest term that has one.</summary>
    private RaftMember? Leader =>
        Up.Where(member => member.Node?.Role == RaftRole.Leader).MaxBy(member => member.Node?.Term);

    private RaftMember Find(ulong id) => _members[(int)id - 1];

    private static RaftMember MemberOf(object? state) =>
        (RaftMember)(state ?? throw Invariant.Unreachable("A step of a node has its node."));

    /// <summary>The lane of a message, which belongs to its recipient.</summary>
    private Lane LaneOf(ulong from, ulong to)
    {
        if (!_links.TryGetValue((from, to), out var lane))
        {
            lane = _lanes.NewLane(_processes[to], $"n{from} to n{to}", _processes[to].Resource);
            _links.Add((from, to), lane);
        }

        return lane;
    }

    private int Choose(ChoiceKind kind, string site, int bound) => _isCalm ? 0 : _choices.Next(kind, site, bound);

    /// <summary>
    /// Runs code of a node. An exception breaks a law and ends the execution, because the node's state is then
    /// undefined.
    /// </summary>
    private void Guard(RaftMember member, Action action)
    {
        try
        {
            action();
            if (member.Node is { } node && _oracle.Look(node))
            {
                Log($"  n{node.Id} leads term {node.Term}");
                if (member.TransferTerm == node.Term)
                {
                    _oracle.Reach(RaftMark.TransferDone);
                }
            }
        }
        catch (Exception failure) when (failure is not ReplayDivergedException)
        {
            _oracle.Broken(RaftLaw.InvariantHeld, $"n{member.Id}: {failure.Message}");
            Log($"  n{member.Id} fails: {failure.Message}");
            _isOver = true;
        }
    }

    private void Log([InterpolatedStringHandlerArgument("")] ref RaftLine line)
    {
        if (KeepsStory)
        {
            _story.Add(line.ToStringAndClear());
        }
    }

    // --- What a machine does: ticks, messages, and the work that its node hands out.

    private void Start(RaftMember member)
    {
        var options = new RaftOptions
        {
            Id = member.Id,
            ElectionTicks = _settings.ElectionTicks,
            PreVote = _settings.PreVote,
            CheckQuorum = _settings.CheckQuorum || _scope.ReadMode == ReadMode.Lease,
            ReadMode = _scope.ReadMode,
            MessageBytesMax = _settings.MessageBytesMax,
            InflightMax = _settings.InflightMax,
            CommittedBytesMax = _settings.CommittedBytesMax,
        };
        var numbers = _scope.NumbersReadsFromOne
            ? RaftMember.FromOne()
            : new BootUniqueIds(++_starts, this, "raft.read");
        member.Start(options, this, numbers);
        if (member.Node is { } node)
        {
            _oracle.Started(node, member.State);
        }
    }

    private void Tick(RaftMember member)
    {
        member.Ticks--;
        Log($"n{member.Id} ticks");
        Guard(member, () =>
        {
            if (member.Node is not { } node)
            {
                return;
            }

            var led = node.Role == RaftRole.Leader;
            node.Tick();
            if (led && node.Role != RaftRole.Leader)
            {
                _oracle.Reach(RaftMark.QuorumLost);
            }
        });
    }

    private void Arrive(RaftFlight flight)
    {
        _network.Take(flight);
        var message = flight.Message;
        if (_network.IsBlocked(message.From, message.To) || Find(message.To).Node is null)
        {
            Lose(message);
            return;
        }

        var fate = Choose(ChoiceKind.Fault, "raft.fate", 100);
        if (fate >= 100 - _settings.DropPercent)
        {
            Lose(message);
            return;
        }

        fate += _settings.DropPercent;
        if (!flight.WasHeld && fate >= 100 - _settings.HoldPercent)
        {
            Log($"{message}  delayed");
            _network.Hold(flight);
            return;
        }

        fate += _settings.HoldPercent;
        if (!flight.IsCopy && fate >= 100 - _settings.RepeatPercent)
        {
            _network.Repeat(flight);
        }

        Deliver(flight);
    }

    private void Deliver(RaftFlight flight)
    {
        var message = flight.Message;
        var to = Find(message.To);
        Log($"{message}{(flight.IsCopy ? "  duplicate" : "")}");
        _choices.Note(unchecked(((ulong)message.Kind << 56)
            ^ ((ulong)message.Term << 40) ^ ((ulong)message.Index << 20) ^ (message.From << 8) ^ message.To));
        Guard(to, () =>
        {
            if (to.Node is not { } node)
            {
                return;
            }

            if (flight.IsCopy)
            {
                _oracle.Reach(RaftMark.Duplicate);
            }

            if (flight.WasHeld && message.Term > 0 && message.Term < node.Term)
            {
                _oracle.Reach(RaftMark.LateMessage);
            }

            if (message.Kind == MessageKind.ReadIndex && IsPostponing(node))
            {
                _oracle.Reach(RaftMark.ReadPostponed);
            }

            _messageBudget.Arrives(message, node.Log);
            node.Step(message);
        });
        if (message.Kind == MessageKind.InstallSnapshot)
        {
            var from = Find(message.From);
            Guard(from, () => from.Node?.ReportSnapshot(message.To, arrived: true));
        }
    }

    /// <summary>Loses a message. Its sender is notified if it was a snapshot, and sometimes otherwise.</summary>
    private void Lose(Message message)
    {
        Log($"{message}  lost");
        var from = Find(message.From);
        if (message.Kind == MessageKind.InstallSnapshot)
        {
            _oracle.Reach(RaftMark.SnapshotLost);
            Guard(from, () => from.Node?.ReportSnapshot(message.To, arrived: false));
        }
        else if (message.Kind == MessageKind.Append && Choose(ChoiceKind.Fault, "raft.unreachable", 2) == 1)
        {
            _oracle.Reach(RaftMark.Unreachable);
            Guard(from, () => from.Node?.ReportUnreachable(message.To));
        }
    }

    private static bool IsPostponing(RaftNode node) =>
        node.Role == RaftRole.Leader && node.Log.TermAt(node.Log.Committed) != node.Term;

    /// <summary>
    /// Takes a <see cref="Ready"/> and processes it, up to the point at which the machine is to crash.
    /// </summary>
    private void Work(RaftMember member) => Guard(member, () =>
    {
        if (member.Node is not { } node)
        {
            return;
        }

        var ready = node.Ready();
        var crash = ready.MustSync || ready.Committed.Count > 0 ? member.CrashAt : null;
        _oracle.Writes(node, ready.Entries);
        Send(member, ready.Messages);
        if (crash == RaftCrash.BeforeWrite)
        {
            _oracle.Reach(RaftMark.CrashBeforeWrite);
            Crash(member, "before it writes");
            return;
        }

        var replaces = TryWrite(member, ready);
        if (_settings.AppliesEarly && !TryApply(member, node, ready, crash))
        {
            return;
        }

        if (crash == RaftCrash.BeforeSync || (replaces && crash == RaftCrash.WhileReplacing))
        {
            _oracle.Reach(replaces ? RaftMark.CrashWhileReplacing : RaftMark.CrashBeforeSync);
            Crash(member, "before it syncs");
            return;
        }

        if (ready.MustSync)
        {
            member.Disk.Sync();
            _oracle.Durable(member.Id, member.Disk.HardState);
        }

        if (ready.Snapshot is { } snapshot)
        {
            var state = RaftState.Read(snapshot.Data);
            _oracle.Reach(RaftMark.SnapshotInstalled);
            _oracle.Installed(member.Id, member.State, state);
            member.State = state;
        }

        if (crash == RaftCrash.BeforeSend)
        {
            _oracle.Reach(RaftMark.CrashBeforeSend);
            Crash(member, "before it sends");
            return;
        }

        Send(member, ready.MessagesAfterSync);
        if (!_settings.AppliesEarly && !TryApply(member, node, ready, crash))
        {
            return;
        }

        Answer(member, node, ready.Reads);
        node.Advance();
    });

    /// <returns>Whether existing entries were replaced.</returns>
    private bool TryWrite(RaftMember member, Ready ready)
    {
        if (ready.HardState is { } hardState && (ready.MustSync || _settings.WritesCommits))
        {
            member.Disk.Write(hardState);
        }

        if (ready.Snapshot is { } snapshot)
        {
            member.Disk.Write(snapshot);
        }

        var replaced = false;
        foreach (var entry in ready.Entries)
        {
            replaced |= member.Disk.Write(entry);
        }

        if (replaced)
        {
            _oracle.Reach(RaftMark.ConflictTruncated);
        }

        if (ready.MustSync)
        {
            Log($"  n{member.Id} writes {ready.HardState} {ready.Snapshot} [{string.Join(", ", ready.Entries)}]");
        }

        return replaced;
    }

    private void Send(RaftMember member, IReadOnlyList<Message> messages)
    {
        foreach (var message in messages)
        {
            var sent = message;
            if (message.Kind == MessageKind.InstallSnapshot && member.Disk.Snapshot is { } snapshot)
            {
                // Only the storage has the data, and it may have a newer snapshot by now.
                sent = message with { Snapshot = snapshot };
            }
            else if (message is { Kind: MessageKind.Vote, Transfer: true })
            {
                member.TransferTerm = message.Term;
            }

            _oracle.Sends(sent);
            _oracle.CheckVoteStored(sent, member.Disk.HardState);
            _messageBudget.Sends(sent);
            _network.Send(sent);
        }
    }

    /// <returns>False when the machine crashed in between.</returns>
    private bool TryApply(RaftMember member, RaftNode node, Ready ready, RaftCrash? crash)
    {
        var left = crash == RaftCrash.WhileApplying && ready.Committed.Count > 0
            ? Choose(ChoiceKind.Fault, "raft.applied", ready.Committed.Count)
            : int.MaxValue;
        foreach (var entry in ready.Committed)
        {
            if (left-- == 0)
            {
                _oracle.Reach(RaftMark.CrashWhileApplying);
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
        _oracle.Applied(member.Id, before, entry, member.State);
        Log($"  n{member.Id} applies {entry}");
        if (entry.Kind == EntryKind.ConfChange)
        {
            ApplyChange(node, ConfChange.Read(entry.Data));
        }
        else if (!entry.Data.IsEmpty && member.Waiting.Remove(BinaryPrimitives.ReadInt32LittleEndian(entry.Data.Span)))
        {
            _oracle.Acknowledged(node, entry);
            if (node.Role != RaftRole.Leader)
            {
                _oracle.Reach(RaftMark.ForwardedAcknowledged);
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

        if (Up.Any(other => other.Node?.Term > node.Term))
        {
            _oracle.Reach(RaftMark.ChangeDuringElection);
        }

        if (change.Kind == ConfChangeKind.AddVoter && node.Conf.Learners.Contains(change.Node))
        {
            _oracle.Reach(RaftMark.LearnerPromoted);
        }

        if (change.Kind == ConfChangeKind.Remove && change.Node == node.Id && node.Role == RaftRole.Leader)
        {
            _oracle.Reach(RaftMark.LeaderRemoved);
        }

        node.ApplyConfChange(change);
        Log($"  n{node.Id} has members {node.Conf}");
    }

    private void Answer(RaftMember member, RaftNode node, IReadOnlyList<ReadState> reads)
    {
        foreach (var read in reads)
        {
            if (member.Reading.Remove(read.Context))
            {
                Log($"  n{member.Id} may serve read {read.Context} at {read.Index}");
                _oracle.ReadAnswered(member.Id, read);
                _oracle.Reach(node.Role == RaftRole.Leader ? RaftMark.ReadConfirmed : RaftMark.FollowerRead);
            }
        }
    }

    private void Crash(RaftMember member, string when)
    {
        var unsynced = member.Disk.Unsynced;
        var kept = Choose(ChoiceKind.Fault, "raft.kept", unsynced + 1);
        if (kept > 0 && kept < unsynced)
        {
            _oracle.Reach(RaftMark.TornWrite);
        }

        Log($"  n{member.Id} crashes {when}; {kept} of {unsynced} unsynced writes survive");
        if (member.Reading.Count > 0)
        {
            _oracle.Reach(RaftMark.ReadLost);
        }

        member.Crash(kept);
    }

    // --- What clients and operators request.

    private void Act()
    {
        _acts--;
        var act = (RaftAct)Draw(ChoiceKind.Workload, "raft.act", _settings.Acts);
        RaftMember[] up = act == RaftAct.Read
            ? [.. Up.OrderBy(member => member.Node is { Role: RaftRole.Leader } node ? node.Term : long.MaxValue)]
            : [.. Up.OrderByDescending(member => member == Leader)];
        if (up.Length == 0)
        {
            return;
        }

        // Half of the time choose the leader, since the others only forward requests; for reads a deposed leader, if
        // there is one. Any node may take a snapshot.
        var place = Choose(ChoiceKind.Workload, "raft.at", 2 * up.Length);
        var member = up[place >= up.Length ? place - up.Length : act == RaftAct.Compact ? place : 0];
        Guard(member, () =>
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
                Propose(member, node, 1 + Choose(ChoiceKind.Workload, "raft.batch", 3));
                break;
            case RaftAct.Read:
                Read(member, node);
                break;
            case RaftAct.Change:
                Change(node);
                break;
            case RaftAct.Transfer:
                var to = (ulong)(1 + Choose(ChoiceKind.Workload, "raft.node", _scope.Members));
                Log($"n{node.Id} is asked to transfer leadership to n{to}");
                node.TransferLeader(to);
                break;
            case RaftAct.Compact:
                Compact(member, node);
                break;
            case RaftAct.Campaign:
                Log($"n{node.Id} is told to campaign");
                node.Campaign();
                break;
            default:
                throw Invariant.Unreachable("Every act is covered.");
        }
    }

    private void Propose(RaftMember member, RaftNode node, int count)
    {
        var commands = new List<ReadOnlyMemory<byte>>();
        for (var i = 0; i < count; i++)
        {
            var bytes = new byte[sizeof(int)];
            BinaryPrimitives.WriteInt32LittleEndian(bytes, ++_proposals);
            commands.Add(bytes);
            member.Waiting.Add(_proposals);
        }

        Log($"n{node.Id} gets {count} proposal{(count == 1 ? "" : "s")}");
        if (!node.Propose(commands))
        {
            _oracle.Reach(RaftMark.ProposalDropped);
        }

        if (node.Role == RaftRole.Leader
            && _members.Any(other => node.ProgressOf(other.Id)?.Inflights.IsFull == true))
        {
            _oracle.Reach(RaftMark.WindowFull);
        }
    }

    private void Read(RaftMember member, RaftNode node)
    {
        Log($"n{node.Id} gets a read request");
        if (IsPostponing(node))
        {
            _oracle.Reach(RaftMark.ReadPostponed);
        }

        var number = member.ReadNumbers.Next();
        _oracle.ReadRequested(node.Id, number);
        if (node.ReadIndex(number))
        {
            member.Reading.Add(number);
        }
    }

    private void Change(RaftNode node)
    {
        var kind = Choose(ChoiceKind.Workload, "raft.change", 5) switch
        {
            0 or 3 => ConfChangeKind.AddVoter,
            1 => ConfChangeKind.AddLearner,
            _ => ConfChangeKind.Remove,
        };

        // Half of the time choose a node that the change affects: add a spare one, or remove a member.
        var id = (ulong)(1 + Choose(ChoiceKind.Workload, "raft.node", _members.Count));
        Log($"n{node.Id} gets the proposal {kind} n{id}");
        node.ProposeConfChange(new ConfChange(kind, id, default));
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
        var keepFrom = snapshot.Index + 1 - Draw(ChoiceKind.Workload, "raft.keep", [4, 2, 1]);
        Log($"n{node.Id} takes a {snapshot} and keeps entries from {keepFrom}");
        member.Disk.Save(snapshot, keepFrom);
        node.Compact(snapshot, keepFrom);
        _oracle.Reach(RaftMark.Compacted);
    }

    /// <summary>Draws an index with probabilities given by weights.</summary>
    private int Draw(ChoiceKind kind, string site, ReadOnlySpan<int> weights)
    {
        var sum = 0;
        foreach (var weight in weights)
        {
            sum += weight;
        }

        var point = Choose(kind, site, sum);
        var place = 0;
        while (point >= weights[place])
        {
            point -= weights[place++];
        }

        return place;
    }

    // --- What fails.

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

    private void Fail()
    {
        _failures--;
        var member = Pick();
        var weights = _settings.Focus switch
        {
            RaftFocus.Logs => CrashWeights,
            RaftFocus.LateReads => LateWeights,
            _ => Weights,
        };
        switch ((RaftFault)Draw(ChoiceKind.Fault, "raft.fault", weights))
        {
            case RaftFault.Crash when member.Node is not null:
                Log($"n{member.Id} loses power");
                Crash(member, "between steps");
                break;
            case RaftFault.CrashInWork when member.Node is not null:
                member.CrashAt = (RaftCrash)Choose(ChoiceKind.Fault, "raft.crash-at", 5);
                break;
            case RaftFault.Restart or RaftFault.Crash or RaftFault.CrashInWork:
                foreach (var down in _members.Where(down => down.Node is null))
                {
                    Restart(down);
                }

                break;
            case RaftFault.IsolateLeader when Leader is { } leader:
                Isolate(leader);
                break;
            case RaftFault.IsolateLeader or RaftFault.Isolate:
                Isolate(member);
                break;
            case RaftFault.Split:
                Split(1 + Choose(ChoiceKind.Fault, "raft.sides", (1 << _members.Count) - 2));
                break;
            case RaftFault.OneWay:
                var other = Pick();
                if (other != member)
                {
                    Log($"messages from n{member.Id} to n{other.Id} are lost from now on");
                    _network.Block(member.Id, other.Id);
                    _oracle.Reach(RaftMark.OneWay);
                }

                break;
            case RaftFault.Unblock:
                if (_network.HasBlocked)
                {
                    Log($"all links work again");
                    _network.Unblock();
                }

                break;
            case RaftFault.Release:
                if (_network.HasHeld)
                {
                    Log($"delayed messages are in flight again");
                    _network.Release();
                }

                break;
            case RaftFault.LoseAll:
                Log($"all messages in flight from and to n{member.Id} are lost");
                foreach (var message in _network.TakeAllOf(member.Id))
                {
                    Lose(message);
                }

                break;
            default:
                throw Invariant.Unreachable("Every failure is covered.");
        }
    }

    /// <summary>Draws a node; half of the time the leader, if there is one.</summary>
    private RaftMember Pick()
    {
        var place = Choose(ChoiceKind.Fault, "raft.whom", 2 * _members.Count);
        return place < _members.Count ? _members[place] : Leader ?? _members[place - _members.Count];
    }

    /// <summary>
    /// Partitions a node. Half of the time this heals the other partitions, so that a node that was away encounters
    /// what has changed.
    /// </summary>
    private void Isolate(RaftMember member)
    {
        if (Choose(ChoiceKind.Fault, "raft.moves", 2) == 0)
        {
            _network.Unblock();
        }

        var isMuted = Choose(ChoiceKind.Fault, "raft.hears", 3) == 2;
        Log($"n{member.Id} is {(isMuted ? "unable to send" : "partitioned")}");
        _oracle.Reach(isMuted ? RaftMark.OneWay : RaftMark.Isolated);
        foreach (var other in _members.Where(other => other != member))
        {
            _network.Block(member.Id, other.Id);
            if (!isMuted)
            {
                _network.Block(other.Id, member.Id);
            }
        }
    }

    /// <summary>Splits the network into two partitions. The nodes whose bit is set form one of them.</summary>
    private void Split(int sides)
    {
        _network.Unblock();
        bool IsLeft(RaftMember member) => ((sides >> (int)(member.Id - 1)) & 1) == 1;
        Log($"the network is partitioned: {Names(_members.Where(IsLeft))} and "
            + $"{Names(_members.Where(one => !IsLeft(one)))}");
        _oracle.Reach(RaftMark.Split);
        foreach (var one in _members)
        {
            foreach (var other in _members.Where(other => IsLeft(other) != IsLeft(one)))
            {
                _network.Block(one.Id, other.Id);
            }
        }
    }

    private static string Names(IEnumerable<RaftMember> members) =>
        string.Join(' ', members.Select(member => $"n{member.Id}"));

    private void Restart(RaftMember member)
    {
        Log($"n{member.Id} restarts with {member.Disk.HardState}");
        _oracle.Reach(RaftMark.Restarted);
        Guard(member, () => Start(member));
    }

    // --- The end: everything works again, and the cluster must too.

    /// <remarks>
    /// No choices are made any more, so election timeouts come from a separate generator: if they were equal,
    /// candidates could block each other forever, which is why Raft randomizes them. A removed node that has not
    /// learned of its removal may campaign forever, which check-quorum protects the others from. Without
    /// check-quorum, such a node only ticks while some voter still counts on it, but it always responds: when two
    /// voters become one, the removed node may be the only one that knows.
    /// </remarks>
    private void Heal()
    {
        Log($"all faults are healed");
        var loss = DrawLoss();
        _choices.Freeze();
        _chance = new RandomWalk(1);
        _isCalm = true;
        _network.Unblock();
        _network.Release();
        foreach (var member in _members)
        {
            member.CrashAt = null;
            if (member.Node is null)
            {
                Restart(member);
            }
        }

        Drain();
        RaftNode[] nodes = [.. Up.Select(member => member.Node).OfType<RaftNode>()];
        _messageBudget.Begin(
            nodes.Max(static node => node.Term), nodes.SelectMany(static node => TermsOf(node.Log)).Distinct().Count());
        var stepsMax = Steps + HealingStepsMax;
        var ticksMax = TimeoutsMax * _settings.ElectionTicks;
        for (HealingTicks = 1; HealingTicks <= ticksMax && Steps < stepsMax && !_isOver; HealingTicks++)
        {
            var conf = LatestConf();
            foreach (var member in _members.Where(member => _settings.CheckQuorum || IsNeeded(member.Id, conf)))
            {
                member.Ticks = 1;
                Tick(member);
                Drain();
            }

            ProposeLast();
            Drain();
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

        if (!_isOver)
        {
            var states = Up.Select(member =>
                $"n{member.Id} {member.Node?.Role} term {member.Node?.Term} applied {member.State.Index}");
            _oracle.Broken(
                RaftLaw.Convergence,
                $"after {HealingTicks} ticks the members {LatestConf()} do not agree: {string.Join(", ", states)}");
        }
    }

    /// <summary>Lets the cluster idle without proposals, which must not cause any activity except heartbeats.</summary>
    private void Rest(ConfState conf)
    {
        RaftMember[] members = [.. _members.Where(member => conf.Contains(member.Id))];
        TickAll();
        _messageBudget.Rest();
        var ticks = 2 * _settings.ElectionTicks;
        for (var left = ticks; left > 0 && !_isOver; left--)
        {
            TickAll();
        }

        _messageBudget.CheckRest(ticks, members.Length);

        void TickAll()
        {
            foreach (var member in members)
            {
                member.Ticks = 1;
                Tick(member);
                Drain();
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
        conf.Contains(id) || conf.Voters.Any(voter => Find(voter).Node?.Conf.IsVoter(id) == true);

    private ConfState LatestConf() =>
        Up.MaxBy(member => member.State.Index)?.Node?.Conf ?? ConfState.Empty;

    /// <summary>Makes every new leader propose one final command.</summary>
    private void ProposeLast()
    {
        if (Leader is { Node: { } node } leader && node.Term > _lastTerm)
        {
            Guard(leader, () =>
            {
                var isTaken = node.Log.Last;
                Propose(leader, node, 1);
                if (node.Log.Last > isTaken)
                {
                    (_lastTerm, _lastProposal) = (node.Term, _proposals);
                }
            });
        }
    }

    private bool HasConverged(ConfState conf, RaftMember? except)
    {
        RaftMember[] members = [.. _members.Where(member => conf.Contains(member.Id) && member != except)];
        return _lastProposal > 0
            && Leader is { } leader
            && members.Contains(leader)
            && !leader.Waiting.Contains(_lastProposal)
            && leader.Node?.Term == _lastTerm
            && members.All(member => member.State == leader.State && conf.Equals(member.Node?.Conf));
    }

    /// <summary>Processes all pending work and messages, oldest first.</summary>
    private void Drain()
    {
        for (var left = DrainMax; left > 0 && !_isOver; left--)
        {
            if (_members.Find(member => member.Node?.HasReady == true) is { } busy)
            {
                Work(busy);
            }
            else if (_network.Flights.Count > 0)
            {
                var flight = _network.Flights[0];
                _network.Take(flight);
                Deliver(flight);
            }
            else
            {
                return;
            }

            Steps++;
        }
    }

    // --- After the end: one voter is lost, and the others must go on.

    /// <summary>Draws the loss early, because no choices are made any more when it happens.</summary>
    private (bool Happens, bool IsLeader) DrawLoss() => (
        _choices.Chance(ChoiceKind.Addition, "raft.loss", LossPercent),
        _choices.Chance(ChoiceKind.Addition, "raft.loses-leader", LeaderIsLostPercent));

    /// <summary>
    /// Crashes a voter permanently if at least two others remain. They must elect a leader that can commit.
    /// </summary>
    private void Lose(bool isLeader)
    {
        var conf = LatestConf();
        if (conf.Voters.Count < 3 || Leader is not { } leader)
        {
            return;
        }

        var lost = isLeader ? leader : Find(conf.Voters.First(voter => voter != leader.Id));
        Crash(lost, "for good");
        (_lastProposal, _lastTerm) = (0, 0);
        var ticksMax = HealingTicks + (TimeoutsMax * _settings.ElectionTicks);
        for (; HealingTicks <= ticksMax && !_isOver; HealingTicks++)
        {
            foreach (var member in Up.Where(member => conf.Contains(member.Id)).ToArray())
            {
                member.Ticks = 1;
                Tick(member);
                Drain();
            }

            ProposeLast();
            Drain();
            if (HasConverged(LatestConf(), lost))
            {
                return;
            }
        }

        if (!_isOver)
        {
            _oracle.Broken(
                RaftLaw.Available,
                $"n{lost.Id} is lost, but the other members of {conf} commit nothing in {TimeoutsMax} time-outs");
        }
    }
}
