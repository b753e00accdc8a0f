using Vigil.Raft;

namespace Vigil.Sim.Suites;

/// <summary>
/// Limits the number of messages once all faults are healed. A leader that repeats itself would reach the same state,
/// but at a much higher cost.
/// </summary>
/// <remarks>
/// At that time messages are delivered in order and none are lost. Only leaders elected since then are checked,
/// because earlier ones may have lost messages.
/// </remarks>
internal sealed class MessageBudget(Action<string> fail)
{
    /// <summary>
    /// How often a leader may resend entries that a follower already has: only in the first message, before the
    /// follower has responded.
    /// </summary>
    private const int MaxRepeated = 1;

    private readonly Dictionary<long, ulong> _leaders = [];
    private readonly Dictionary<(ulong Follower, long Term), int> _refusals = [];
    private readonly Dictionary<(ulong Follower, long Term), int> _repeated = [];
    private long _healedTerm = long.MaxValue;
    private int _terms;
    private int _sent;
    private bool _isQuiet;

    /// <summary>Called when all faults are healed.</summary>
    /// <param name="term">The highest term of any node.</param>
    /// <param name="terms">The number of distinct terms in all logs.</param>
    public void Begin(long term, int terms) => (_healedTerm, _terms) = (term, terms);

    /// <summary>Called when all nodes agree and there are no more proposals.</summary>
    public void Rest() => (_isQuiet, _sent) = (true, 0);

    /// <summary>Checks the number of messages that were sent while the cluster was idle.</summary>
    /// <param name="ticks">The number of ticks of each node.</param>
    /// <param name="members">The number of members.</param>
    public void CheckRest(int ticks, int members)
    {
        _isQuiet = false;
        if (_sent > 2 * ticks * (members - 1))
        {
            fail($"{members} idle members sent {_sent} messages in {ticks} ticks");
        }
    }

    /// <summary>Checks a message when it is sent.</summary>
    public void Sends(Message message)
    {
        if (_isQuiet)
        {
            _sent++;
            if (message.Entries.Count > 0 || message.Kind is MessageKind.PreVote or MessageKind.Vote)
            {
                fail($"idle members send {message}");
            }
        }

        if (message.Kind == MessageKind.Append)
        {
            _leaders[message.Term] = message.From;
        }

        // A leader from an earlier term is rejected too, to make it step down.
        if (message is { Kind: MessageKind.AppendReply, Reject: true } && message.Term > _healedTerm
            && _leaders.GetValueOrDefault(message.Term) == message.To)
        {
            var refusals = Count(_refusals, message.From, message.Term);
            if (refusals > _terms + 1)
            {
                fail($"n{message.From} rejected entries {refusals} times, not at most {_terms + 1} times");
            }
        }
    }

    /// <summary>Checks a message when it arrives.</summary>
    /// <param name="message">The message.</param>
    /// <param name="log">The recipient's log.</param>
    public void Arrives(Message message, RaftLog log)
    {
        if (message is { Kind: MessageKind.Append, Entries: [var first, ..] } && message.Term > _healedTerm
            && log.Matches(message.Index, message.LogTerm) && log.Matches(first.Index, first.Term)
            && Count(_repeated, message.To, message.Term) > MaxRepeated)
        {
            fail($"n{message.To} was sent {message}, though it already had these entries");
        }
    }

    private static int Count(Dictionary<(ulong Follower, long Term), int> counts, ulong follower, long term) =>
        counts[(follower, term)] = counts.GetValueOrDefault((follower, term)) + 1;
}
