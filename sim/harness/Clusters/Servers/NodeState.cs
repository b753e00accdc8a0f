using Vigil.Raft;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>The state of a Raft node or of a member, as the HTML report shows it. Empty texts are unknown.</summary>
/// <param name="Name">The name of its process.</param>
/// <param name="Role">Its role, or <c>down</c>.</param>
/// <param name="Term">Its term; 0 while it is down.</param>
/// <param name="Committed">The last index that it knows to be committed.</param>
/// <param name="Applied">The last index that it has applied.</param>
internal sealed record NodeState(string Name, string Role, long Term = 0, long Committed = 0, long Applied = 0)
{
    private const string Down = "down";

    /// <summary>The node that it has voted for in its term.</summary>
    public string Vote { get; init; } = "";

    /// <summary>The index of the first term in <see cref="Log"/>.</summary>
    public long First { get; init; }

    /// <summary>The terms of its entries, separated by spaces. The first one is the entry before its log.</summary>
    public string Log { get; init; } = "";

    /// <summary>Its users and its roles.</summary>
    public string Auth { get; init; } = "";

    /// <summary>Describes a Raft node, which is null while it is down.</summary>
    public static NodeState Of(ulong id, RaftNode? node)
    {
        if (node is not { Log: var log })
        {
            return new NodeState($"n{id}", Down);
        }

        var before = log.First - 1;
        var terms = Enumerable.Range(0, (int)(log.Last - before) + 1).Select(offset => log.TermAt(before + offset));
        return new NodeState($"n{id}", $"{node.Role}".ToLowerInvariant(), node.Term, log.Committed, log.Applied)
        {
            Vote = node.Hard.Vote == 0 ? "" : $"n{node.Hard.Vote}",
            First = before,
            Log = string.Join(' ', terms.Select(static term => term ?? 0)),
        };
    }

    /// <summary>Shows the states of members in the report.</summary>
    public static void Follow(MessageLog log, IReadOnlyList<MemberHost> members)
    {
        Dictionary<string, NodeState> latest = [];
        log.Follow(() => members.Select(Of).Where(state => state != latest.GetValueOrDefault(state.Name))
            .Select(state => latest[state.Name] = state));
    }

    /// <remarks>It takes no lock of the store, because tests run other calls whenever that lock is released.</remarks>
    private static NodeState Of(MemberHost member)
    {
        if (member is not { IsRunning: true, Node: { Status: var status } node, Auth.State: var auth })
        {
            return new NodeState(member.Name, Down);
        }

        var role = status.Leader == node.Id ? "leader"
            : status.Leader == 0 ? "no leader"
            : status.IsLearner ? "learner"
            : "follower";
        var users = Join(auth.Users.Select(static user => $"{user.Key} ({Join(user.Value.Roles)})"));
        return new NodeState(member.Name, role, status.Term, status.Committed, status.Applied)
        {
            Auth = auth.Revision == 1
                ? ""
                : $"auth {(auth.IsEnabled ? "on" : "off")}, revision {auth.Revision}; users: {users}; "
                    + $"roles: {Join(auth.Roles.Keys)}",
        };

        static string Join(IEnumerable<string> names) => string.Join(", ", names.DefaultIfEmpty("none"));
    }
}
