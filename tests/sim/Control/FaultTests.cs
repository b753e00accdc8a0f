using System.Diagnostics;
using Vigil.Sim.Control;
using Xunit;
using static Vigil.Sim.Control.Faults;

namespace Vigil.Tests.Sim.Control;

/// <summary>Faults can be injected into unmodified tests, and appear in the story of a failure.</summary>
[Trait("Category", "Slow")]
public sealed class FaultTests
{
    private static readonly ScheduleOptions Some = new() { Executions = 500 };

    private static readonly TimeSpan LongSince = TimeSpan.FromSeconds(30);

    /// <summary>After a pause all timers are due at once, so the check may run before the heartbeat.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public async Task A_process_pause_can_cause_a_false_failure_detection()
    {
        await StrictSearch.CheckAsync(GiveSignsAsync, Some);
        await FailsAsync(GiveSignsAsync, Pause, "the process: FAULT is paused for 10 s");
    }

    [Fact]
    public async Task The_wall_clock_can_jump()
    {
        await StrictSearch.CheckAsync(LookAtWallClockAsync, Some);
        await FailsAsync(LookAtWallClockAsync, Clock, "the process: FAULT wall clock jumps by 0.1 s");
    }

    [Fact]
    public Task Timers_and_timestamps_are_unaffected_by_clock_jumps() =>
        StrictSearch.CheckAsync(LookAtTimestampsAsync, Some with { Faults = Clock });

    [Fact]
    public Task An_HTTP_request_can_be_lost() =>
        FailsAsync(ArriveAsync, Http, "HttpClient: FAULT GET /tea is lost");

    [Fact]
    public Task An_HTTP_response_can_be_lost() =>
        FailsAsync(HearBackAsync, Http, "HttpClient: FAULT the response to GET /tea is lost");

    [Fact]
    public Task An_HTTP_response_can_be_delayed() =>
        FailsAsync(HearBackSoonAsync, Http, "HttpClient: FAULT the response to GET /tea is delayed by 60 s");

    /// <summary>The client's own message handlers see the injected faults.</summary>
    [Fact]
    public Task A_retrying_message_handler_overcomes_HTTP_faults() =>
        StrictSearch.CheckAsync(TryAgainAsync, Some with { Faults = Http });

    private static async Task GiveSignsAsync()
    {
        var (seen, isGivenUp) = (Environment.TickCount64, false);
        await using var gives = new Timer(_ => seen = Environment.TickCount64, null, 1000, 1000);
        await using var looks = new Timer(_ => isGivenUp |= Environment.TickCount64 - seen > 5000, null, 1000, 1000);
        await Task.Delay(10_000);
        Assert.False(isGivenUp);
    }

    private static async Task LookAtWallClockAsync()
    {
        var begin = DateTime.UtcNow;
        await Task.Delay(1000);
        Assert.Equal(1000, (DateTime.UtcNow - begin).TotalMilliseconds);
    }

    private static async Task LookAtTimestampsAsync()
    {
        var (_, ticks, timestamp) = (DateTime.UtcNow, Environment.TickCount64, Stopwatch.GetTimestamp());
        await Task.Delay(1000);
        Assert.NotEqual(default, DateTime.UtcNow);
        Assert.Equal(1000, Environment.TickCount64 - ticks);
        Assert.Equal(1000, Stopwatch.GetElapsedTime(timestamp).TotalMilliseconds);
    }

    private static async Task ArriveAsync() => Assert.Equal(1, (await AskAsync(new Shop())).Requests);

    private static async Task HearBackAsync()
    {
        var (requests, isAnswered, took) = await AskAsync(new Shop());
        Assert.True(isAnswered || requests == 0 || took > LongSince);
    }

    private static async Task HearBackSoonAsync() => Assert.True((await AskAsync(new Shop())).Took < LongSince);

    private static async Task TryAgainAsync() =>
        Assert.True((await AskAsync(new TryingAgain { InnerHandler = new Shop() })).IsAnswered);

    private static async Task<(int Requests, bool IsAnswered, TimeSpan Took)> AskAsync(HttpMessageHandler handler)
    {
        var begin = Stopwatch.GetTimestamp();
        using var client = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        var isAnswered = false;
        try
        {
            using var answer = await client.GetAsync(new Uri("http://shop/tea"));
            isAnswered = answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            // The request failed; the caller continues without an answer.
        }

        return ((handler as Shop)?.Requests ?? 0, isAnswered, Stopwatch.GetElapsedTime(begin));
    }

    private static async Task FailsAsync(Func<Task> test, Vigil.Sim.Control.Faults faults, string line)
    {
        var failure = await Assert.ThrowsAsync<ControlledTestFailedException>(
            () => StrictSearch.CheckAsync(test, Some with { Faults = faults }));
        Assert.Contains($"{line}\n", failure.Message, StringComparison.Ordinal);
        Assert.Contains("the failure was reproduced in a new process", failure.Message, StringComparison.Ordinal);
    }

    private sealed class Shop : HttpMessageHandler
    {
        public int Requests { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Requests++;
            return Task.FromResult(new HttpResponseMessage());
        }
    }

    private sealed class TryingAgain : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            try
            {
                return await base.SendAsync(request, cancellationToken);
            }
            catch (HttpRequestException)
            {
                return await base.SendAsync(request, cancellationToken);
            }
        }
    }
}
