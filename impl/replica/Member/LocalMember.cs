using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Seams;
using Vigil.Server;

namespace Vigil.Replica;

/// <summary>The state and the checks that all services of a member share. Thread-safe.</summary>
internal sealed class LocalMember
{
    /// <summary>
    /// The quota that a key-value pair takes in addition to its bytes. Source: etcd <c>etcdserver/quota.go</c>.
    /// </summary>
    private const long PairBytes = 256;

    /// <summary>The number of revisions to free before other work gets its turn.</summary>
    private const int ScrubAtOnce = 1000;

    private readonly TimeProvider _time;

    /// <summary>Creates the member from its parts.</summary>
    /// <param name="store">The key-value store.</param>
    /// <param name="cluster">The cluster through which the store is changed.</param>
    /// <param name="lessor">The lessor of the same store.</param>
    /// <param name="identity">The member's identity.</param>
    /// <param name="alarms">The raised alarms.</param>
    /// <param name="auth">Users, roles and permissions.</param>
    /// <param name="authenticator">Identifies callers.</param>
    /// <param name="limits">The limits of the services.</param>
    /// <param name="supervisor">Runs work that continues after a call was answered.</param>
    /// <param name="time">The clock that paces such work.</param>
    internal LocalMember(
        WatchableStore store,
        ICluster cluster,
        Lessor lessor,
        ServerIdentity identity,
        Alarms alarms,
        AuthStore auth,
        Authenticator authenticator,
        ServerLimits limits,
        Supervisor supervisor,
        TimeProvider time)
    {
        _time = time;
        Store = store;
        Cluster = cluster;
        Alarms = alarms;
        Auth = auth;
        Authenticator = authenticator;
        Lessor = lessor;
        Identity = identity;
        Limits = limits;
        Supervisor = supervisor;
        Space = new SpaceCheck(this);
    }

    /// <summary>The key-value store.</summary>
    public WatchableStore Store { get; }

    /// <summary>The cluster, through which the store is changed on all members.</summary>
    public ICluster Cluster { get; }

    /// <summary>Times the leases.</summary>
    public Lessor Lessor { get; }

    /// <summary>The member's identity, for response headers.</summary>
    public ServerIdentity Identity { get; }

    /// <summary>The limits of the services.</summary>
    public ServerLimits Limits { get; }

    /// <summary>Users, roles and permissions.</summary>
    public AuthStore Auth { get; }

    /// <summary>Identifies callers.</summary>
    public Authenticator Authenticator { get; }

    /// <summary>The raised alarms.</summary>
    public Alarms Alarms { get; }

    /// <summary>Decides whether there is room for a write.</summary>
    public SpaceCheck Space { get; }

    /// <summary>Decides whether there is memory for a write.</summary>
    public required StoreBudget Budget { get; init; }

    /// <inheritdoc cref="MemberSeams.Memory"/>
    public required MemoryAccount Memory { get; init; }

    /// <inheritdoc cref="MemberSeams.EncodesResponses"/>
    public bool EncodesResponses { get; init; }

    internal Supervisor Supervisor { get; }

    /// <summary>A response header with the store's current revision.</summary>
    public ResponseHeader Header() => Header(Store.CurrentRevision);

    /// <summary>A response header with a given revision.</summary>
    public ResponseHeader Header(long revision) => new()
    {
        ClusterId = Identity.ClusterId,
        MemberId = Identity.MemberId,
        RaftTerm = (ulong)Cluster.Term,
        Revision = revision,
        Epoch = Store.Timeline.EpochOf(revision),
    };

    /// <summary>
    /// Whether a caller requires a leader, with the metadata <c>hasleader</c>: it prefers an error to waiting for
    /// one.
    /// </summary>
    internal static bool WantsLeader(ServerCallContext context) =>
        context.RequestHeaders.Any(entry => entry is { Key: "hasleader", IsBinary: false, Value: "true" });

    /// <summary>
    /// Cancelled when the leader is lost, for streams whose client requires a leader; never cancelled for others.
    /// </summary>
    internal CancellationToken LeaderlessFor(ServerCallContext context) =>
        WantsLeader(context) ? Cluster.Leaderless : CancellationToken.None;

    /// <exception cref="RpcException">The data is damaged.</exception>
    internal void Admit()
    {
        if (Alarms.IsCorrupt)
        {
            throw EtcdErrors.Corrupt.ToException();
        }
    }

    /// <exception cref="RpcException">The quota would be exceeded, or the data is damaged.</exception>
    internal void Admit(long bytes, ServerCallContext context)
    {
        Admit();
        if (bytes > 0 && !Space.TryAdmit(bytes) && !Space.MayExceed(bytes, context))
        {
            throw EtcdErrors.NoSpace.ToException();
        }
    }

    /// <summary>The maximum size that a put adds.</summary>
    /// <exception cref="RpcException">The key or the value is too large.</exception>
    internal long CostOf(PutRequest put) =>
        put.Key.Length > Limits.KeyBytesMax || put.Value.Length > Limits.ValueBytesMax
            ? throw EtcdErrors.RequestTooLarge.ToException()
            : PairBytes + put.Key.Length + put.Value.Length;

