using System.Security.Cryptography;
using System.Text;
using System.Buffers.Binary;

namespace Vigil.Replica;

/// <summary>
/// Derives member and cluster ids. The initial members must agree on them without communication, so they are hashes
/// of the shared configuration.
/// </summary>
internal static class MemberIds
{
    /// <summary>The id of an initial member.</summary>
    /// <param name="name">The member's name.</param>
    /// <param name="peerUrls">Its peer URLs.</param>
    /// <param name="clusterToken">Distinguishes this cluster from others with the same addresses.</param>
    public static ulong OfFounder(string name, IEnumerable<string> peerUrls, string clusterToken) =>
        Hash($"member\n{clusterToken}\n{name}\n{string.Join('\n', peerUrls.Order(StringComparer.Ordinal))}");

    /// <summary>The id of a cluster.</summary>
    /// <param name="founders">The ids of the initial members.</param>
    /// <param name="clusterToken">The same token as in <see cref="OfFounder"/>.</param>
    public static ulong OfCluster(IEnumerable<ulong> founders, string clusterToken) =>
        Hash($"cluster\n{clusterToken}\n{string.Join('\n', founders.Order())}");

    /// <summary>
    /// The id of a cluster that is restored from a backup. Its terms begin anew, so clients must be able to tell it
    /// from the cluster that had the same members.
    /// </summary>
    /// <param name="cluster">The id from <see cref="OfCluster"/>.</param>
    /// <param name="revision">The revision at which it begins.</param>
    public static ulong OfRestored(ulong cluster, long revision) => Hash($"restored\n{cluster}\n{revision}");

    private static ulong Hash(string text)
    {
        var id = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

        // 0 means "no member".
        return id == 0 ? 1 : id;
    }
}
