using Vigil.Api;
using Vigil.Raft;

namespace Vigil.Replica;

/// <summary>Confirms linearizable reads; reads that arrive together share one read index.</summary>
/// <remarks><see cref="ConfirmAsync"/> is thread-safe; everything else is used by the node's loop only.</remarks>
internal sealed class Reads
{
    private readonly RaftNode _raft;
    private readonly ReplicatedState _machine;
    private readonly NodeOptions _options;
    private readonly Waiters _waiters;
    private readonly Mailbox<INodeMail> _mailbox;
    private readonly LoopWatchdog _watch;
    private readonly BootUniqueIds _rounds;

    /// <summary>
    /// Rounds whose read index was requested and not confirmed yet, by number, in the order of the requests.
    /// </summary>
    private readonly SortedDictionary<long, ReadRound> _unconfirmed = [];

    /// <summary>Confirmed reads that wait for their index to be applied.</summary>
    private readonly PriorityQueue<IReadOnlyList<PendingRead>, long> _confirmed = new();

    /// <summary>
    /// Whether this member is the only one in its cluster and has applied an entry of its term. Then everything
    /// acknowledged can be read without a read index. A learner prevents this: it may serve an entry before the
    /// leader has applied it.
    /// </summary>
    private volatile bool _isAlone;
    private long _retried;
    private long _failed;

    /// <summary>Creates an empty set of reads.</summary>
    public Reads(
        RaftNode raft,
        ReplicatedState machine,
        NodeParts parts,
        NodeOptions options,
        Waiters waiters,
        Mailbox<INodeMail> mailbox,
        LoopWatchdog watch)
    {
        _raft = raft;
        _machine = machine;
        _options = options;
        _waiters = waiters;
        _mailbox = mailbox;
        _watch = watch;
        _rounds = new BootUniqueIds(parts.Time, parts.Entropy, "node.read");
    }

    /// <summary>The number of repeated read index requests. Thread-safe.</summary>
    public long Retried => Interlocked.Read(ref _retried);

    /// <summary>The number of failed reads. Thread-safe.</summary>
    public long Failed => Interlocked.Read(ref _failed);

    /// <summary>Completes when a read of the store shows everything that was acknowledged before the call.</summary>
    public async ValueTask ConfirmAsync(CancellationToken cancellationToken)
    {
        if (_isAlone && !_watch.IsStalled)
        {
            return;
        }

        try
        {
            await ConfirmInLoopAsync(cancellationToken);
        }
        catch
        {
            Interlocked.Increment(ref _failed);
            throw;
        }
    }

    /// <summary>Like <see cref="ConfirmAsync"/>, but waits for the loop even if this member is alone.</summary>
    public async ValueTask ConfirmInLoopAsync(CancellationToken cancellationToken) =>
        await _waiters.WaitAsync(new PendingRead(), _options.RequestTimeout, Post, cancellationToken);

    /// <summary>Requests one read index for all new reads.</summary>
    /// <param name="readers">The reads; the list must not change afterwards.</param>
    /// <param name="ticks">The loop's tick count.</param>
    public void Take(IReadOnlyList<PendingRead> readers, long ticks)
    {
        if (readers.Count == 0)
        {
            return;
        }

        var number = _rounds.Next();
        var round = new ReadRound(readers, _raft.Log.Committed) { RetryAt = ticks + _options.ElectionTicks };
        _unconfirmed.Add(number, round);
        _raft.ReadIndex(number);
    }

    /// <summary>Takes the read indexes that Raft has confirmed.</summary>
    /// <exception cref="Storage.StorageException">The leader lacks entries that were committed before.</exception>
    public void Confirmed(IReadOnlyList<ReadState> reads)
    {
        foreach (var read in reads)
        {
            // An answer to a repeated request confirms the same round. If it was answered before, it is not in the
            // list any more.
            if (_unconfirmed.Remove(read.Context, out var round))
            {
                if (read.Index < round.Committed)
                {
                    throw LogConflicts.Explain(_raft, _raft.Leader);
                }

                _confirmed.Enqueue(round.Readers, read.Index);
            }
        }
    }

    /// <summary>Answers the reads whose index is applied.</summary>
    public void Complete()
    {
        _isAlone = _raft.Role == RaftRole.Leader
            && _raft.Conf is { Voters.Count: 1, Learners.Count: 0 }
            && _raft.Log.TermAt(_machine.Applied) == _raft.Term;
        while (_confirmed.TryPeek(out var readers, out var index) && index <= _machine.Applied)
        {
            _confirmed.Dequeue();
            foreach (var reader in readers)
            {
                reader.TrySetResult(true);
            }
        }
    }

    /// <summary>Repeats requests that got no answer: a message was lost, or there was no leader.</summary>
    public void Retry(long ticks)
    {
        if (_unconfirmed.Count == 0)
        {
            return;
        }

        foreach (var (number, round) in _unconfirmed.ToList())
        {
            if (round.Readers.All(reader => reader.Task.IsCompleted))
            {
                _unconfirmed.Remove(number);
            }
            else if (round.RetryAt <= ticks)
            {
                Interlocked.Increment(ref _retried);
                round.RetryAt = ticks + _options.ElectionTicks;
                _raft.ReadIndex(number);
            }
        }
    }

    /// <summary>Repeats the requests that Raft dropped while there was no leader.</summary>
    public void LeaderFound()
    {
        foreach (var number in _unconfirmed.Keys)
        {
            _raft.ReadIndex(number);
        }
    }

    /// <summary>Fails the unconfirmed reads after a loss of the leader, which will not answer any more.</summary>
    public void LeaderLost()
    {
        foreach (var reader in _unconfirmed.Values.SelectMany(round => round.Readers))
        {
            reader.TrySetException(EtcdErrors.LeaderChanged.ToException());
        }

        _unconfirmed.Clear();
    }

    private void Post(Waiter<bool> waiter) => _mailbox.Add((PendingRead)waiter, _options.MaxReads).ThrowIfRejected();

    /// <param name="Readers">The reads that share a read index.</param>
    /// <param name="Committed">This member's commit index when it requested the read index.</param>
    private sealed record ReadRound(IReadOnlyList<PendingRead> Readers, long Committed)
    {
        public long RetryAt { get; set; }
    }
}
