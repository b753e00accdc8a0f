using Vigil.Raft;

namespace Vigil.Sim.Suites;

/// <summary>The actions of one machine across all restarts, as far as Raft's laws depend on them.</summary>
/// <remarks>
/// Deeds are only added, and are part of a machine's state: histories that lead to the same state have the same
/// deeds.
/// </remarks>
internal sealed class PastActions
{
    /// <summary>By term: the log terms, by index, with which the machine was elected.</summary>
    public SortedList<long, SortedList<long, long>> Led { get; } = [];

    /// <summary>By term: the candidate that it voted for.</summary>
    public SortedList<long, ulong> Votes { get; } = [];

    /// <summary>
    /// By index: the term of the entry that it considered committed, and the first term in which it did.
    /// </summary>
    public SortedList<long, (long Term, long KnownIn)> Committed { get; } = [];

    /// <summary>By index: the state of the application.</summary>
    public SortedList<long, ulong> Applied { get; } = [];

    /// <summary>By index and term: the term of the previous entry, and a hash of the entry.</summary>
    public SortedList<(long Index, long Term), (long? Before, ulong Hash)> Wrote { get; } = [];

    /// <summary>The latest term that was made durable.</summary>
    public long DurableTerm { get; private set; }

    /// <summary>The law that it broke on its own; null for none.</summary>
    public RaftViolation? Broken { get; private set; }

    /// <summary>The index of the last entry that it knows to be committed.</summary>
    public long LastCommitted => Committed.Count == 0 ? 0 : Committed.GetKeyAtIndex(Committed.Count - 1);

    public void Break(RaftLaw law, string message) => Broken ??= new RaftViolation(law, message, 0);

    /// <summary>Records the state of a node after a change.</summary>
    public void Observe(RaftNode node)
    {
        var log = node.Log;
        for (var index = log.First; index <= log.Committed; index++)
        {
            if (log.TermAt(index) is not { } term)
            {
                continue;
            }

            if (!Committed.TryAdd(index, (term, node.Term)) && Committed[index].Term != term)
            {
                Break(
                    RaftLaw.StateMachineSafety,
                    $"n{node.Id} considers {term}/{index} committed, before it was {Committed[index].Term}/{index}");
            }
        }

        if (node.Role == RaftRole.Leader && !Led.ContainsKey(node.Term))
        {
            var terms = new SortedList<long, long>();
            for (var index = log.First - 1; index <= log.Last; index++)
            {
                if (log.TermAt(index) is { } term)
                {
                    terms.Add(index, term);
                }
            }

            Led.Add(node.Term, terms);
        }
    }

    /// <summary>Records entries that are about to be written.</summary>
    public void Writes(RaftNode node, IReadOnlyList<Entry> entries)
    {
        foreach (var entry in entries)
        {
            var wrote = (node.Log.TermAt(entry.Index - 1), default(RaftState).Apply(entry).Hash);
            if (!Wrote.TryAdd((entry.Index, entry.Term), wrote) && Wrote[(entry.Index, entry.Term)] != wrote)
            {
                Break(RaftLaw.LogMatching, $"n{node.Id} had a different log before at or below {entry}");
            }
        }
    }

    /// <summary>Records a message that is sent.</summary>
    public void Sends(Message message)
    {
        var (isVote, candidate) = message.Kind switch
        {
            MessageKind.Vote => (true, message.From),
            MessageKind.VoteReply when !message.Reject => (true, message.To),
            _ => (false, 0UL),
        };
        if (isVote && !Votes.TryAdd(message.Term, candidate) && Votes[message.Term] != candidate)
        {
            Break(
                RaftLaw.TermMonotonic,
                $"n{message.From} voted in term {message.Term} for n{Votes[message.Term]} and for n{candidate}");
        }
    }

    public void Durable(ulong node, HardState hardState)
    {
        if (hardState.Term < DurableTerm)
        {
            Break(RaftLaw.TermMonotonic, $"n{node} made term {hardState.Term} durable, after {DurableTerm}");
        }

        DurableTerm = Math.Max(DurableTerm, hardState.Term);
    }

    public void Apply(ulong node, RaftState before, Entry entry, RaftState after)
    {
        if (entry.Index != before.Index + 1)
        {
            Break(RaftLaw.StateMachineSafety, $"n{node} applied {entry} after {before.Index}");
        }

        Holds(node, after);
    }

    /// <summary>Records the state of the application.</summary>
    public void Holds(ulong node, RaftState state)
    {
        if (!Applied.TryAdd(state.Index, state.Hash) && Applied[state.Index] != state.Hash)
        {
            Break(RaftLaw.StateMachineSafety, $"n{node} has a different state at {state.Index} than before");
        }
    }
}
