using System.Diagnostics;
using Vigil.Sim.Control;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>Time-outs and clocks follow .NET's rules, and time also advances for code that only polls.</summary>
[Trait("Category", "Slow")]
public sealed class TimeTests
{
    private static readonly ScheduleOptions Options = new() { Executions = 100 };

    private static volatile bool s_isDone;

    [Fact]
    public Task A_timed_TryEnter_keeps_its_time_out() => StrictSearch.CheckAsync(TryLock, Options);

    [Fact]
    public Task A_negative_time_out_is_refused() => StrictSearch.CheckAsync(WaitForLessThanNothing, Options);

    [Fact]
    public Task Clocks_never_go_backwards() => StrictSearch.CheckAsync(LookAtClockAsync, Options);

    [Fact]
    public Task Time_advances_for_a_thread_that_yields_in_a_loop() =>
        StrictSearch.CheckAsync(YieldUntilDone, new ScheduleOptions { Executions = 3 });

    [Fact]
    public Task A_loop_that_awaits_yields_until_a_timer_fires_ends() =>
        StrictSearch.CheckAsync(AwaitYieldsAsync, new ScheduleOptions { Executions = 3 });

    private static async Task AwaitYieldsAsync()
    {
        var timer = Task.Delay(10);
        while (!timer.IsCompleted)
        {
            await Task.Yield();
        }
    }

    private static Task TryLock()
    {
        var gate = new object();
        var threads = Enumerable.Range(0, 2).Select(_ => new Thread(() =>
        {
            for (var i = 0; i < 10; i++)
            {
                lock (gate)
                {
                    Thread.Sleep(4);
                }
            }
        })).ToList();
        threads.ForEach(static thread => thread.Start());
        Thread.Sleep(1);
        var watch = Stopwatch.StartNew();
        if (Monitor.TryEnter(gate, 10))
        {
            Monitor.Exit(gate);
        }

        Assert.InRange(watch.ElapsedMilliseconds, 0, 10);
        threads.ForEach(static thread => thread.Join());
        return Task.CompletedTask;
    }

    private static Task WaitForLessThanNothing()
    {
        var gate = new object();
        var thread = new Thread(() =>
        {
            lock (gate)
            {
                Thread.Sleep(10);
            }
        });
        thread.Start();
        Thread.Sleep(1);
        Assert.Throws<ArgumentOutOfRangeException>(static () => Thread.Sleep(-2));
        Assert.Throws<ArgumentOutOfRangeException>(() => thread.Join(-2));
        Assert.Throws<ArgumentOutOfRangeException>(() => Monitor.TryEnter(gate, -2));
        thread.Join();
        lock (gate)
        {
            Assert.Throws<ArgumentOutOfRangeException>(() => Monitor.Wait(gate, -2));
        }

        return Task.CompletedTask;
    }

    private static async Task LookAtClockAsync()
    {
        var watch = Stopwatch.StartNew();
        while (watch.ElapsedMilliseconds < 20)
        {
            // Poll until the time has come.
        }

        await Task.Yield();
        Assert.InRange(watch.ElapsedMilliseconds, 20, long.MaxValue);
    }

    private static Task YieldUntilDone()
    {
        s_isDone = false;
        var thread = new Thread(static () =>
        {
            Thread.Sleep(10);
            s_isDone = true;
        });
        thread.Start();
        while (!s_isDone)
        {
            Thread.Yield();
        }

        thread.Join();
        return Task.CompletedTask;
    }
}
