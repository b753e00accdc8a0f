using Grpc.Core;
using Vigil.Api;
using Vigil.Server;
using Xunit;
using static Vigil.Scenarios.Concurrency.Waiting;

namespace Vigil.Scenarios.Concurrency;

/// <summary>etcd's <c>Lock</c> service over real gRPC.</summary>
public sealed class LockTests
{
    [Fact]
    public async Task A_waiter_gets_the_lock_when_it_is_released()
    {
        await using var server = await Errors.Server.StartAsync(new ServerLimits());
        using var waiting = await BeginAsync(server);
        var first = await LockAsync(server, lease: 1);
        Assert.Equal("l/1", first.Key.ToStringUtf8());
        Assert.Equal("PUT l/1", await waiting.NextAsync());
        var second = LockAsync(server, lease: 2);
        Assert.Equal("PUT l/2", await waiting.NextAsync());
        Assert.False(second.IsCompleted);
        await server.Lock.UnlockAsync(new UnlockRequest { Key = first.Key });
        Assert.Equal("l/2", (await second).Key.ToStringUtf8());
    }

    [Fact]
    public async Task Locking_again_with_the_same_lease_returns_the_same_key()
    {
        await using var server = await Errors.Server.StartAsync(new ServerLimits());
        using var waiting = await BeginAsync(server);
        var first = await LockAsync(server, lease: 1);
        Assert.Equal(first.Key, (await LockAsync(server, lease: 1)).Key);
        var key = Assert.Single((await server.Kv.RangeAsync(new RangeRequest { Key = first.Key })).Kvs);
        Assert.Equal(first.Header.Revision, key.CreateRevision);
    }

    [Fact]
    public async Task A_lock_without_a_lease_gets_one_of_60_seconds()
    {
        await using var server = await Errors.Server.StartAsync(new ServerLimits());
        var locked = await LockAsync(server, lease: 0);
        var lease = Convert.ToInt64(locked.Key.ToStringUtf8()[2..], 16);
        var left = await server.Lease.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = lease, Keys = true });
        Assert.Equal((60, locked.Key), (left.GrantedTTL, Assert.Single(left.Keys)));
    }

    [Fact]
    public async Task A_canceled_lock_call_leaves_no_key_behind()
    {
        await using var server = await Errors.Server.StartAsync(new ServerLimits());
        using var waiting = await BeginAsync(server);
        await LockAsync(server, lease: 1);
        Assert.Equal("PUT l/1", await waiting.NextAsync());
        using var cancel = new CancellationTokenSource();
        var second = server.Lock.LockAsync(Request(lease: 2), cancellationToken: cancel.Token).ResponseAsync;
        Assert.Equal("PUT l/2", await waiting.NextAsync());
        await cancel.CancelAsync();
        Assert.Equal(StatusCode.Cancelled, (await Assert.ThrowsAsync<RpcException>(() => second)).StatusCode);
        Assert.Equal("DELETE l/2", await waiting.NextAsync());

        var third = server.Lock.LockAsync(Request(lease: 0), cancellationToken: cancel.Token);
        await Assert.ThrowsAsync<RpcException>(() => third.ResponseAsync);
    }

    [Fact]
    public async Task A_lost_lease_ends_the_wait_for_a_lock()
    {
        await using var server = await Errors.Server.StartAsync(new ServerLimits());
        using var waiting = await BeginAsync(server);
        await LockAsync(server, lease: 1);
        Assert.Equal("PUT l/1", await waiting.NextAsync());
        var second = LockAsync(server, lease: 2);
        Assert.Equal("PUT l/2", await waiting.NextAsync());
        await server.Lease.LeaseRevokeAsync(new LeaseRevokeRequest { ID = 2 });
        await RefusedAsync(StatusCode.Unknown, "mutex: session is expired", () => second);
    }

    [Fact]
    public async Task A_stopping_server_ends_the_wait_for_a_lock()
    {
        await using var server = await Errors.Server.StartAsync(new ServerLimits());
        using var waiting = await BeginAsync(server);
        await LockAsync(server, lease: 1);
        Assert.Equal("PUT l/1", await waiting.NextAsync());
        var second = LockAsync(server, lease: 2);
        Assert.Equal("PUT l/2", await waiting.NextAsync());
        var stopped = server.StopAsync();
        await RefusedAsync(StatusCode.Unavailable, "etcdserver: server stopped", () => second);
        await stopped;
    }

    [Fact]
    public async Task Invalid_lock_calls_are_refused_as_in_etcd()
    {
        await using var server = await Errors.Server.StartAsync(new ServerLimits());
        await RefusedAsync(
            StatusCode.Unknown, "etcdserver: requested lease not found", () => LockAsync(server, lease: 99));
        await RefusedAsync(
            StatusCode.Unknown,
            "etcdserver: key is not provided",
            () => server.Lock.UnlockAsync(new UnlockRequest()).ResponseAsync);
    }

    internal static async Task RefusedAsync(StatusCode code, string words, Func<Task> call)
    {
        var refusal = await Assert.ThrowsAsync<RpcException>(call);
        Assert.Equal((code, words), (refusal.StatusCode, refusal.Status.Detail));
    }

    private static Task<LockResponse> LockAsync(Errors.Server server, long lease) =>
        server.Lock.LockAsync(Request(lease)).ResponseAsync;

    private static LockRequest Request(long lease) => new() { Name = Of("l"), Lease = lease };
}
