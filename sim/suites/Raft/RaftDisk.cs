using Vigil.Raft;
using Vigil.Seams;

namespace Vigil.Sim.Suites;

/// <summary>The disk of a node, distinguishing synced from unsynced writes.</summary>
/// <remarks>Writes become durable in order: a crash keeps some prefix of the unsynced ones.</remarks>
internal sealed class RaftDisk
{
    private readonly List<Entry> _entries = [];
    private readonly List<object> _unsynced = [];

    public HardState HardState { get; private set; }

    public Snapshot? Snapshot { get; private set; }

    /// <summary>The entries; the first may have any index.</summary>
    public IReadOnlyList<Entry> Entries => _entries;

    public int Unsynced => _unsynced.Count;

    /// <summary>Stores the initial state of a founding member.</summary>
    public void Found(ConfState founders) =>
        (HardState, Snapshot) = RaftNode.Founding(founders, new RaftState(1, 0).Write());

    public void Write(HardState hardState) => _unsynced.Add(hardState);

    public void Write(Entry entry) => _unsynced.Add(entry);

    /// <summary>Writes what a node has handed out, without a sync.</summary>
    /// <param name="ready">The work of the node.</param>
    /// <param name="writesCommits">Whether to write a hard state in which only the commit index has changed.</param>
    /// <returns>Whether existing entries are replaced.</returns>
    public bool Write(Ready ready, bool writesCommits)
    {
        if (ready.HardState is { } hardState && (ready.MustSync || writesCommits))
        {
            Write(hardState);
        }

        if (ready.Snapshot is { } snapshot)
        {
            _unsynced.Add(snapshot);
        }

        _unsynced.AddRange(ready.Entries.Cast<object>());
        return _entries.Count > 0 && ready.Entries.Any(entry => entry.Index <= _entries[^1].Index);
    }

    /// <summary>Adds the data to a message that installs a snapshot, which may be a newer one by now.</summary>
    public Message WithSnapshot(Message message) =>
        message.Kind == MessageKind.InstallSnapshot && Snapshot is { } snapshot
            ? message with { Snapshot = snapshot }
            : message;

    public void Sync() => Crash(_unsynced.Count);

    /// <summary>
    /// Crashes the machine: the given number of unsynced writes become durable, and the others are lost.
    /// </summary>
    public void Crash(int kept)
    {
        foreach (var write in _unsynced.Take(kept))
        {
            Carry(write);
        }

        _unsynced.Clear();
    }

    /// <summary>Saves a snapshot of the node's own application atomically and durably, and compacts its log.</summary>
    public void Compact(RaftNode node, Snapshot snapshot, long keepFrom)
    {
        Snapshot = snapshot;
        _entries.RemoveAll(entry => entry.Index < keepFrom && entry.Index <= snapshot.Index);
        node.Compact(snapshot, keepFrom);
    }

    private void Carry(object write)
    {
        switch (write)
        {
            case HardState hardState:
                HardState = hardState;
                break;
            case Snapshot snapshot:
                Snapshot = snapshot;
                _entries.Clear();
                break;
            case Entry entry:
                _entries.RemoveAll(old => old.Index >= entry.Index);
                Invariant.Holds(
                    entry.Index == (_entries.Count > 0 ? _entries[^1].Index : Snapshot?.Index ?? 0) + 1,
                    "A node must write entries without gaps.");
                _entries.Add(entry);
                break;
            default:
                throw Invariant.Unreachable("A write is of an unknown kind.");
        }
    }
}
