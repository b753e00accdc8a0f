using Grpc.Core;
using Vigil.Client;
using Vigil.Seams.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>A client renews all its leases over one stream.</summary>
public sealed class LeaseKeeperTests : IDisposable
{
    private static readonly RpcException Down = new(new Status(StatusCode.Unavailable, "down"));

    private readonly LeaseServer _server = new();
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);

    private CancellationToken TimeLimit => _timeout.Token;

    public void Dispose() => _timeout.Dispose();

    [Fact]
    public async Task Ten_thousand_leases_are_renewed_over_one_stream()
    {
        await using var client = Client();
        var renewals = Enumerable.Range(1, 10_000)
            .Select(lease => client.KeepLeaseAliveOnceAsync(lease, TimeLimit)).ToArray();
        var call = await _server.AcceptAsync(TimeLimit);
        for (var i = 0; i < renewals.Length; i++)
        {
            var lease = await call.TakeAsync(TimeLimit);
            call.Answer(lease, lease);
        }

        var answers = await Task.WhenAll(renewals);
        Assert.Equal(Enumerable.Range(1, 10_000).Select(lease => (long)lease), answers.Select(answer => answer.TTL));
        Assert.Equal(1, _server.Opened);
        await call.Ended.WaitAsync(TimeLimit);
    }

    [Fact]
    public async Task Answers_are_matched_to_leases_in_any_order()
    {
        await using var client = Client();
        var one = client.KeepLeaseAliveOnceAsync(1, TimeLimit);
        var two = client.KeepLeaseAliveOnceAsync(2, TimeLimit);
        var call = await _server.AcceptAsync(TimeLimit);
        Assert.Equal((1, 2), (await call.TakeAsync(TimeLimit), await call.TakeAsync(TimeLimit)));
        call.Answer(3, 30);
        call.Answer(2, 20);
        Assert.Equal(20, (await two).TTL);
        Assert.False(one.IsCompleted);
        call.Answer(1, 10);
        Assert.Equal(10, (await one).TTL);
    }

    /// <summary>Otherwise the answer to an older request would promise more time than the lease has.</summary>
    [Fact]
    public async Task The_answer_to_a_canceled_renewal_does_not_complete_a_later_one()
    {
        await using var client = Client();
        using var stop = new CancellationTokenSource();
        var other = client.KeepLeaseAliveOnceAsync(2, TimeLimit);
        var givenUp = client.KeepLeaseAliveOnceAsync(1, stop.Token);
        var call = await _server.AcceptAsync(TimeLimit);
        await stop.CancelAsync();
        var canceled = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => givenUp);
        Assert.Equal(stop.Token, canceled.CancellationToken);

        var later = client.KeepLeaseAliveOnceAsync(1, TimeLimit);
        call.Answer(1, 10);
        call.Answer(2, 20);
        Assert.Equal(20, (await other).TTL);
        Assert.False(later.IsCompleted);
        call.Answer(1, 11);
        Assert.Equal(11, (await later).TTL);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Pending_renewals_move_to_a_new_stream_when_theirs_breaks(bool endsWell)
    {
        await using var client = Client();
        var one = client.KeepLeaseAliveOnceAsync(1, TimeLimit);
        var two = client.KeepLeaseAliveOnceAsync(2, TimeLimit);
        var broken = await _server.AcceptAsync(TimeLimit);
        broken.Break(endsWell ? null : Down);
        var next = await _server.AcceptAsync(TimeLimit);
        for (var i = 0; i < 2; i++)
        {
            next.Answer(await next.TakeAsync(TimeLimit), 7);
        }

        Assert.Equal((7, 7), ((await one).TTL, (await two).TTL));
        Assert.Equal(2, _server.Opened);
    }

    [Fact]
    public async Task A_refused_stream_fails_all_pending_renewals()
    {
        await using var client = Client();
        var one = client.KeepLeaseAliveOnceAsync(1, TimeLimit);
        var two = client.KeepLeaseAliveOnceAsync(2, TimeLimit);
        var call = await _server.AcceptAsync(TimeLimit);
        call.Break(new RpcException(new Status(StatusCode.PermissionDenied, "no")));
        foreach (var renewal in new[] { one, two })
        {
            var refusal = await Assert.ThrowsAsync<RpcException>(() => renewal);
            Assert.Equal(StatusCode.PermissionDenied, refusal.StatusCode);
        }
    }

    /// <summary>The first renewal times out; a later one uses a new stream and still has its full time.</summary>
    [Fact]
    public async Task A_silent_stream_is_replaced()
    {
        var clock = new ManualClock();
        await using var client = Client(clock);
        var first = client.KeepLeaseAliveOnceAsync(1, TimeLimit);
        var silent = await _server.AcceptAsync(TimeLimit);
        Assert.Equal(1, await silent.TakeAsync(TimeLimit));
        Assert.Equal(TimeSpan.FromSeconds(5), await clock.FireAsync(TimeLimit));
        var late = await Assert.ThrowsAsync<RpcException>(() => first);
        Assert.Equal(StatusCode.DeadlineExceeded, late.StatusCode);
        await silent.Ended.WaitAsync(TimeLimit);

        var second = client.KeepLeaseAliveOnceAsync(1, TimeLimit);
        var next = await _server.AcceptAsync(TimeLimit);
        next.Answer(await next.TakeAsync(TimeLimit), 7);
        Assert.Equal(7, (await second).TTL);
    }

    [Fact]
    public async Task The_stream_is_closed_with_the_last_kept_lease()
    {
        await using var client = Client();
        await using var kept = client.KeepLeaseAliveAsync(1, TimeLimit).GetAsyncEnumerator(CancellationToken.None);
        var first = kept.MoveNextAsync();
        var call = await _server.AcceptAsync(TimeLimit);
        call.Answer(await call.TakeAsync(TimeLimit), 60);
        Assert.True(await first);
        Assert.Equal(60, kept.Current.TTL);

        var other = client.KeepLeaseAliveOnceAsync(2, TimeLimit);
        call.Answer(await call.TakeAsync(TimeLimit), 0);
        Assert.Equal(0, (await other).TTL);
        Assert.False(call.Ended.IsCompleted);
        await kept.DisposeAsync();
        await call.Ended.WaitAsync(TimeLimit);
        Assert.Equal(1, _server.Opened);
    }

    [Fact]
    public async Task Renewal_intervals_may_exceed_the_maximum_timer_duration()
    {
        var clock = new ManualClock();
        await using var client = Client(clock, new VigilClientOptions { RequestTimeout = Timeout.InfiniteTimeSpan });
        var renewals = 0;
        var server = Task.Run(async () =>
        {
            var call = await _server.AcceptAsync(TimeLimit);
            call.Answer(await call.TakeAsync(TimeLimit), 150 * 86_400);
            Assert.Equal(TimeSpan.FromDays(24), await clock.FireAsync(TimeLimit));
            Assert.Equal(TimeSpan.FromDays(24), await clock.FireAsync(TimeLimit));
            Assert.Equal(2, (await clock.FireAsync(TimeLimit)).TotalDays, tolerance: 0.01);
            call.Answer(await call.TakeAsync(TimeLimit), 0);
        });
        await foreach (var renewal in client.KeepLeaseAliveAsync(1, TimeLimit))
        {
            renewals++;
        }

        await server;
        Assert.Equal(2, renewals);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0.1)]
    public async Task Renewals_without_a_response_end_with_an_error(bool isFirstAnswered, double seconds)
    {
        var timeout = isFirstAnswered ? Timeout.InfiniteTimeSpan : TimeSpan.FromSeconds(seconds);
        await using var client = Client(options: new VigilClientOptions { RequestTimeout = timeout });
        var renewing = client.KeepLeaseAliveAsync(0xab, TimeLimit).CountAsync().AsTask();
        if (isFirstAnswered)
        {
            var call = await _server.AcceptAsync(TimeLimit);
            call.Answer(await call.TakeAsync(TimeLimit), (long)seconds);
        }

        var failure = await Assert.ThrowsAsync<RpcException>(() => renewing);
        Assert.Equal(StatusCode.Unavailable, failure.StatusCode);
        Assert.StartsWith($"Lease ab was not renewed for {seconds} s", failure.Status.Detail, default);
    }

    [Fact]
    public async Task A_canceled_keep_alive_throws_with_the_callers_token()
    {
        await using var client = Client();
        using var given = new CancellationTokenSource();
        using var other = new CancellationTokenSource();
        await using var kept = client.KeepLeaseAliveAsync(1, given.Token).GetAsyncEnumerator(other.Token);
        var first = kept.MoveNextAsync().AsTask();
        await _server.AcceptAsync(TimeLimit);
        await other.CancelAsync();
        var canceled = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        Assert.Equal(other.Token, canceled.CancellationToken);
    }

    private VigilClient Client(TimeProvider? time = null, VigilClientOptions? options = null) => new(
        [_server],
        (options ?? new VigilClientOptions()) with { BackoffMin = TimeSpan.FromMilliseconds(1) },
        time ?? TimeProvider.System,
        new OsEntropy());
}
