using System.Text;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Sim.Suites;

namespace Vigil.Tests.Support;

/// <summary>A Raft cluster that only does what it is told, for tests and stories.</summary>
/// <remarks>
/// Disks take no time, messages wait until they are delivered explicitly, and all timeouts have their minimum.
/// </remarks>
internal sealed class RaftBench : IEntropy
{
    private const int MaxStabilize = 10_000;

    private readonly SortedDictionary<ulong, RaftMember> _members = [];
    private readonly SortedDictionary<ulong, List<Entry>> _applied = [];
    private readonly SortedDictionary<ulong, List<ReadState>> _reads = [];
    private readonly HashSet<(ulong From, ulong To)> _cut = [];
    private readonly RaftOptions _template;
    private readonly ConfState _founders;

    /// <summary>Creates a cluster whose initial members start from the same state.</summary>
    /// <param name="founders">The initial members.</param>
    /// <param name="template">The options of all nodes, to which each node's ID is added.</param>
    public RaftBench(ConfState founders, RaftOptions? template = null)
    {
        _founders = founders;
        _template = template ?? new RaftOptions { Id = 1 };
        foreach (var id in founders.Voters.Concat(founders.Learners))
        {
            Add(id);
        }
    }

    /// <summary>Creates a cluster of voters with IDs from 1.</summary>
    public static RaftBench Of(int voters, RaftOptions? template = null) =>
        new(new ConfState([.. Enumerable.Range(1, voters).Select(id => (ulong)id)], []), template);

    /// <summary>The IDs of all nodes, up or down.</summary>
    public IEnumerable<ulong> Ids => _members.Keys;

    /// <summary>The messages in flight, oldest first.</summary>
    public List<Message> Messages { get; } = [];

    /// <summary>Called with a description of each externally visible event.</summary>
    public Action<string> OnSeen { get; set; } = static _ => { };

    /// <summary>Returns a node that is up.</summary>
    public RaftNode this[ulong id] =>
        _members[id].Node ?? throw new InvalidOperationException($"n{id} is down.");

    /// <summary>Whether a node is up.</summary>
    public bool IsUp(ulong id) => _members.TryGetValue(id, out var member) && member.Node is not null;

    /// <summary>The entries that a node has applied since its last start.</summary>
    public IReadOnlyList<Entry> Applied(ulong id) => _applied[id];

    /// <summary>The commands that a node has applied, as text.</summary>
    public IEnumerable<string> Commands(ulong id) => _applied[id]
        .Where(entry => entry.Kind == EntryKind.Normal && !entry.Data.IsEmpty)
        .Select(entry => Encoding.UTF8.GetString(entry.Data.Span));

    /// <summary>The reads that a node has answered.</summary>
    public IReadOnlyList<ReadState> Reads(ulong id) => _reads[id];

    /// <summary>A node's disk, which survives crashes.</summary>
    public RaftDisk Disk(ulong id) => _members[id].Disk;

    /// <summary>The leader of the latest term; null when there is none.</summary>
    public RaftNode? Leader => _members.Values
        .Select(member => member.Node).OfType<RaftNode>()
        .Where(node => node.Role == RaftRole.Leader).MaxBy(node => node.Term);

    /// <summary>Adds a node: an initial member, or one that joins with an empty log.</summary>
    public void Add(ulong id)
    {
        var member = new RaftMember(id);
        _members.Add(id, member);
        if (_founders.Contains(id))
        {
            member.Disk.Found(_founders);
        }

        Start(id);
    }

    /// <summary>Fills the log of a node that has never run: with entries of these terms, from index 2 on.</summary>
    public void Seed(ulong id, long term, params long[] terms)
    {
        var member = _members[id];
        member.Disk.Write(new HardState(term, 0, 1));
        for (var i = 0; i < terms.Length; i++)
        {
            member.Disk.Write(
                new Entry(terms[i], i + 2, EntryKind.Normal, Encoding.UTF8.GetBytes($"{terms[i]}.{i + 2}")));
        }

        member.Disk.Sync();
        member.Crash(0);
        Start(id);
    }

    /// <summary>Crashes a node, which keeps only its disk.</summary>
    public void Crash(ulong id)
    {
        _members[id].Crash(0);
        OnSeen($"n{id} is down");
    }

    /// <summary>Takes the writes that a node has requested, and crashes it before they are done.</summary>
    public void CrashBeforeSync(ulong id)
    {
        Messages.AddRange(Reachable(this[id].Ready().Messages));
        Crash(id);
    }

    /// <summary>Restarts a node from its disk.</summary>
    public void Start(ulong id)
    {
        (_applied[id], _reads[id]) = ([], []);
        _members[id].Start(_template with { Id = id }, this, RaftMember.FromOne());
    }

    /// <summary>Advances a node by a number of ticks and does the work that follows from each.</summary>
    public void Tick(ulong id, int ticks = 1)
    {
        for (var i = 0; i < ticks; i++)
        {
            Do(id, node => node.Tick());
        }
    }

