namespace Vigil.Server;

/// <summary>Specifies the options for authentication with signed JSON Web Tokens (JWTs).</summary>
/// <remarks>
/// <para>
/// Members do not store these tokens, and logins do not go through the Raft log. Anyone who has the private key can
/// create a token for any user. After a user's password changes, the server rejects older tokens with the error
/// <c>auth: revision in header is old</c>.
/// </para>
/// <para>
/// The tokens are compatible with etcd's <c>server/auth/jwt.go</c>, so a member accepts tokens from an etcd server that
/// uses the same keys. Tokens from other issuers must have the claims <c>username</c> and <c>revision</c>. A token is
/// valid from its <c>nbf</c> claim until its <c>exp</c> claim. A token without <c>exp</c> does not expire.
/// </para>
/// </remarks>
public sealed record JwtOptions
{
    /// <summary>Gets the name of the signature algorithm, as defined in RFC 7518 or RFC 8037.</summary>
    /// <remarks>
    /// Examples are <c>RS256</c>, <c>PS384</c>, <c>ES512</c> and <c>HS256</c>. <c>EdDSA</c> uses Ed25519.
    /// </remarks>
    public required string SignMethod { get; init; }

    /// <summary>
    /// Gets the path of the PEM file with the public key, or <see langword="null"/> to derive the public key from the
    /// private key.
    /// </summary>
    /// <remarks>The value must be <see langword="null"/> for <c>HS256</c>, <c>HS384</c> and <c>HS512</c>.</remarks>
    public string? PublicKeyFile { get; init; }

    /// <summary>
    /// Gets the path of the PEM file with the unencrypted private key, or <see langword="null"/> for a member that only
    /// verifies tokens.
    /// </summary>
    /// <remarks>For <c>HS256</c>, <c>HS384</c> and <c>HS512</c>, the bytes of the file are the secret.</remarks>
    public string? PrivateKeyFile { get; init; }

    /// <summary>Gets the lifetime of a token. The default is 5 minutes, as in etcd.</summary>
    /// <remarks>Using a token does not extend its lifetime. The value must be positive.</remarks>
    public TimeSpan Ttl { get; init; } = TimeSpan.FromMinutes(5);
}
