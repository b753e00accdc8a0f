using Grpc.Core;
using Vigil.Replica;
using Vigil.Server.Auth;
using Vigil.Server.Concurrency;
using Vigil.Server.Mapping;

namespace Vigil.Server;

/// <summary>etcd's services for clients, on one member.</summary>
internal sealed class MemberServices
{
    /// <summary>Creates the services.</summary>
    /// <param name="member">The state that the services share.</param>
    /// <param name="seams">The clock and the source of random numbers.</param>
    /// <param name="options">How users authenticate.</param>
    /// <param name="tokens">Issues and verifies tokens.</param>
    /// <param name="stopping">
    /// Cancelled when the server stops: every stream then ends with <see cref="Api.EtcdErrors.Stopped"/>.
    /// </param>
    public MemberServices(
        LocalMember member,
        MemberSeams seams,
        AuthOptions options,
        ITokenProvider tokens,
        CancellationToken stopping)
    {
        Admission = new CallAdmission(member);
        Kv = new KvService(member);
        Watch = new WatchService(member, seams.Time, seams.Entropy, stopping) { Observer = seams.Watches };
        Lease = new LeaseService(member, stopping);
        Cluster = new ClusterService(member);
        Maintenance = new MaintenanceService(member);
        Auth = new AuthService(member, new Passwords(seams.Entropy, options.BcryptCost, options.Work), tokens);
        var claims = new Claims(member, Kv, Lease, seams.Time, stopping);
        Lock = new LockService(claims);
        Election = new ElectionService(claims);
    }

    /// <summary>Checks the calls to all services first.</summary>
    public CallAdmission Admission { get; }

    /// <summary>Reads and writes keys.</summary>
    public KvService Kv { get; }

    /// <summary>Streams changes of keys.</summary>
    public WatchService Watch { get; }

    /// <summary>Grants and renews leases.</summary>
    public LeaseService Lease { get; }

    /// <summary>Lists and changes the members.</summary>
    public ClusterService Cluster { get; }

    /// <summary>Status, snapshots and other operations for operators.</summary>
    public MaintenanceService Maintenance { get; }

    /// <summary>Users, roles and permissions.</summary>
    public AuthService Auth { get; }

    /// <summary>Locks.</summary>
    public LockService Lock { get; }

    /// <summary>Elections.</summary>
    public ElectionService Election { get; }

    /// <summary>Binds all services, with <see cref="Admission"/> in front.</summary>
    public void Bind(ServiceBinderBase binder)
    {
        binder = new InterceptedBinder(binder, Admission);
        WireBinding.Bind(binder, Kv);
        WireBinding.Bind(binder, Watch);
        WireBinding.Bind(binder, Lease);
        WireBinding.Bind(binder, Cluster);
        WireBinding.Bind(binder, Maintenance);
        WireBinding.Bind(binder, Auth);
        WireBinding.Bind(binder, Lock);
        WireBinding.Bind(binder, Election);
    }
}
