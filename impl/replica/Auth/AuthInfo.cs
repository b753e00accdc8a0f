namespace Vigil.Replica;

/// <summary>An authenticated user.</summary>
/// <param name="User">The user's name.</param>
/// <param name="Revision">
/// The auth revision at which the credentials were issued. They are valid until the user gets new credentials or
/// authentication is disabled; see <see cref="AuthCheck"/>.
/// </param>
/// <remarks>Source: etcd <c>server/auth/store.go</c>.</remarks>
internal sealed record AuthInfo(string User, long Revision)
{
    /// <summary>The root user, for the members themselves and the host's own code.</summary>
    public static AuthInfo Root { get; } = OfCertificate(AuthState.Root);

    /// <summary>
    /// The user that a client certificate names. It never expires here, since the certificate is checked for each
    /// connection.
    /// </summary>
    public static AuthInfo OfCertificate(string commonName) => new(commonName, long.MaxValue);
}
