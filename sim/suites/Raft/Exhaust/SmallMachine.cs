using System.Buffers.Binary;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>One machine of a small cluster: a disk that survives crashes, the real node, and an application.</summary>
/// <remarks>
/// After each event, everything that the node's <see cref="Ready"/> values request is done at once, in the order of a
/// real member. No other event needs to interleave: the node accepts no input in the meantime, and others only see
/// its messages, which are in flight either way. The behavior is a function of the inputs and the answers to its
/// choices, without randomness.
/// </remarks>
internal sealed class SmallMachine : IEntropy
{
    private readonly RaftOptions _options;
    private readonly RaftDisk _disk = new();
    private readonly List<Message> _sent = [];
    private readonly List<ReadState> _reads = [];
    private RaftNode? _node;
    private RaftState _state;
    private bool _canCrash;
    private ulong _draws;

    /// <param name="options">The options of the node.</param>
    /// <param name="founders">The initial members. A machine that is not among them starts empty.</param>
    /// <param name="canCrash">Whether the machine may crash, at most once.</param>
    public SmallMachine(RaftOptions options, ConfState founders, bool canCrash)
    {
        _options = options;
        _canCrash = canCrash;
        if (founders.IsVoter(options.Id))
        {
            _disk.Found(founders);
        }

        Start();
    }

    public ulong Id => _options.Id;

    /// <summary>The machine's past actions.</summary>
    public PastActions PastActions { get; } = new();

    /// <summary>The node since the last restart.</summary>
    public RaftNode Node => _node ?? throw Invariant.Unreachable("The machine has no node.");

    /// <summary>
    /// The store; null when the scope has none. A crash would lose it, so machines with a store never crash.
    /// </summary>
    public SmallStore? Store { get; init; }

    /// <summary>The state of the application.</summary>
    public RaftState State => _state;

    /// <summary>The messages sent since the last clear, in order.</summary>
    public IReadOnlyList<Message> Sent => _sent;

    /// <summary>The answers to reads since the last clear.</summary>
    public IReadOnlyList<ReadState> Reads => _reads;

    /// <summary>
    /// Whether election timeouts are randomized, which convergence at the end requires. Otherwise nothing is random.
    /// </summary>
    public bool Draws { get; set; }

    /// <summary>The parts of the state that the search hashes.</summary>
    public IReadOnlyList<object?> Parts => [
        _node, _disk, _state.Index, _state.Hash, _canCrash, PastActions, Store?.Parts,
    ];

    public void Clear()
    {
        _sent.Clear();
        _reads.Clear();
    }

    /// <summary>Processes an event and everything that follows from it on this machine.</summary>
    /// <param name="what">The event.</param>
    /// <param name="message">The message, if one arrives.</param>
    /// <param name="choose">Returns a number below its argument: 0 to continue, otherwise the kind of crash.</param>
    public void Feed(SmallEvent what, Message? message, Func<int, int> choose)
    {
        switch (what.Kind)
        {
            case SmallKind.Arrive:
                Node.Step(message ?? throw Invariant.Unreachable("The event has no message."));
                break;
            case SmallKind.TimeOut:
                Node.Campaign();
                break;
            case SmallKind.Beat:
                Tick();
                break;
            case SmallKind.Propose:
                var command = new byte[sizeof(int)];
                BinaryPrimitives.WriteInt32LittleEndian(command, what.Argument);
                Node.Propose(command);
                break;
            case SmallKind.Remove:
                Node.ProposeConfChange(new ConfChange(ConfChangeKind.Remove, (ulong)what.Argument, default));
                break;
            case SmallKind.AddLearner:
                Node.ProposeConfChange(new ConfChange(ConfChangeKind.AddLearner, (ulong)what.Argument, default));
                break;
            case SmallKind.Read:
                Node.ReadIndex(what.Argument);
                break;
            case SmallKind.Transfer:
                Node.TransferLeader((ulong)what.Argument);
                break;
            case SmallKind.Compact:
                Compact();
                break;
            case SmallKind.Put:
                Node.Propose(SmallStore.Put(Id, what.Argument));
                break;
            case SmallKind.Watch:
                Store?.Watch(what.Argument);
                break;
            case SmallKind.Drain:
                Store?.Drain();
                break;
            case SmallKind.Cut:
            case SmallKind.Heal:
            default:
                throw Invariant.Unreachable("A partition was sent to a machine.");
        }

        Work(choose);
    }

