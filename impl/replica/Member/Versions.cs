using Vigil.Api;

namespace Vigil.Replica;

/// <summary>The supported versions of etcd's API and of the log format.</summary>
internal static class Versions
{
    /// <summary>The etcd version whose API is served.</summary>
    public const string Served = "3.6.0";

    /// <summary>
    /// The newest log format version that this build supports. Increase it whenever a kind of entry or a field is
    /// added that older builds would skip; such entries may be proposed once <c>Membership.Version</c> has reached
    /// that version.
    /// </summary>
    public const int Known = 2;

    /// <summary>The cluster version of a server version: as in etcd, without the last number.</summary>
    public static string ClusterOf(string version) => version[..version.LastIndexOf('.')];

    /// <summary>The error for a request to downgrade the cluster: no older version can read its log.</summary>
    /// <param name="target">The requested version: two or three numbers, such as <c>3.5</c> or <c>3.5.0</c>.</param>
    /// <remarks>Source: etcd <c>convertToClusterVersion</c> and <c>DowngradeValidate</c>.</remarks>
    public static EtcdError GetDowngradeRefusal(string target) =>
        target.Count(c => c == '.') is 1 or 2 && Version.TryParse(target, out _)
            ? EtcdErrors.InvalidDowngradeTargetVersion
            : EtcdErrors.WrongDowngradeVersionFormat;
}
