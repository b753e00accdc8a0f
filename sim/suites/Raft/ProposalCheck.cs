using Vigil.Raft;

namespace Vigil.Sim.Suites;

/// <summary>Checks <see cref="RaftLaw.Validity"/>: compares the applied entries with what callers proposed.</summary>
/// <param name="fail">Called for each violation.</param>
internal sealed class ProposalCheck(Action<string> fail)
{
    /// <summary>How many more times each content may be applied.</summary>
    private readonly Dictionary<(EntryKind Kind, string Data), int> _allowed = [];
    private readonly HashSet<long> _checkedIndexes = [];

    /// <summary>Records a caller's proposal, or the network's duplicate of a forwarded proposal.</summary>
    public void Allow(EntryKind kind, ReadOnlyMemory<byte> data)
    {
        var content = (kind, Convert.ToHexString(data.Span));
        _allowed[content] = _allowed.GetValueOrDefault(content) + 1;
    }

    /// <summary>Checks an entry that a node applies.</summary>
    public void Applied(ulong node, Entry entry)
    {
        var isFirstOfLeader = entry is { Kind: EntryKind.Normal, Data.IsEmpty: true };
        if (isFirstOfLeader || !_checkedIndexes.Add(entry.Index))
        {
            return;
        }

        var content = (entry.Kind, Convert.ToHexString(entry.Data.Span));
        if (!_allowed.TryGetValue(content, out var left) || left <= 0)
        {
            fail($"n{node} applied {entry}, whose content is in the log more often than it was proposed");
        }

        _allowed[content] = left - 1;
    }

    /// <summary>Checks that a node has appended or forwarded exactly the commands that it accepted.</summary>
    public void Accepted(ulong node, IEnumerable<ReadOnlyMemory<byte>> commands, IEnumerable<Entry> entries)
    {
        var (proposed, passedOn) = (Format(commands), Format(entries.Select(static entry => entry.Data)));
        if (proposed != passedOn)
        {
            fail($"n{node} accepted the commands [{proposed}], but passed on [{passedOn}]");
        }

        static string Format(IEnumerable<ReadOnlyMemory<byte>> all) =>
            string.Join(", ", all.Select(static data => Convert.ToHexString(data.Span)));
    }
}
