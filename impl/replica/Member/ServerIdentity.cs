using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>A member's identity, for response headers and the list of members.</summary>
/// <param name="ClusterId">The cluster's id; not 0.</param>
/// <param name="MemberId">The member's id; not 0.</param>
internal sealed record ServerIdentity(ulong ClusterId, ulong MemberId)
{
    /// <summary>
    /// The etcd version that is reported to clients, some of which check it before they use newer calls.
    /// </summary>
    public string EtcdVersion { get; init; } = Versions.Served;

    /// <summary>Whether snapshots have etcd's format also for clients that do not ask for it.</summary>
    public bool SendsEtcdSnapshots { get; init; }

    /// <summary>The member's name, for display; need not be unique.</summary>
    public string Name { get; init; } = "default";

    /// <summary>The advertised client URLs; empty if unknown.</summary>
    public IReadOnlyList<string> ClientUrls { get; init; } = [];

    /// <summary>The advertised peer URLs.</summary>
    public IReadOnlyList<string> PeerUrls { get; init; } = ["http://localhost:2380"];

    /// <summary>Creates the identity of a new single-member cluster.</summary>
    public static ServerIdentity Create(IEntropy entropy) =>
        new(DrawId(entropy), DrawId(entropy));

    private static ulong DrawId(IEntropy entropy) =>
        ((ulong)(uint)entropy.Next("server.identity", int.MaxValue) << 32)
        | (uint)(entropy.Next("server.identity", int.MaxValue) + 1);
}
