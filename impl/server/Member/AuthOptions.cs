using Grpc.Core;
using Vigil.Replica;
using Vigil.Server.Auth;
using Vigil.Server.Auth.Jwt;

namespace Vigil.Server;

/// <summary>Specifies how users authenticate.</summary>
/// <remarks>
/// These options don't control whether authentication is required. Clients enable and disable authentication through
/// the API.
/// </remarks>
public sealed record AuthOptions
{
    /// <summary>
    /// Gets the options for JSON Web Tokens (JWTs), or <see langword="null"/> to use random tokens, which the members
    /// store.
    /// </summary>
    public JwtOptions? Jwt { get; init; }

    /// <summary>
    /// Gets the time after which an unused random token expires. The default is 5 minutes, as in etcd.
    /// </summary>
    /// <remarks>The value must be positive. For signed tokens, set <see cref="JwtOptions.Ttl"/> instead.</remarks>
    public TimeSpan TokenTtl { get; init; } = CallerOptions.Default.TokenTtl;

    /// <summary>Gets the bcrypt cost of password hashes, from 4 to 31. The default is 10, as in etcd.</summary>
    /// <remarks>Each increment doubles the time that it takes to hash a password.</remarks>
    public int BcryptCost { get; init; } = 10;

    /// <summary>The keys that <see cref="Jwt"/> refers to.</summary>
    internal JwtKeys? JwtKeys { get; init; }

    /// <summary>
    /// Returns the common name of a caller's verified certificate, if it has one; null if certificates do not
    /// identify users.
    /// </summary>
    internal Func<ServerCallContext, string?>? CommonNameOf { get; init; }

    /// <summary>Runs the hashing and comparing of passwords.</summary>
    internal IPasswordWork Work { get; init; } = SynchronousPasswordWork.Instance;
}
