using Vigil.Api.Peers;
using Vigil.Raft;

namespace Vigil.Sim.Harness;

/// <summary>The public information about a member.</summary>
/// <param name="Cluster">The cluster ID.</param>
/// <param name="Id">The member's ID.</param>
/// <param name="Other">The ID of another member; 0 for none.</param>
/// <param name="Follower">The ID of another member that is not the leader; 0 for none.</param>
/// <param name="Leader">The ID of the leader as the member knows it; 0 for none.</param>
/// <param name="Term">The member's current term.</param>
/// <param name="Committed">The member's commit index.</param>
internal sealed record ObservedTraffic(
    ulong Cluster, ulong Id, ulong Other, ulong Follower, ulong Leader, long Term, long Committed)
{
    public RaftMessage Of(
        MessageKind kind, ulong from, long term, Action<RaftMessage>? more = null, RaftEntry? entry = null)
    {
        var message = new RaftMessage { Kind = (uint)kind, To = Id, From = from, Term = term };
        more?.Invoke(message);
        if (entry is not null)
        {
            message.Entries.Add(entry);
        }

        return message;
    }
}
