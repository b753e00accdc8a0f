using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Server.Hosting;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>
/// Determines the identity of a member without data: an initial member of a new cluster, or one that was added to a
/// running cluster.
/// </summary>
/// <param name="name">The member's name.</param>
/// <param name="advertised">Its peer URLs.</param>
/// <param name="initialCluster">As in <c>--initial-cluster</c>; null for this member alone.</param>
/// <param name="token">As in <c>--initial-cluster-token</c>.</param>
/// <param name="peers">Asks the other members.</param>
internal sealed class FirstStart(
    string name, IReadOnlyList<string> advertised, string? initialCluster, string token, PeerQuery peers)
{
    /// <summary>How long another member may take to respond to an initial member of a new cluster.</summary>
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(2);

    /// <summary>How long another member may take to respond to a member that joins, as in etcd.</summary>
    public static readonly TimeSpan JoinTimeLimit = TimeSpan.FromSeconds(10);

    /// <summary>Determines the member's identity and initial state.</summary>
    /// <param name="isNew">Whether it founds a cluster, and does not join one.</param>
    /// <param name="cancellationToken">Stops waiting for the others.</param>
    /// <returns>
    /// The identity and the initial state of the log. A member that joins has no snapshot, but a list of members that
    /// can send it one.
    /// </returns>
    /// <exception cref="StartException">The configuration does not fit the cluster.</exception>
    public async Task<FirstState> DecideAsync(bool isNew, CancellationToken cancellationToken)
    {
        var (initial, self, known) = await QueryAllAsync(cancellationToken);
        return isNew ? Found(initial, self, known) : Join(self, known);
    }

    /// <summary>
    /// Finds the members that can send a snapshot to a member that joined, but stopped before it received any data.
    /// </summary>
    /// <exception cref="StartException">The configuration does not fit the cluster.</exception>
    public async Task<IReadOnlyList<Api.Member>> FindPeersAsync(
        StorageIdentity identity, CancellationToken cancellationToken)
    {
        var (_, self, known) = await QueryAllAsync(cancellationToken);
        var state = Join(self, known);
        return state.Identity == identity
            ? state.KnownPeers
            : throw new StartException(
                $"the data belongs to member {identity.MemberId:x} of cluster {identity.ClusterId:x}, which waits for"
                + $" its first snapshot, but with these flags this would be member {state.Identity.MemberId:x} of"
                + $" cluster {state.Identity.ClusterId:x}: use the flags of its first start");
    }

    private async Task<(InitialCluster Initial, Api.Member Self, List<MembersAnswer> Known)> QueryAllAsync(
        CancellationToken cancellationToken)
    {
        foreach (var url in advertised)
        {
            InitialCluster.CheckUrl("--initial-advertise-peer-urls", url);
        }

        if (name.AsSpan().ContainsAny(',', '='))
        {
            throw new StartException(
                $"""--name (name in a configuration file) is "{name}"; choose a name without ',' and '='""");
        }

        var text = initialCluster ?? string.Join(',', advertised.Select(url => $"{name}={url}"));
        var initial = InitialCluster.Parse(text, token);
        var self = initial.Find(name, [.. advertised]);
        var others = initial.Members.Where(member => member.ID != self.ID).ToList();
        var answers = await Task.WhenAll([.. others.Select(other => peers.AskAsync(other, cancellationToken))]);
        return (initial, self, [.. answers.OfType<MembersAnswer>()]);
    }

    private static FirstState Found(
        InitialCluster initial, Api.Member self, List<MembersAnswer> known)
    {
        foreach (var answer in known)
        {
            if (answer.Cluster != initial.ClusterId)
            {
                throw new StartException(
                    $"cluster ID mismatch: with these flags this would be cluster {initial.ClusterId:x}, but a member"
                    + $" of --initial-cluster is in {answer.Cluster:x} already; specify the same --initial-cluster and"
                    + " --initial-cluster-token on all members, or join that cluster with --initial-cluster-state"
                    + " existing");
            }

            // If the member has published client URLs, it has run before, and its votes and entries were lost with
            // its data.
            if (answer.Removed.Contains(self.ID)
                || answer.Members.Any(member => member.ID == self.ID && member.ClientURLs.Count > 0))
            {
                throw new StartException(
                    $"member {self.ID:x} has already been bootstrapped: its data is not in --data-dir; remove it from "
                    + "the cluster, add it again, and start it with --initial-cluster-state existing");
            }
        }

        var (hardState, snapshot) = initial.Founding(Manifest.Empty);

        // Each committed entry is in the log of at least one member of any majority.
        var isMajority = known.Count + 1 >= Majority.Of(initial.Members.Count);
        return new FirstState(new StorageIdentity(initial.ClusterId, self.ID), hardState, snapshot, [])
        {
            IsClusterNew = isMajority && known.TrueForAll(static answer => answer.LastIndex == RaftNode.FoundingIndex),
        };
    }

    private FirstState Join(Api.Member self, List<MembersAnswer> known)
    {
        if (known.Count == 0)
        {
            throw new StartException(
                "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs;"
                + $" --initial-cluster must name running members{peers.Refusals}");
        }

        if (known.Select(answer => answer.Cluster).Distinct().Count() > 1)
        {
            throw new StartException(
                "cluster ID mismatch: the members of --initial-cluster are not all in one cluster");
        }

        // A member that is behind may not know this member yet, or may still list its predecessor at the same URLs.
        var removed = known.SelectMany(answer => answer.Removed).ToHashSet();
        var answer = known
            .OrderByDescending(answer => answer.Members.Any(member => IsSelf(member) && !removed.Contains(member.ID)))
            .ThenByDescending(answer => answer.Members.Any(IsSelf))
            .ThenByDescending(answer => (answer.LastTerm, answer.LastIndex))
            .First();
        var member = answer.Members.FirstOrDefault(IsSelf) ?? throw new StartException(
            $"error validating peerURLs {string.Join(',', self.PeerURLs)}: no member of the cluster has them; add this "
            + "one with member add first, with the same --peer-urls");
        if (removed.Contains(member.ID))
        {
            throw new StartException(
                $"member {member.ID:x} has been permanently removed from the cluster; add it again");
        }

        // A voter that has lost its data could vote twice in a term.
        return member.ClientURLs.Count == 0
            ? new FirstState(new StorageIdentity(answer.Cluster, member.ID), default, null, answer.Members)
            : throw new StartException(
                $"member {member.ID:x} has already been bootstrapped: its data is not in --data-dir; remove it from "
                + "the cluster, and add it again");

        bool IsSelf(Api.Member member) => member.PeerURLs.Order(StringComparer.Ordinal).SequenceEqual(self.PeerURLs);
    }

    /// <summary>A member's initial state.</summary>
    /// <param name="Identity">The ids of the cluster and the member.</param>
    /// <param name="HardState">Raft's initial hard state.</param>
    /// <param name="Snapshot">The initial snapshot of a new cluster; null for a member that joins.</param>
    /// <param name="KnownPeers">The members that can send a snapshot to a member that joins.</param>
    internal sealed record FirstState(
        StorageIdentity Identity, HardState HardState, Snapshot? Snapshot, IReadOnlyList<Api.Member> KnownPeers)
    {
        /// <inheritdoc cref="NodeParts.IsClusterNew"/>
        public bool IsClusterNew { get; init; }
    }
}
