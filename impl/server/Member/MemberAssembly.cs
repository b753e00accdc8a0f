using Grpc.Core;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Server.Auth.Jwt;

namespace Vigil.Server;

/// <summary>A <see cref="ReplicaAssembly"/> with etcd's services for clients.</summary>
internal sealed class MemberAssembly : ReplicaAssembly
{
    /// <summary>Assembles a member. It does not serve requests or run background work yet.</summary>
    /// <param name="seams">The clock, the source of random numbers and the spawner.</param>
    /// <param name="identity">The member's identity.</param>
    /// <param name="store">The store; empty if there is a log, from which it is restored.</param>
    /// <param name="limits">The limits of the services.</param>
    /// <param name="compaction">The auto-compaction policy; null for none.</param>
    /// <param name="log">The log of a durable member; null for a member in memory.</param>
    /// <param name="options">How users authenticate.</param>
    /// <param name="stopping">
    /// Cancelled when the server stops: every stream then ends with <see cref="Api.EtcdErrors.Stopped"/>.
    /// </param>
    /// <exception cref="InvalidDataException">The recovered snapshot is damaged.</exception>
    public MemberAssembly(
        MemberSeams seams,
        ServerIdentity identity,
        WatchableStore store,
        ServerLimits limits,
        ICompactionPolicy? compaction,
        MemberLog? log,
        AuthOptions options,
        CancellationToken stopping)
        : base(seams, identity, store, limits, compaction, log, CallerOptionsOf(options, seams.Time)) =>
        Services = new MemberServices(Member, seams, options, Tokens, stopping);

    /// <summary>The services for clients.</summary>
    public MemberServices Services { get; }

    /// <summary>Binds all services.</summary>
    public void Bind(ServiceBinderBase binder)
    {
        Services.Bind(binder);
        Peers?.Bind(binder);
    }

    private static CallerOptions CallerOptionsOf(AuthOptions options, TimeProvider time) => new(options.TokenTtl)
    {
        CreateTokens = options.JwtKeys is { } keys
            ? (auth, cluster) => new JwtTokenProvider(auth, cluster, keys, time)
            : null,
        CommonNameOf = options.CommonNameOf,
    };
}
