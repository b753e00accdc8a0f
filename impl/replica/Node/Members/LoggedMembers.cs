using Vigil.Raft;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>The members according to a snapshot and all entries after it, whether committed or not.</summary>
internal sealed class LoggedMembers
{
    /// <summary>Reads the members without applying any entry. There are none without a snapshot.</summary>
    public LoggedMembers(Recovered recovered)
    {
        if (recovered.Snapshot is { } snapshot)
        {
            foreach (var member in MemberSnapshot.Of(snapshot).Head.Members)
            {
                Current[member.ID] = member.Clone();
                Ever.Add(member.ID);
            }

            foreach (var entry in recovered.Entries.Where(entry => entry.Index > snapshot.Index))
            {
                Follow(entry);
            }
        }
    }

    /// <summary>The members that were added and not removed, by ID.</summary>
    public SortedDictionary<ulong, Api.Member> Current { get; } = [];

    /// <summary>The IDs of all members that were added. A removal may have been rejected when it was applied.</summary>
    public SortedSet<ulong> Ever { get; } = [];

    private void Follow(Entry entry)
    {
        if (EntryContent.ReadConfChange(entry) is not var (change, member))
        {
            return;
        }

        Ever.Add(change.Node);
        var known = Current.GetValueOrDefault(change.Node);
        switch (change.Kind)
        {
            case ConfChangeKind.Remove:
                Current.Remove(change.Node);
                break;
            case ConfChangeKind.AddVoter when known is not null:
                known.IsLearner = false;
                break;
            case ConfChangeKind.Update when known is not null:
                known.PeerURLs.Clear();
                known.PeerURLs.Add(member.PeerURLs);
                break;
            case ConfChangeKind.AddVoter or ConfChangeKind.AddLearner when member.PeerURLs.Count > 0:
                Current.TryAdd(change.Node, member);
                break;
            default:
                // The change is refused when it is applied.
                break;
        }
    }
}
