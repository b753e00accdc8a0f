using Vigil.Sim.Engine;
using Xunit;

namespace Vigil.Tests.Sim.Contracts;

/// <summary>What code may assume of a clock.</summary>
public sealed class ClockTests
{
    /// <summary>How much earlier than requested a timer may fire, by the same clock's timestamps.</summary>
    /// <remarks>
    /// .NET's timers count in ticks of the system, which are 4 ms on most Linux kernels, 16 ms on Windows.
    /// </remarks>
    private static readonly TimeSpan MaxTick = TimeSpan.FromMilliseconds(16);

    [Theory]
    [BothSides]
    public Task Timestamps_count_in_the_frequency_of_their_clock(Side side) => Machine.RunAsync(side, async machine =>
    {
        var begin = machine.Clock.GetTimestamp();
        await Task.Delay(TimeSpan.FromMilliseconds(100), machine.Clock);
        var seconds = (machine.Clock.GetTimestamp() - begin) / (double)machine.Clock.TimestampFrequency;
        Assert.InRange(seconds, 0.08, 60);
    });

    /// <summary>Code that takes timestamps for a TimeSpan's ticks works on one system and fails on another.</summary>
    [Fact]
    public void The_simulated_frequency_is_not_that_of_a_TimeSpan() =>
        Assert.NotEqual(TimeSpan.TicksPerSecond, SimulatedClock().TimestampFrequency);

    [Theory]
    [BothSides]
    public Task A_timer_fires_at_most_one_tick_early(Side side) => Machine.RunAsync(side, async machine =>
    {
        for (var tenths = 3; tenths < 120; tenths += 7)
        {
            var due = TimeSpan.FromMilliseconds(tenths / 10.0);
            var begin = machine.Clock.GetTimestamp();
            await Task.Delay(due, machine.Clock);
            Assert.True(machine.Clock.GetElapsedTime(begin) > due - MaxTick);
        }
    });

    /// <summary>Code that takes a timer for proof that its time is over must fail in the simulation.</summary>
    [Fact]
    public async Task A_simulated_timer_fires_early_at_times()
    {
        var early = 0;
        await Machine.RunAsync(Side.Simulated, async machine =>
        {
            for (var i = 0; i < 20; i++)
            {
                var due = TimeSpan.FromMilliseconds(7.7);
                var begin = machine.Clock.GetTimestamp();
                await Task.Delay(due, machine.Clock);
                early += machine.Clock.GetElapsedTime(begin) < due ? 1 : 0;
            }
        });
        Assert.NotEqual(0, early);
    }

    [Theory]
    [BothSides]
    public Task Timers_refuse_times_that_they_do_not_support(Side side) => Machine.RunAsync(side, async machine =>
    {
        await using var timer = machine.Clock.CreateTimer(
            static _ => { }, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        foreach (var wrong in new[] { TimeSpan.FromMilliseconds(-2), TimeSpan.FromDays(50) })
        {
            Assert.Throws<ArgumentOutOfRangeException>(() => timer.Change(wrong, Timeout.InfiniteTimeSpan));
            Assert.Throws<ArgumentOutOfRangeException>(() => timer.Change(TimeSpan.Zero, wrong));
            Assert.Throws<ArgumentOutOfRangeException>(
                () => machine.Clock.CreateTimer(static _ => { }, null, wrong, Timeout.InfiniteTimeSpan));
        }
    });

    [Theory]
    [BothSides]
    public Task A_disposed_timer_can_not_be_set_again(Side side) => Machine.RunAsync(side, async machine =>
    {
        var fired = 0;
        var timer = machine.Clock.CreateTimer(
            _ => Interlocked.Increment(ref fired), null, TimeSpan.FromHours(1), Timeout.InfiniteTimeSpan);
        Assert.True(timer.Change(TimeSpan.FromHours(2), Timeout.InfiniteTimeSpan));
        await timer.DisposeAsync();
        Assert.False(timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan));
        await Task.Delay(TimeSpan.FromMilliseconds(30), machine.Clock);
        Assert.Equal(0, fired);
    });

    [Theory]
    [BothSides]
    public Task A_timer_without_a_period_fires_once(Side side) => Machine.RunAsync(side, async machine =>
    {
        foreach (var period in new[] { TimeSpan.Zero, TimeSpan.FromMilliseconds(0.5), Timeout.InfiniteTimeSpan })
        {
            var fired = 0;
            var first = new TaskCompletionSource();
            await using var timer = machine.Clock.CreateTimer(
                _ =>
                {
                    Interlocked.Increment(ref fired);
                    first.TrySetResult();
                },
                null,
                TimeSpan.Zero,
                period);
            await first.Task;
            await Task.Delay(TimeSpan.FromMilliseconds(50), machine.Clock);
            Assert.Equal(1, fired);
        }
    });

    /// <summary>So a timer may be set under a lock that its callback takes.</summary>
    [Theory]
    [BothSides]
    public Task A_timer_never_fires_inside_the_call_that_sets_it(Side side) => Machine.RunAsync(side, async machine =>
    {
        var gate = new object();
        var isInside = new TaskCompletionSource<bool>();
        ITimer timer;
        lock (gate)
        {
            timer = machine.Clock.CreateTimer(
                _ => isInside.TrySetResult(Monitor.IsEntered(gate)), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        }

        Assert.False(await isInside.Task);
        await timer.DisposeAsync();
    });

    [Theory]
    [BothSides]
    public Task A_timer_runs_in_the_context_of_who_created_it(Side side) => Machine.RunAsync(side, async machine =>
    {
        var user = new AsyncLocal<string> { Value = "alice" };
        var seen = new TaskCompletionSource<string?>();
        await using var timer = machine.Clock.CreateTimer(
            _ => seen.TrySetResult(user.Value), null, TimeSpan.FromMilliseconds(1), Timeout.InfiniteTimeSpan);
        user.Value = "bob";
        Assert.Equal("alice", await seen.Task);
    });

    private static SimClock SimulatedClock() =>
        new Scheduler(new ChoiceStream(new RandomWalk(1))).NewProcess("process").Clock;
}
