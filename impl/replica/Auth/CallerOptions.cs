using Grpc.Core;
using Vigil.Server;

namespace Vigil.Replica;

/// <summary>How a replica identifies callers.</summary>
/// <param name="TokenTtl">The time after which an unused random token expires.</param>
internal sealed record CallerOptions(TimeSpan TokenTtl)
{
    /// <summary>Random tokens with etcd's lifetime.</summary>
    public static CallerOptions Default { get; } = new(TimeSpan.FromMinutes(5));

    /// <summary>Creates the provider of signed tokens; null for random tokens.</summary>
    public Func<AuthStore, ICluster, ITokenProvider>? CreateTokens { get; init; }

    /// <summary>Returns the common name of a caller's certificate; null if certificates identify nobody.</summary>
    public Func<ServerCallContext, string?>? CommonNameOf { get; init; }
}