    /// <exception cref="RpcException">The quota would be exceeded, or the data is damaged.</exception>
    internal void AdmitLease(ServerCallContext context) => Admit(MvccStore.LeaseBytes, context);

    /// <summary>Changes the store on behalf of the server itself.</summary>
    internal async ValueTask<Result<T>> WriteAsync<T>(StoreCommand command, CancellationToken cancellationToken)
        where T : class => (await Cluster.ProposeAsync(command, cancellationToken)).As<T>();

    /// <summary>Changes the store on behalf of a caller, if it has the permission.</summary>
    internal async ValueTask<Result<T>> WriteAsync<T>(StoreCommand command, ServerCallContext context)
        where T : class => (await ProposeAsync(command, context)).Read().As<T>();

    /// <summary>Like <c>WriteAsync</c> for a caller, but the result must still be read or discarded.</summary>
    internal async ValueTask<CommandResult> ProposeAsync(StoreCommand command, ServerCallContext context)
    {
        var who = await Authenticator.FindAsync(context);
        if (who is null && Auth.State.IsEnabled)
        {
            // An unauthenticated command would be refused when it is applied, but it would already be in every
            // member's log by then.
            await Cluster.ConfirmReadAsync(context.CancellationToken);
            ThrowIfRefused(Auth.Check(who).Known());
        }

        var growth = Growth.Of(command, Store);
        var shortage = Budget.TryReserve(command, growth);
        if (shortage is { IsFull: true } && growth.Items > 0 && Space.MayExceed(growth.RequestBytes, context))
        {
            // Like a delete, the write then needs memory only for its request.
            growth = new Growth(Items: 0, KeyBytes: 0, growth.RequestBytes);
            shortage = Budget.TryReserve(command, growth);
        }

        if (shortage is { EndsWithFlush: true } && Cluster is ClusterNode node)
        {
            shortage = await ReserveAfterFlushAsync(node, command, growth, context.CancellationToken);
        }

        if (shortage is not null)
        {
            throw Space.Reject(shortage, growth);
        }

        try
        {
            using var share = await Memory.ReserveProposalAsync(
                growth.RequestBytes, MemoryShare.MaxWait, context.CancellationToken);
            return await Cluster.ProposeAsync(command, who, context.CancellationToken);
        }
        finally
        {
            Budget.Release(growth);
        }
    }

    /// <summary>Reads if the caller has the permission; retries if permissions change meanwhile.</summary>
    /// <param name="context">
    /// The call. For a linearizable read, call <see cref="ICluster.ConfirmReadAsync"/> first.
    /// </param>
    /// <param name="check">Checks the permission.</param>
    /// <param name="read">Reads the result.</param>
    internal async ValueTask<T> ReadAsync<T>(
        ServerCallContext context, Func<AuthCheck, EtcdError?> check, Func<T> read)
    {
        var who = await Authenticator.FindAsync(context);
        while (true)
        {
            var state = Auth.State;
            ThrowIfRefused(check(new AuthCheck(state, who, Store)));
            var result = read();
            if (ReferenceEquals(state, Auth.State))
            {
                return result;
            }
        }
    }

    /// <summary>Like the other overload, for a read that reserves memory. It is repeated if it has to wait.</summary>
    internal ValueTask<T> ReadAsync<T>(
        ServerCallContext context, Func<AuthCheck, EtcdError?> check, Func<T> read, ResponseMemory memory) =>
        memory.ReadAsync(() => ReadAsync(context, check, read), context.CancellationToken);

    /// <summary>Checks a caller's permission.</summary>
    /// <exception cref="RpcException">The caller lacks the permission.</exception>
    internal async ValueTask AdmitAsync(ServerCallContext context, Func<AuthCheck, EtcdError?> check) =>
        ThrowIfRefused(check(Auth.Check(await Authenticator.FindAsync(context), Store)));

    /// <summary>Makes a client that writes faster than the values are flushed wait, instead of rejecting it.</summary>
    private async Task<MemoryShortage?> ReserveAfterFlushAsync(
        ClusterNode node, StoreCommand command, Growth growth, CancellationToken cancellationToken)
    {
        if (Budget.TryBeginWait(growth) is { } tooMany)
        {
            return tooMany;
        }

        try
        {
            await node.ReclaimAsync(toleratedLogBytes: 0, cancellationToken);
            return Budget.TryReserve(command, growth, isWaiting: true);
        }
        finally
        {
            Budget.EndWait(growth);
        }
    }

    private static void ThrowIfRefused(EtcdError? refusal)
    {
        if (refusal is not null)
        {
            throw refusal.ToException();
        }
    }

    /// <summary>Frees compacted history in small steps, and ends the NOSPACE alarm if that has made room.</summary>
    internal async Task ScrubAsync()
    {
        var pacer = new Pacer(_time);
        while (Store.Scrub(ScrubAtOnce))
        {
            await (Store.IsHistoryHeld ? pacer.PauseAsync() : pacer.NextAsync());
        }

        if (Space.IsAlarmOver)
        {
            Supervisor.Run("member.disarm", Space.DisarmAsync);
        }
    }
}
