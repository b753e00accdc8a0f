namespace Vigil.Raft;

/// <summary>The linearizable reads that a leader can't answer yet. Source: etcd <c>raft/read_only.go</c>.</summary>
internal sealed class ReadIndexQueue
{
    private readonly Queue<PendingRead> _pending = new();
    private readonly Queue<(ulong From, long Context)> _postponed = new();

    /// <summary>The number of the last read that was added; 0 if there was none.</summary>
    /// <remarks>Never reset, so that a reply to a heartbeat of an earlier term can't confirm a new read.</remarks>
    public long LastSequence { get; private set; }

    /// <summary>Whether a read waits for replies to heartbeats.</summary>
    public bool HasPending => _pending.Count > 0;

    /// <summary>Whether a read waits for the first commit of the term.</summary>
    public bool HasPostponed => _postponed.Count > 0;

    /// <summary>Adds a read, which the heartbeats from now on can confirm.</summary>
    public void Add(ulong from, long context, long index) =>
        _pending.Enqueue(new PendingRead(++LastSequence, from, context, index));

    /// <summary>Takes the oldest read, if its number is at most <paramref name="confirmed"/>.</summary>
    public bool TryTakeConfirmed(long confirmed, out PendingRead read) =>
        _pending.TryPeek(out read) && read.Sequence <= confirmed && _pending.TryDequeue(out read);

    /// <summary>Keeps a read until the leader knows its commit index.</summary>
    public void Postpone(ulong from, long context) => _postponed.Enqueue((from, context));

    /// <summary>Takes the oldest postponed read.</summary>
    public bool TryTakePostponed(out (ulong From, long Context) read) => _postponed.TryDequeue(out read);

    /// <summary>Drops all reads; their callers retry.</summary>
    public void Clear()
    {
        _pending.Clear();
        _postponed.Clear();
    }

    /// <summary>
    /// A read that waits until a majority has confirmed that this node was still the leader when it arrived.
    /// </summary>
    internal readonly record struct PendingRead(long Sequence, ulong From, long Context, long Index);
}
