using Vigil.Api;
using Vigil.Raft;

namespace Vigil.Server.Node.Leading;

/// <summary>
/// Decides on the leader whether a membership change may be proposed: of the voters after it, a majority must be able
/// to write. Used by the node's loop only.
/// </summary>
/// <remarks>
/// Source: etcd <c>server/etcdserver/server.go</c>, <c>mayAddMember</c>, <c>mayRemoveMember</c> and
/// <c>mayPromoteMember</c>. etcd counts the connections of the member that was called, if they have lasted for 5 s.
/// Here the leader appends an empty entry and counts who stores it: neither a member that has just failed nor one whose
/// disk hangs is counted.
/// </remarks>
internal sealed class ReconfigChecks(RaftNode raft, NodeOptions options)
{
    private readonly Queue<ReconfigQuestion> _waiting = new();

    /// <summary>The tick since which the first question is examined.</summary>
    private long _since;

    /// <summary>The index of the entry that was appended for the first question; 0 before.</summary>
    private long _entry;

    /// <summary>How much of the log the learner to promote had when that entry was appended.</summary>
    private long _learned;

    /// <summary>
    /// The membership for which a change was allowed last, and the tick of that answer. Another one has to wait until
    /// that change is applied: each of two changes may be safe, and both together may not.
    /// </summary>
    private (ConfState? Conf, long At) _allowed;

    /// <summary>Adds a question, which is answered after those that came before.</summary>
    public void Ask(ReconfigQuestion question) => _waiting.Enqueue(question);

    /// <summary>Answers the questions that can be answered now.</summary>
    /// <param name="ticks">The loop's tick count.</param>
    public void Answer(long ticks)
    {
        while (_waiting.TryPeek(out var question))
        {
            _since = _entry == 0 ? ticks : _since;
            if (!question.Task.IsCompleted && !TryAnswer(question, ticks))
            {
                return;
            }

            _waiting.Dequeue();
            _entry = 0;
        }
    }

    private bool TryAnswer(ReconfigQuestion question, long ticks)
    {
        if (raft.Role != RaftRole.Leader)
        {
            return question.TrySetResult(EtcdErrors.LeaderChanged);
        }

        if (_entry == 0)
        {
            if (!IsCaughtUp(question.Promoted))
            {
                return question.TrySetResult(EtcdErrors.LearnerNotReady);
            }

            var isChanging = ReferenceEquals(raft.Conf, _allowed.Conf) && ticks < _allowed.At + options.ElectionTicks;
            if (isChanging || !raft.Propose(ReadOnlyMemory<byte>.Empty))
            {
                return false;
            }

            (_entry, _learned) = (raft.Log.Last, raft.ProgressOf(question.Promoted)?.Match ?? 0);
        }

        var refusal = FindRefusal(question);
        if (refusal is not null && ticks < _since + options.ElectionTicks)
        {
            return false;
        }

        _allowed = refusal is null ? (raft.Conf, ticks) : _allowed;
        return question.TrySetResult(refusal);
    }

    private EtcdError? FindRefusal(ReconfigQuestion question)
    {
        // The learner may be a little behind, but it must be catching up.
        var isLearning = raft.ProgressOf(question.Promoted)?.Match > _learned || HasEntry(question.Promoted);
        if (question.Promoted != 0 && !isLearning)
        {
            return EtcdErrors.LearnerNotReady;
        }

        // A single member may always add a second one, or the cluster could never grow. Nothing is committed until the
        // second member has started.
        var voters = raft.Conf.Voters;
        List<ulong> after = [.. voters.Where(voter => voter != question.Removed)];
        if (question.Removed == 0)
        {
            after.Add(question.Promoted);
        }

        var writing = after.Count(voter => voter == question.Promoted ? isLearning : HasEntry(voter));
        return (voters.Count == 1 && question.Removed == 0) || writing >= Majority.Of(after.Count)
            ? null
            : EtcdErrors.Unhealthy;
    }

    /// <summary>Whether a member has stored the entry; false for 0, a new member.</summary>
    private bool HasEntry(ulong member) => member == raft.Id || raft.ProgressOf(member)?.Match >= _entry;

    /// <summary>
    /// Whether a learner may become a voter: like in etcd, it must have nine tenths of the leader's log. Also true for
    /// 0, which is no learner.
    /// </summary>
    private bool IsCaughtUp(ulong learner) => learner == 0
        || (raft.ProgressOf(learner) is { } progress && progress.Match * 10 >= raft.Log.Last * 9);
}
