using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;

namespace Vigil.Replica;

/// <summary>One of a cluster's initial members.</summary>
/// <param name="Name">The member's name, unique among the founders.</param>
/// <param name="PeerUrls">The URLs at which other members reach it; at least one.</param>
internal sealed record Founder(string Name, IReadOnlyList<string> PeerUrls);

/// <summary>
/// The initial members of a cluster. Every founder has the same configuration, so all derive the same initial state.
/// </summary>
/// <param name="ClusterToken">Distinguishes this cluster from others with the same names and addresses.</param>
/// <param name="Founders">The initial members; at least one.</param>
internal sealed record Founding(string ClusterToken, IReadOnlyList<Founder> Founders)
{
    /// <summary>The cluster's id.</summary>
    public ulong ClusterId => MemberIds.OfCluster(Founders.Select(IdOf), ClusterToken);

    /// <summary>The id of an initial member.</summary>
    public ulong IdOf(Founder founder) => MemberIds.OfFounder(founder.Name, founder.PeerUrls, ClusterToken);

    /// <summary>The initial state on every founder's disk.</summary>
    /// <param name="store">The initial keys; null for none.</param>
    /// <param name="auth">The initial users and roles; null for none.</param>
    /// <param name="isRestored">Whether the keys are a backup, so that later writes may have been lost.</param>
    public (HardState HardState, Snapshot Snapshot) Begin(
        Manifest? store = null, AuthSnapshot? auth = null, bool isRestored = false)
    {
        var head = new MemberState { Applied = 1, Auth = auth, IsRestored = isRestored };
        foreach (var founder in Founders)
        {
            var member = new Api.Member { ID = IdOf(founder), Name = founder.Name };
            member.PeerURLs.Add(founder.PeerUrls);
            head.Members.Add(member);
        }

        var conf = new ConfState([.. Founders.Select(IdOf).Order()], []);
        var (hardState, snapshot) = RaftNode.Founding(conf, default);
        return (hardState, snapshot with
        {
            State = new MemberSnapshot(head, store ?? Manifest.Empty),
        });
    }
}