    /// <summary>Calls a node and does the work that follows.</summary>
    public void Do(ulong id, Action<RaftNode> action)
    {
        var node = this[id];
        var (role, term) = (node.Role, node.Term);
        action(node);
        See(node, ref role, ref term);
        while (IsUp(id) && node.HasReady)
        {
            Work(_members[id], node);
            See(node, ref role, ref term);
        }
    }

    /// <summary>Proposes a command with this text.</summary>
    public bool Propose(ulong id, string text)
    {
        var taken = false;
        Do(id, node => taken = node.Propose(Encoding.UTF8.GetBytes(text)));
        return taken;
    }

    /// <summary>Makes a node campaign, and delivers everything that follows.</summary>
    public void Elect(ulong id)
    {
        Do(id, node => node.Campaign());
        Stabilize();
    }

    /// <summary>Delivers the oldest matching message; false when there is none.</summary>
    public bool TryDeliver(Predicate<Message> which)
    {
        if (Messages.Find(which) is not { } message)
        {
            return false;
        }

        Messages.Remove(message);
        if (!IsUp(message.To) || _cut.Contains((message.From, message.To)))
        {
            OnSeen($"{message}  lost");
            Report(message, arrived: false);
            return true;
        }

        OnSeen($"{message}");
        Do(message.To, node => node.Step(message));
        Report(message, arrived: true);
        return true;
    }

    /// <summary>Delivers messages until none are in flight.</summary>
    public void Stabilize()
    {
        for (var left = MaxStabilize; TryDeliver(static _ => true); left--)
        {
            Invariant.Holds(left > 0, "An idle cluster converges.");
        }
    }

    /// <summary>Drops the messages in flight that match.</summary>
    public int Drop(Predicate<Message> which)
    {
        var dropped = Messages.FindAll(which);
        Messages.RemoveAll(which);
        foreach (var message in dropped)
        {
            OnSeen($"{message}  lost");
            Report(message, arrived: false);
        }

        return dropped.Count;
    }

    /// <summary>Partitions a node from all others until <see cref="Join"/>.</summary>
    public void Cut(ulong id)
    {
        foreach (var other in _members.Keys.Where(other => other != id))
        {
            _cut.Add((id, other));
            _cut.Add((other, id));
        }
    }

    /// <summary>Ends all partitions.</summary>
    public void Join() => _cut.Clear();

    /// <summary>Takes a snapshot of a node's application and compacts the log up to an index.</summary>
    public void Compact(ulong id, long keepFrom)
    {
        var (member, node) = (_members[id], this[id]);
        var term = node.Log.TermAt(member.State.Index) ?? throw Invariant.Unreachable("An applied entry has no term.");
        var snapshot = new Snapshot(member.State.Index, term, node.Conf, member.State.Write());
        member.Disk.Compact(node, snapshot, keepFrom);
    }

    /// <inheritdoc/>
    int IEntropy.Next(string site, int bound) => 0;

    private void Report(Message message, bool arrived)
    {
        if (message.Kind == MessageKind.InstallSnapshot && IsUp(message.From))
        {
            Do(message.From, node => node.ReportSnapshot(message.To, arrived));
        }
    }

    private void Work(RaftMember member, RaftNode node)
    {
        var ready = node.Ready();
        member.Disk.Write(ready, writesCommits: true);
        member.Disk.Sync();
        if (ready.Snapshot is { } snapshot)
        {
            member.State = RaftState.Read(snapshot.Data);
            OnSeen($"  n{member.Id} installs {snapshot}");
        }

        Messages.AddRange(Reachable(ready.Messages.Concat(ready.MessagesAfterSync).Select(member.Disk.WithSnapshot)));
        foreach (var entry in ready.Committed)
        {
            Apply(member, node, entry);
        }

        foreach (var read in ready.Reads)
        {
            _reads[member.Id].Add(read);
            OnSeen($"  n{member.Id} may serve read {read.Context} at {read.Index}");
        }

        node.Advance();
    }

    private void Apply(RaftMember member, RaftNode node, Entry entry)
    {
        member.State = member.State.Apply(entry);
        _applied[member.Id].Add(entry);
        if (entry.Kind == EntryKind.ConfChange)
        {
            OnSeen($"  n{member.Id} applies {entry}: members {node.ApplyConfChange(ConfChange.Read(entry.Data))}");
        }
        else
        {
            var text = entry.Data.IsEmpty ? "opens the term" : Encoding.UTF8.GetString(entry.Data.Span);
            OnSeen($"  n{member.Id} applies {entry}  {text}");
        }
    }

    private IEnumerable<Message> Reachable(IEnumerable<Message> messages) =>
        messages.Where(message => _members.ContainsKey(message.To));

    private void See(RaftNode node, ref RaftRole role, ref long term)
    {
        if (node.Role != role || node.Term != term)
        {
            (role, term) = (node.Role, node.Term);
            OnSeen($"  n{node.Id} is {role} in term {term}");
        }
    }
}
