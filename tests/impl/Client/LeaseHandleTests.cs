using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using Vigil.Client;
using Vigil.Seams.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>A held lease outlasts every failure that may pass, and reports the cause of its loss.</summary>
public sealed class LeaseHandleTests : IDisposable
{
    private const long Id = 7;
    private const int Seconds = 30;

    private readonly LeaseServer _server = new();
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);

    private CancellationToken TimeLimit => _timeout.Token;

    public void Dispose() => _timeout.Dispose();

    [Theory]
    [InlineData(StatusCode.Unknown, "not a primary lessor")]
    [InlineData(StatusCode.Internal, "stream terminated")]
    [InlineData(StatusCode.FailedPrecondition, "etcdserver: not leader")]
    [InlineData(StatusCode.ResourceExhausted, "etcdserver: too many requests")]
    public async Task A_renewal_is_repeated_after_a_failure_that_may_pass(StatusCode code, string text)
    {
        await using var client = Connect(TimeProvider.System);
        var renewing = client.KeepLeaseAliveAsync(Id).FirstAsync(TimeLimit).AsTask();

        (await _server.AcceptAsync(TimeLimit)).Break(new RpcException(new Status(code, text)));
        var next = _server.AcceptAsync(TimeLimit).AsTask();
        Assert.Same(next, await Task.WhenAny(next, renewing));
        (await next).Answer(await (await next).TakeAsync(TimeLimit), Seconds);

        Assert.Equal(Seconds, (await renewing).TTL);
    }

    [Fact]
    public async Task A_rejection_is_the_cause_of_the_loss()
    {
        await using var client = Connect(new FakeTimeProvider());
        var lease = HoldDueLease(client);
        var denied = new RpcException(new Status(StatusCode.PermissionDenied, "no"));

        (await _server.AcceptAsync(TimeLimit)).Break(denied);

        Assert.Same(denied, (await WaitForLossAsync(lease)).InnerException);
    }

    [Fact]
    public async Task An_outage_loses_the_lease_at_its_deadline_and_keeps_the_last_failure()
    {
        var clock = new FakeTimeProvider();
        await using var client = Connect(new UnpausedClock(clock));
        var lease = HoldDueLease(client);
        var down = new RpcException(new Status(StatusCode.Unavailable, "down"));
        (await _server.AcceptAsync(TimeLimit)).Break(down);
        await (await _server.AcceptAsync(TimeLimit)).TakeAsync(TimeLimit);

        clock.Advance(TimeSpan.FromSeconds(Seconds / 2) - TimeSpan.FromMilliseconds(1));
        Assert.False(lease.IsLost);
        clock.Advance(TimeSpan.FromMilliseconds(1));

        Assert.True(lease.IsLost);
        Assert.Same(down, (await WaitForLossAsync(lease)).InnerException);
    }

    [Fact]
    public async Task A_silent_server_is_left_while_another_one_can_still_renew()
    {
        var (clock, healthy) = (new FakeTimeProvider(), new LeaseServer());
        await using var client = Connect(new UnpausedClock(clock), healthy);
        var lease = HoldDueLease(client);
        await (await _server.AcceptAsync(TimeLimit)).TakeAsync(TimeLimit);

        clock.Advance(TimeSpan.FromSeconds(Seconds / 3));

        Assert.Equal(Id, await (await healthy.AcceptAsync(TimeLimit)).TakeAsync(TimeLimit));
        Assert.False(lease.IsLost);
    }

    [Fact]
    public async Task Disposing_the_client_loses_the_lease()
    {
        var client = Connect(new FakeTimeProvider());
        var lease = HoldDueLease(client);

        await client.DisposeAsync();

        Assert.IsType<ObjectDisposedException>((await WaitForLossAsync(lease)).InnerException);
    }

    /// <summary>Holds a lease that was granted half of its time to live ago.</summary>
    private static LeaseHandle HoldDueLease(VigilClient client) => new(
        client.LeaseIssuer, Id, Seconds, client.Time.GetTimestamp() - (Seconds / 2 * client.Time.TimestampFrequency));

    private async Task<LeaseLostException> WaitForLossAsync(LeaseHandle lease)
    {
        await Task.WhenAny(Task.Delay(Timeout.Infinite, lease.Lost)).WaitAsync(TimeLimit);
        return lease.LossCause!;
    }

    private VigilClient Connect(TimeProvider time, params CallInvoker[] others) => new(
        [_server, .. others],
        new() { BackoffMin = TimeSpan.FromMilliseconds(1), RequestTimeout = Timeout.InfiniteTimeSpan },
        time,
        new OsEntropy());

    /// <summary>A stopped clock on which the short pauses between attempts end by themselves.</summary>
    private sealed class UnpausedClock(FakeTimeProvider clock) : TimeProvider
    {
        public override long TimestampFrequency => clock.TimestampFrequency;

        public override long GetTimestamp() => clock.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            (dueTime.TotalSeconds < 1 ? System : clock).CreateTimer(callback, state, dueTime, period);
    }
}
