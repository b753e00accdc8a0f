using Vigil.Raft;

namespace Vigil.Replica;

/// <summary>
/// Holds new entries back while the log grows faster than it is committed, or than snapshots free it. Used by the
/// node's loop only.
/// </summary>
/// <remarks>The entries keep their reservations, so the backpressure reaches the clients.</remarks>
/// <param name="raft">Has the log.</param>
/// <param name="snapshots">Frees the log.</param>
/// <param name="maxBytes">The limit on uncommitted entries, and on the entries that wait for a snapshot.</param>
internal sealed class LogBacklog(RaftNode raft, SnapshotSaver snapshots, long maxBytes)
{
    private readonly Queue<INodeMail> _held = new();

    /// <summary>The bytes that the current iteration may still add.</summary>
    private long _roomBytes;

    /// <summary>Whether <see cref="TakeHeld"/> has something to return.</summary>
    public bool CanContinue => _held.Count > 0 && _roomBytes > 0;

    /// <summary>Whether values must be flushed before more entries are applied.</summary>
    /// <remarks>With <c>ignore_value</c>, a small entry writes large values.</remarks>
    public bool IsStoreFull => snapshots.NewValueBytes >= Math.Max(maxBytes, snapshots.DueBytes);

    /// <summary>Whether the loop may process a message now. Otherwise <see cref="TakeHeld"/> returns it.</summary>
    public bool TryAdmit(INodeMail mail)
    {
        var bytes = BytesOf(mail);
        if (bytes > 0 && (_held.Count > 0 || _roomBytes <= 0))
        {
            _held.Enqueue(mail);
            return false;
        }

        _roomBytes -= bytes;
        return true;
    }

    /// <summary>Takes the oldest held message if there is room for it; otherwise returns null.</summary>
    public INodeMail? TakeHeld()
    {
        // A proposal whose caller has left has no size.
        if (!_held.TryPeek(out var mail) || (_roomBytes <= 0 && BytesOf(mail) > 0))
        {
            return null;
        }

        _roomBytes -= BytesOf(mail);
        return _held.Dequeue();
    }

    /// <summary>Measures the room for the next iteration. Call it after a due snapshot has begun.</summary>
    public void Measure()
    {
        raft.IsApplyingPaused = snapshots.IsSaving && IsStoreFull;
        _roomBytes = maxBytes - snapshots.OverdueBytes;

        // A follower may need further entries before it can commit those that it has.
        if (raft.Role == RaftRole.Leader)
        {
            for (var index = raft.Log.Last; index > raft.Log.Applied && _roomBytes > 0; index--)
            {
                _roomBytes -= raft.Log[index].Size;
            }
        }
    }

    private static long BytesOf(INodeMail mail) => mail switch
    {
        PendingProposal { Data: { } data } => data.Length,
        PeerMessage peer => peer.Message.EntryBytes,
        _ => 0,
    };
}
