using Vigil.Sim.Control;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>Signals of wait handles reach the threads that are already waiting, as on real .NET.</summary>
[Trait("Category", "Slow")]
public sealed class HandleTests
{
    private static readonly ScheduleOptions Options = new() { Executions = 100 };

    [Fact]
    public Task An_event_that_is_set_and_immediately_reset_releases_its_waiters() =>
        StrictSearch.CheckAsync(SetAndReset, Options);

    [Fact]
    public Task An_auto_reset_event_releases_the_thread_that_waited_first() =>
        StrictSearch.CheckAsync(SetAndWait, Options);

    [Fact]
    public Task A_semaphore_admits_the_thread_that_waited_first() => StrictSearch.CheckAsync(ReleaseAndWait, Options);

    [Fact]
    public Task SignalAndWait_lets_other_threads_run() =>
        StrictSearch.CheckAsync(SignalAndWait, Options);

    private static Task SetAndReset()
    {
        using var signal = new ManualResetEvent(initialState: false);
        var waiting = StartWaiting(signal);
        signal.Set();
        signal.Reset();
        waiting.Join();
        return Task.CompletedTask;
    }

    private static Task SetAndWait()
    {
        using var signal = new AutoResetEvent(initialState: false);
        var waiting = StartWaiting(signal);
        signal.Set();
        Assert.False(signal.WaitOne(0));
        waiting.Join();
        return Task.CompletedTask;
    }

    private static Task SignalAndWait()
    {
        using var question = new AutoResetEvent(initialState: false);
        using var answer = new AutoResetEvent(initialState: false);
        var thread = new Thread(() =>
        {
            question.WaitOne();
            answer.Set();
        });
        thread.Start();
        Assert.True(WaitHandle.SignalAndWait(question, answer));
        Assert.False(WaitHandle.SignalAndWait(question, answer, 10, exitContext: false));
        thread.Join();
        return Task.CompletedTask;
    }

    private static Task ReleaseAndWait()
    {
        using var room = new Semaphore(0, 2);
        using var never = new ManualResetEvent(initialState: false);
        var (one, other) = (StartWaiting(room), StartWaiting(never, room));
        room.Release(2);
        Assert.False(room.WaitOne(0));
        one.Join();
        other.Join();
        return Task.CompletedTask;
    }

    /// <summary>Returns a thread that is already waiting: virtual time passes only when nothing else can run.</summary>
    private static Thread StartWaiting(params WaitHandle[] handles)
    {
        var thread = new Thread(() => Assert.Equal(handles.Length - 1, WaitHandle.WaitAny(handles)));
        thread.Start();
        Thread.Sleep(1);
        return thread;
    }
}
