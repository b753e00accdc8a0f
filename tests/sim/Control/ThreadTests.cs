using Vigil.Sim.Control;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>Interrupt, Join and the states of threads.</summary>
[Trait("Category", "Slow")]
public sealed class ThreadTests
{
    private static readonly ScheduleOptions Options = new() { Executions = 100 };

    [Fact]
    public Task A_sleeping_thread_can_be_interrupted() => StrictSearch.CheckAsync(Interrupt, Options);

    [Fact]
    public Task An_interrupt_before_a_wait_ends_the_wait_immediately() =>
        StrictSearch.CheckAsync(InterruptEarly, Options);

    [Fact]
    public Task A_joined_thread_is_not_alive() => StrictSearch.CheckAsync(JoinThread, Options);

    [Fact]
    public Task A_thread_interrupted_while_it_holds_a_lock_keeps_the_lock() =>
        StrictSearch.CheckAsync(InterruptInLock, Options);

    [Fact]
    public Task Only_waiting_threads_have_the_state_WaitSleepJoin() => StrictSearch.CheckAsync(LookAtState, Options);

    private static Task Interrupt()
    {
        var isInterrupted = false;
        var thread = new Thread(() =>
        {
            try
            {
                Thread.Sleep(Timeout.Infinite);
            }
            catch (ThreadInterruptedException)
            {
                isInterrupted = true;
            }
        });
        thread.Start();
        Thread.Sleep(1);
        thread.Interrupt();
        Assert.False(isInterrupted);
        thread.Join();
        Assert.True(isInterrupted);
        return Task.CompletedTask;
    }

    private static Task InterruptEarly()
    {
        Thread.CurrentThread.Interrupt();
        Thread.Yield();
        Assert.Throws<ThreadInterruptedException>(static () => Thread.Sleep(1));
        Thread.Sleep(1);
        return Task.CompletedTask;
    }

    private static Task JoinThread()
    {
        var thread = new Thread(static () => { });
        thread.Start();
        thread.Join();
        Assert.False(thread.IsAlive);
        return Task.CompletedTask;
    }

    private static Task InterruptInLock()
    {
        var gate = new object();
        var thread = new Thread(() =>
        {
            lock (gate)
            {
                Assert.Throws<ThreadInterruptedException>(() => Monitor.Wait(gate));
                Assert.True(Monitor.IsEntered(gate));
            }
        });
        thread.Start();
        Thread.Sleep(1);
        lock (gate)
        {
            thread.Interrupt();
            Thread.Sleep(1);
            thread.Interrupt();
        }

        thread.Join();
        return Task.CompletedTask;
    }

    private static Task LookAtState()
    {
        using var end = new ManualResetEvent(initialState: false);
        var isSeen = false;
        var thread = new Thread(() =>
        {
            while (!Volatile.Read(ref isSeen))
            {
                Thread.Yield();
            }

            end.WaitOne();
        });
        Assert.Equal(ThreadState.Unstarted, thread.ThreadState);
        thread.Start();
        Assert.Equal(ThreadState.Running, thread.ThreadState);
        Volatile.Write(ref isSeen, true);
        Thread.Sleep(1);
        Assert.Equal(ThreadState.WaitSleepJoin, thread.ThreadState);
        end.Set();
        thread.Join();
        Assert.Equal(ThreadState.Stopped, thread.ThreadState);
        return Task.CompletedTask;
    }
}
