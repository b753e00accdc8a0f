using Grpc.Core;
using Vigil.Server.Auth;
using Vigil.Server.Auth.Jwt;

namespace Vigil.Server;

/// <summary>
/// How users authenticate. Whether authentication is required is not an option: it is enabled and disabled by
/// requests.
/// </summary>
public sealed record AuthOptions
{
    /// <summary>Settings for signed tokens (JWT); null for random tokens, which the members store.</summary>
    public JwtOptions? Jwt { get; init; }

    /// <summary>
    /// The time after which an unused random token expires; above zero. 5 minutes by default, as in etcd.
    /// </summary>
    public TimeSpan TokenTtl { get; init; } = CallerOptions.Default.TokenTtl;

    /// <summary>
    /// The bcrypt cost of password hashes, from 4 to 31: each step doubles the time. 10 by default, as in etcd.
    /// </summary>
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