    /// <summary>Advances time by one tick.</summary>
    public void Tick() => Node.Tick();

    /// <summary>Does everything that the node has requested.</summary>
    public void Work(Func<int, int> choose)
    {
        Observe();
        while (Node.HasReady)
        {
            if (!TryDo(Node.Ready(), choose))
            {
                return;
            }
        }

        if (_canCrash && choose(2) == 1)
        {
            Crash(0);
        }
    }

    /// <inheritdoc/>
    int IEntropy.Next(string site, int bound) =>
        Draws ? (int)(StepId.Mix(Id, ++_draws) % (ulong)bound) : 0;

    private void Start()
    {
        _node = new RaftNode(_options, this, _disk.HardState, _disk.Snapshot, _disk.Entries);
        _state = _disk.Snapshot is { } snapshot ? RaftState.Read(snapshot.Data) : default;
        PastActions.Holds(Id, _state);
        Observe();
    }

    /// <returns>False when the machine crashed in between and was restarted.</returns>
    private bool TryDo(Ready ready, Func<int, int> choose)
    {
        PastActions.Writes(Node, ready.Entries);
        Send(ready.Messages);
        _disk.Write(ready, writesCommits: false);
        foreach (var entry in ready.Committed)
        {
            Apply(entry);
        }

        // If the crash keeps all writes, it differs from a completed sync only in that the dependent messages are not
        // sent.
        if (_canCrash && choose(_disk.Unsynced + 2) is var crash and > 0)
        {
            Crash(crash - 1);
            return false;
        }

        if (ready.MustSync)
        {
            _disk.Sync();
            PastActions.Durable(Id, _disk.HardState);
        }

        if (ready.Snapshot is { } snapshot)
        {
            var state = RaftState.Read(snapshot.Data);
            if (state.Index < _state.Index)
            {
                PastActions.Break(RaftLaw.StateMachineSafety, $"n{Id} went back from {_state.Index} to {state.Index}");
            }

            _state = state;
            PastActions.Holds(Id, state);
        }

        Send(ready.MessagesAfterSync);
        _reads.AddRange(ready.Reads);
        Node.Advance();
        Observe();
        return true;
    }

    private void Send(IReadOnlyList<Message> messages)
    {
        foreach (var message in messages)
        {
            var sent = _disk.WithSnapshot(message);
            PastActions.Sends(sent);
            _sent.Add(sent);
        }
    }

    private void Apply(Entry entry)
    {
        var before = _state;
        _state = before.Apply(entry);
        PastActions.Apply(Id, before, entry, _state);
        Store?.Apply(entry);
        if (entry.Kind == EntryKind.ConfChange)
        {
            Node.ApplyConfChange(ConfChange.Read(entry.Data));
        }
    }

    private void Compact()
    {
        if (Node.Log.Pending is null
            && _state.Index > (Node.Log.Snapshot?.Index ?? 0)
            && Node.Log.TermAt(_state.Index) is { } term)
        {
            var snapshot = new Snapshot(_state.Index, term, Node.Conf, _state.Write());
            _disk.Compact(Node, snapshot, snapshot.Index + 1);
        }
    }

    private void Crash(int kept)
    {
        _canCrash = false;
        _disk.Crash(kept);
        PastActions.Durable(Id, _disk.HardState);
        Start();
        Work(static _ => 0);
    }

    private void Observe() => PastActions.Observe(Node);
}
