using Grpc.Core;
using Grpc.Core.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams.Hosting;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Pages;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Anybody can request health checks, as often as they like.</summary>
public sealed class HealthCheckTests
{
    private readonly OutOfMemoryCalls _memory = new(TimeProvider.System, NullLogger<OutOfMemoryCalls>.Instance);

    /// <summary>Requests go to other members meanwhile; a restart would not help.</summary>
    [Fact]
    public async Task A_member_that_refuses_calls_for_lack_of_memory_is_alive_and_not_ready()
    {
        using var assembly = Assemble();
        var checks = new HealthChecks(assembly.Member, _memory);
        Assert.Null(await checks.CheckHealthAsync([], isLocal: false, CancellationToken.None));
        var context = TestServerCallContext.Create(
            "Put", null, DateTime.MaxValue, [], CancellationToken.None, "client", null, null, null, null, null);
        await Assert.ThrowsAsync<RpcException>(() => _memory.UnaryServerHandler<PutRequest, PutResponse>(
            new PutRequest(), context, static (_, _) => throw new InsufficientMemoryException()));
        Assert.Contains(
            "out of memory",
            await checks.CheckHealthAsync([], isLocal: false, CancellationToken.None),
            StringComparison.Ordinal);
        Assert.NotNull(await checks.RunAsync("linearizable_read", CancellationToken.None));
        Assert.Null(await checks.RunAsync("serializable_read", CancellationToken.None));
    }

    [Theory]
    [InlineData("serializable_read")]
    [InlineData("linearizable_read")]
    public async Task A_check_reads_one_key_however_many_there_are(string check)
    {
        using var assembly = Assemble();
        var store = assembly.Member.Store;
        for (var i = 0; i < 1000; i++)
        {
            store.Put(new PutOp($"{i}", ""));
        }

        var checks = new HealthChecks(assembly.Member, _memory);
        var before = store.ReadStats().VisitedTotal;
        Assert.Null(await checks.RunAsync(check, CancellationToken.None));
        Assert.Null(await checks.CheckHealthAsync([], isLocal: true, CancellationToken.None));
        Assert.InRange(store.ReadStats().VisitedTotal - before, 0, 2);
    }

    /// <summary>
    /// As in etcd since 3.5, a check waits as long as any request does, so that an election does not fail it.
    /// </summary>
    [Fact]
    public async Task A_check_of_the_cluster_has_no_deadline_of_its_own()
    {
        using var assembly = Assemble();
        var one = assembly.Member;
        var cluster = new RecordingCluster();
        var member = new LocalMember(
            one.Store, cluster, one.Lessor, one.Identity, one.Alarms, one.Auth, one.Authenticator, one.Limits,
            one.Supervisor, TimeProvider.System)
        {
            Budget = one.Budget,
            Memory = new(MemoryPlan.Unlimited, TimeProvider.System),
        };
        using var left = new CancellationTokenSource();
        Assert.Null(await new HealthChecks(member, _memory).RunAsync("linearizable_read", left.Token));
        Assert.Equal(left.Token, cluster.Token);
    }

    private static MemberAssembly Assemble() => new(
        new MemberSeams(new FakeTimeProvider(), new OsEntropy(), new PoolSpawner(), (_, e) => throw e),
        new ServerIdentity(1, 1),
        new WatchableStore(),
        new ServerLimits(),
        compaction: null,
        log: null,
        new AuthOptions(),
        CancellationToken.None);

    /// <summary>Records the token with which a read is confirmed, and can do nothing else.</summary>
    private sealed class RecordingCluster : ICluster
    {
        public CancellationToken Token { get; private set; }

        public ClusterStatus Status => throw new NotSupportedException();

        public long Term => throw new NotSupportedException();

        public CancellationToken Leaderless => throw new NotSupportedException();

        public IReadOnlyList<Api.Member> Members => throw new NotSupportedException();

        public ValueTask ConfirmReadAsync(CancellationToken cancellationToken)
        {
            Token = cancellationToken;
            return ValueTask.CompletedTask;
        }

        public ValueTask<CommandResult> ProposeAsync(StoreCommand command, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        ValueTask<CommandResult> ICluster.ProposeAsync(
            StoreCommand command, AuthInfo? who, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        ValueTask<string?> ICluster.ChangeAuthAsync(AuthChange change, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask<IReadOnlyList<AlarmMember>> AlarmAsync(
            AlarmRequest request, CancellationToken cancellationToken) => throw new NotSupportedException();

        public void RaiseNoSpace() => throw new NotSupportedException();

        public ValueTask<long[]> RenewAsync(long[] ids, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("A health check renews no leases.");

        public ValueTask<long> KeepAliveAsync(long id, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask<(long Granted, long Remaining)?> FindLeaseAsync(
            long id, CancellationToken cancellationToken) => throw new NotSupportedException();

        public ValueTask<Api.Member> AddMemberAsync(
            IReadOnlyList<string> peerUrls, bool isLearner, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask RemoveMemberAsync(ulong id, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask UpdateMemberAsync(
            ulong id, IReadOnlyList<string> peerUrls, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask PromoteMemberAsync(ulong id, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask MoveLeaderAsync(ulong id, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
