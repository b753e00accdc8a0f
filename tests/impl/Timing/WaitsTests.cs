using Vigil.Core;
using Vigil.Seams;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Timing;

/// <summary>Waits can be longer than the maximum duration of a timer.</summary>
public sealed class WaitsTests : IDisposable
{
    private static readonly double[] Parts = [24, 24, 24, 24, 4];

    private readonly ManualClock _clock = new();
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);

    public void Dispose() => _timeout.Dispose();

    [Fact]
    public async Task A_wait_beyond_the_maximum_timer_duration_uses_several_timers()
    {
        var wait = LongTimers.DelayAsync(TimeSpan.FromDays(100), _clock, CancellationToken.None);
        foreach (var part in Parts)
        {
            Assert.False(wait.IsCompleted);
            Assert.Equal(TimeSpan.FromDays(part), await _clock.FireAsync(_timeout.Token));
        }

        await wait.WaitAsync(_timeout.Token);
    }

    [Fact]
    public async Task A_time_out_beyond_the_maximum_timer_duration_fires_on_time()
    {
        using var late = LongTimers.CancelAfter(TimeSpan.FromDays(100), _clock);
        foreach (var part in Parts)
        {
            Assert.False(late.IsCancellationRequested);
            Assert.Equal(TimeSpan.FromDays(part), await _clock.FireAsync(_timeout.Token));
        }

        Assert.True(late.IsCancellationRequested);
    }

    [Fact]
    public async Task A_long_wait_can_be_canceled()
    {
        using var stop = new CancellationTokenSource();
        var wait = LongTimers.DelayAsync(TimeSpan.MaxValue, _clock, stop.Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => wait.WaitAsync(_timeout.Token));
    }

    [Fact]
    public async Task A_short_wait_uses_one_timer()
    {
        var wait = LongTimers.DelayAsync(TimeSpan.FromSeconds(7), _clock, CancellationToken.None);
        Assert.Equal(TimeSpan.FromSeconds(7), await _clock.FireAsync(_timeout.Token));
        await wait.WaitAsync(_timeout.Token);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(50)]
    public void A_compaction_policy_with_an_invalid_interval_is_refused(int days)
    {
        var store = new WatchableStore(new StoreOptions());
        Assert.Throws<ArgumentOutOfRangeException>(
            "policy", () => new AutoCompactor(store, new Rare(TimeSpan.FromDays(days)), _clock));
    }

    private sealed class Rare(TimeSpan interval) : ICompactionPolicy
    {
        public TimeSpan Interval => interval;

        public long? Decide(TimeSpan now, long revision) => null;

        public void Done(TimeSpan now, long compacted)
        {
        }
    }
}
