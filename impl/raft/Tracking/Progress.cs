using Vigil.Seams;

namespace Vigil.Raft;

/// <summary>The leader's view of a follower's log. Not thread-safe.</summary>
/// <remarks>
/// <code>
///              a match is answered                    a refusal, or the follower is unreachable
///   Probe ---------------------------> Replicate -----------------------------------------------> Probe
///     |                                                                                             ^
///     +--- the log no longer has what it needs ---> Snapshot --- it has arrived, or was lost -------+
/// </code>
/// Invariant: <c>Match &lt; Next</c>.
/// </remarks>
internal sealed class Progress(long next, int maxInflight)
{
    /// <summary>
    /// The last index at which the follower's durable log is known to match. Decreases only if that log is lost.
    /// </summary>
    public long Match { get; private set; }

    /// <summary>The index of the next entry to send.</summary>
    public long Next { get; private set; } = next;

    /// <summary>How entries are sent to the follower.</summary>
    public ProgressState State { get; private set; }

    /// <summary>
    /// In <see cref="ProgressState.Snapshot"/>: the index of the snapshot that is being sent. Otherwise 0.
    /// </summary>
    public long PendingSnapshot { get; private set; }

    /// <summary>Whether the follower has responded since the leader last checked its quorum.</summary>
    public bool RecentActive { get; set; }

    /// <summary>
    /// In <see cref="ProgressState.Probe"/>: whether a probe was sent. The next one waits for its reply, or for that
    /// to a heartbeat.
    /// </summary>
    public bool ProbeSent { get; set; }

    /// <summary>
    /// The last read that the follower has confirmed by replying to a heartbeat; see
    /// <see cref="RaftNode.ReadIndex"/>.
    /// </summary>
    public long ReadAck { get; set; }

    /// <summary>The unacknowledged messages in <see cref="ProgressState.Replicate"/>.</summary>
    public Inflights Inflights { get; } = new(maxInflight);

    /// <summary>Whether no entries may be sent to the follower now.</summary>
    public bool IsPaused => State switch
    {
        ProgressState.Probe => ProbeSent,
        ProgressState.Replicate => Inflights.IsFull,
        ProgressState.Snapshot => true,
        _ => throw Invariant.Unreachable("Unknown state of a follower."),
    };

    /// <summary>Returns to sending one message at a time, from the last matching index.</summary>
    public void BecomeProbe()
    {
        // A snapshot that has arrived is ahead of the last acknowledged index.
        var from = State == ProgressState.Snapshot ? Math.Max(Match, PendingSnapshot) : Match;
        Enter(ProgressState.Probe);
        Next = from + 1;
    }

    /// <summary>Starts to send several messages at once, from the last matching index.</summary>
    public void BecomeReplicate()
    {
        Enter(ProgressState.Replicate);
        Next = Match + 1;
    }

    /// <summary>Records that a snapshot at <paramref name="index"/> is being sent.</summary>
    public void BecomeSnapshot(long index)
    {
        Enter(ProgressState.Snapshot);
        PendingSnapshot = index;
    }

    /// <summary>Records that the snapshot was lost.</summary>
    public void SnapshotFailed() => PendingSnapshot = 0;

    /// <summary>Records that entries up to <paramref name="last"/> were sent.</summary>
    public void Sent(int entries, long last)
    {
        if (entries == 0)
        {
            return;
        }

        if (State == ProgressState.Replicate)
        {
            Next = last + 1;
            Inflights.Add(last);
        }
        else
        {
            ProbeSent = true;
        }
    }

    /// <summary>Records that the follower's log matches up to <paramref name="index"/>.</summary>
    /// <returns>Whether this is new.</returns>
    public bool TryMatch(long index)
    {
        Next = Math.Max(Next, index + 1);
        if (index <= Match)
        {
            return false;
        }

        Match = index;
        ProbeSent = false;
        return true;
    }

    /// <summary>Handles a rejection: the logs don't match at <paramref name="rejected"/>.</summary>
    /// <param name="rejected">The index that was rejected.</param>
    /// <param name="hint">The last index at which the logs may match.</param>
    /// <returns>Whether this is new; false for delayed and duplicate replies.</returns>
    public bool TryBack(long rejected, long hint)
    {
        if (State == ProgressState.Replicate)
        {
            if (rejected <= Match)
            {
                return false;
            }

            Next = Match + 1;
            return true;
        }

        if (Next - 1 != rejected)
        {
            return false;
        }

        Next = Math.Max(Math.Min(rejected, hint + 1), Match + 1);
        ProbeSent = false;
        return true;
    }

    /// <summary>Starts to search for the matching index again, because the follower has lost an entry.</summary>
    /// <returns>Whether this is new; false for duplicate replies.</returns>
    public bool TryForgetMatch(long lost)
    {
        if (Match == 0 || lost > Match)
        {
            return false;
        }

        if (State != ProgressState.Snapshot)
        {
            BecomeProbe();
        }

        Match = 0;
        return true;
    }

    private void Enter(ProgressState state)
    {
        Invariant.Holds(Match < Next, "The next entry to send is not above the last matching one.");
        ProbeSent = false;
        PendingSnapshot = 0;
        State = state;
        Inflights.Reset();
    }

    /// <inheritdoc/>
    public override string ToString() =>
        $"{State} match:{Match} next:{Next}{(IsPaused ? " paused" : "")}{(RecentActive ? "" : " inactive")}"
        + (State == ProgressState.Snapshot ? $" pending:{PendingSnapshot}" : "")
        + (Inflights.Count > 0 ? $" inflight:{Inflights.Count}" : "");
}
