using Vigil.Raft;

namespace Vigil.Server.Node.Leading;

/// <summary>
/// Limits how far a leader runs ahead of a follower whose clients wait for writes. Used by the node's loop only.
/// </summary>
/// <remarks>
/// A follower that falls further behind receives a snapshot. A snapshot has no results, so the writes would time out.
/// The leader waits for at most half of the request timeout, so that the writes it holds back still succeed.
/// </remarks>
internal sealed class FollowerPacing(RaftNode raft, NodeOptions options, TimeProvider time)
{
    /// <summary>For each follower, the forwarded writes that it hasn't acknowledged, from oldest to newest.</summary>
    private readonly Dictionary<ulong, Queue<ForwardedWrite>> _writes = [];

    /// <summary>Leaves a margin, because the last message that the leader admits can exceed the room.</summary>
    private long MaxLagBytes => options.BurstLagBytes / 4 * 3;

    /// <summary>Records that the log ends with writes that a follower has forwarded.</summary>
    public void Add(ulong follower)
    {
        if (!_writes.TryGetValue(follower, out var writes))
        {
            _writes[follower] = writes = [];
        }

        if (writes.Count == 0 || !IsOverdue(writes.Peek()))
        {
            writes.Enqueue(new ForwardedWrite(raft.Log.Last, time.GetTimestamp()));
        }
    }

    /// <summary>Stops waiting for a follower.</summary>
    public void Remove(ulong follower) => _writes.Remove(follower);

    /// <summary>Returns the bytes that may be appended before a waiting follower is too far behind.</summary>
    public long MeasureRoom()
    {
        var roomBytes = long.MaxValue;
        foreach (var (follower, writes) in _writes)
        {
            // Nothing is awaited once the follower is removed, or this member is no longer the leader.
            var acknowledged = raft.ProgressOf(follower)?.Match ?? long.MaxValue;
            while (writes.Count > 0 && writes.Peek().Index <= acknowledged)
            {
                writes.Dequeue();
            }

            if (writes.Count == 0)
            {
                Remove(follower);
            }
            else if (!IsOverdue(writes.Peek()) && KeepsEntriesAfter(acknowledged))
            {
                roomBytes = Math.Min(roomBytes, MaxLagBytes - CountBytesAfter(acknowledged));
            }
        }

        return roomBytes;
    }

    private bool IsOverdue(ForwardedWrite write) => time.GetElapsedTime(write.Timestamp) >= options.RequestTimeout / 2;

    private bool KeepsEntriesAfter(long index) =>
        index + 1 >= raft.Log.First && raft.Log.Last - index <= options.KeepEntries;

    private long CountBytesAfter(long index)
    {
        var bytes = 0L;
        for (var next = index + 1; next <= raft.Log.Last; next++)
        {
            bytes += raft.Log[next].Size;
        }

        return bytes;
    }

    private readonly record struct ForwardedWrite(long Index, long Timestamp);
}
