using Vigil.Api;
using Vigil.Raft;
using Vigil.Server;

namespace Vigil.Replica;

/// <summary>
/// Tracks the current leader, since when it leads, and the callers that wait for a leadership transfer.
/// </summary>
/// <remarks>
/// Used by the node's loop only, except for <see cref="Token"/>, <see cref="Lost"/>, <see cref="Changes"/> and
/// <see cref="TimeoutOf"/>, which are thread-safe.
/// </remarks>
internal sealed class Leadership(RaftNode raft, NodeOptions options, NoLeaderSignal leaderless, TimeProvider time)
{
    private readonly List<LeaderTransfer> _transfers = [];
    private volatile CancellationTokenSource _lost = new();
    private ulong _leader;
    private long _since;
    private long _changes;

    /// <summary>The timestamp of the last election that this member knows of; 0 before the first.</summary>
    private long _electedAt;

    /// <summary>See <see cref="ICluster.Leaderless"/>.</summary>
    public CancellationToken Token => leaderless.Token;

    /// <summary>Cancelled when the current leader is lost. Read it before reading which member leads.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>The number of times that a new leader became known.</summary>
    public long Changes => Interlocked.Read(ref _changes);

    /// <summary>Whether there is a leader.</summary>
    public bool IsKnown => _leader != 0;

    /// <summary>
    /// The error of a request that timed out. Source: etcd <c>server/etcdserver/server.go</c>,
    /// <c>parseProposeCtxErr</c>.
    /// </summary>
    /// <param name="begin">The timestamp at which the request started to wait.</param>
    public EtcdError TimeoutOf(long begin)
    {
        var elected = Volatile.Read(ref _electedAt);
        return elected != 0 && begin < elected && time.GetElapsedTime(begin, elected) < 2 * options.ElectionTimeout
            ? EtcdErrors.TimeoutDueToLeaderFail
            : EtcdErrors.Timeout;
    }

    /// <summary>Takes over Raft's current leader.</summary>
    /// <param name="ticks">The loop's tick count.</param>
    /// <returns>Whether the previous leader was lost and whether a new one was found since the last call.</returns>
    public (bool LostLeader, bool FoundLeader) Follow(long ticks)
    {
        if (_leader == raft.Leader)
        {
            return (false, false);
        }

        var isLost = _leader != 0;
        (_leader, _since) = (raft.Leader, ticks);
        if (isLost)
        {
            Interlocked.Exchange(ref _lost, new CancellationTokenSource()).Cancel();
        }

        if (_leader == 0)
        {
            return (isLost, false);
        }

        Interlocked.Increment(ref _changes);
        Volatile.Write(ref _electedAt, time.GetTimestamp());
        leaderless.SetLeader(isKnown: true);
        foreach (var done in _transfers.Where(transfer => transfer.Target == _leader))
        {
            done.TrySetResult(true);
        }

        _transfers.RemoveAll(transfer => transfer.Task.IsCompleted);
        return (isLost, true);
    }

    /// <summary>Reports the loss of the leader once it has lasted longer than a repeated election.</summary>
    public void Tick(long ticks)
    {
        if (_leader == 0 && ticks - _since >= NoLeaderSignal.ElectionTimeouts * options.ElectionTicks)
        {
            leaderless.SetLeader(isKnown: false);
        }

        _transfers.RemoveAll(transfer => transfer.Task.IsCompleted);
    }

    /// <summary>Starts a leadership transfer; the caller is answered when the target leads.</summary>
    public void Transfer(LeaderTransfer transfer)
    {
        _transfers.Add(transfer);
        raft.TransferLeader(transfer.Target);
    }

    /// <summary>The most up-to-date voter other than this member, active if possible; 0 if there is none.</summary>
    /// <remarks>Just after the leader has checked its quorum, no follower counts as active.</remarks>
    public ulong FindSuccessor() => raft.Status.Followers
        .Where(follower => !follower.IsLearner)
        .OrderByDescending(follower => (follower.RecentActive, follower.Match))
        .Select(follower => follower.Node)
        .FirstOrDefault();
}
