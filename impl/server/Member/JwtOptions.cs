namespace Vigil.Server;

/// <summary>
/// The configuration of signed tokens (JWT). Members do not store them, and logins do not go through the log. Anyone
/// with the private key can create a token for any user.
/// </summary>
/// <remarks>
/// After a user's password was changed, older tokens are refused with <c>auth: revision in header is old</c>. Source:
/// etcd <c>server/auth/jwt.go</c>; a member accepts the tokens of an etcd server with the same keys. Tokens from
/// elsewhere need the claims <c>username</c> and <c>revision</c>. They are valid from <c>nbf</c> until <c>exp</c>; a
/// token without <c>exp</c> does not expire.
/// </remarks>
public sealed record JwtOptions
{
    /// <summary>
    /// The algorithm's name from RFC 7518 or 8037: <c>RS256</c>, <c>PS384</c>, <c>ES512</c>, <c>HS256</c> and so on,
    /// or <c>EdDSA</c> with Ed25519.
    /// </summary>
    public required string SignMethod { get; init; }

    /// <summary>
    /// The file with the public key, PEM; null to derive it from the private key. Ignored for <c>HS256</c>,
    /// <c>HS384</c> and <c>HS512</c>.
    /// </summary>
    public string? PublicKeyFile { get; init; }

    /// <summary>
    /// The file with the private key, PEM, not encrypted; for <c>HS256</c>, <c>HS384</c> and <c>HS512</c> the file's
    /// bytes are the secret. Null for a member that only verifies tokens.
    /// </summary>
    public string? PrivateKeyFile { get; init; }

    /// <summary>
    /// The lifetime of a token, however often it is used. Above zero; 5 minutes by default, as in etcd.
    /// </summary>
    public TimeSpan Ttl { get; init; } = TimeSpan.FromMinutes(5);
}
