using Vigil.Api;
using Vigil.Raft;

namespace Vigil.Replica;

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

    /// <summary>The empty entry for the first question; null until it is appended.</summary>
    private Probe? _probe;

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
            if (!question.Task.IsCompleted && !TryAnswer(question, ticks))
            {
                return;
            }

            _waiting.Dequeue();
            _probe = null;
        }
    }

    private bool TryAnswer(ReconfigQuestion question, long ticks)
    {
        if (raft.Role != RaftRole.Leader)
        {
            return question.TrySetResult(EtcdErrors.LeaderChanged);
        }

        if (_probe is null)
        {
            if (question.Promoted is { } learner && !IsCaughtUp(learner))
            {
                return question.TrySetResult(EtcdErrors.LearnerNotReady);
            }

            var isChanging = ReferenceEquals(raft.Conf, _allowed.Conf) && ticks < _allowed.At + options.ElectionTicks;
            if (isChanging || !raft.Propose(ReadOnlyMemory<byte>.Empty))
            {
                return false;
            }

            _probe = new Probe(raft.Log.Last, ticks, question.Promoted is { } id ? raft.ProgressOf(id)?.Match : null);
        }

        var refusal = FindRefusal(question, _probe);
        if (refusal is not null && ticks < _probe.Tick + options.ElectionTicks)
        {
            return false;
        }

        _allowed = refusal is null ? (raft.Conf, ticks) : _allowed;
        return question.TrySetResult(refusal);
    }

    private EtcdError? FindRefusal(ReconfigQuestion question, Probe probe)
    {
        if (question.Promoted is { } learner && !IsLearning(learner, probe))
        {
            return EtcdErrors.LearnerNotReady;
        }

        // A single member may always add a second one, or the cluster could never grow. Nothing is committed until the
        // second member has started.
        var (voters, grows) = (raft.Conf.Voters, question.Removed is null);
        if (grows && voters.Count == 1)
        {
            return null;
        }

        // A promoted learner can write, but a new voter has not started yet.
        List<ulong> staying = [.. voters.Where(voter => voter != question.Removed)];
        var writing = staying.Count(voter => HasStored(voter, probe)) + (question.Promoted is null ? 0 : 1);
        return writing >= Majority.Of(staying.Count + (grows ? 1 : 0)) ? null : EtcdErrors.Unhealthy;
    }

    private bool HasStored(ulong member, Probe probe) =>
        member == raft.Id || raft.ProgressOf(member)?.Match >= probe.Index;

    /// <summary>Whether a learner is catching up. It may still be a little behind.</summary>
    private bool IsLearning(ulong learner, Probe probe) =>
        raft.ProgressOf(learner)?.Match > probe.LearnerMatch || HasStored(learner, probe);

    /// <summary>Whether a learner has nine tenths of the leader's log, as etcd requires of a new voter.</summary>
    private bool IsCaughtUp(ulong learner) => raft.ProgressOf(learner)?.Match * 10 >= raft.Log.Last * 9;

    /// <summary>An empty entry, which shows who can write.</summary>
    /// <param name="Index">The entry's index.</param>
    /// <param name="Tick">The tick at which it was appended.</param>
    /// <param name="LearnerMatch">How much of the log the learner to promote had then; null without a learner.</param>
    private sealed record Probe(long Index, long Tick, long? LearnerMatch);
}
