using System.Runtime.CompilerServices;
using Vigil.Sim.Control;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>A thread that waits for a task may run it inline, wherever .NET may do so.</summary>
[Trait("Category", "Slow")]
public sealed class PoolTests
{
    private static readonly ScheduleOptions Options = new() { Executions = 100 };

    [Fact]
    public Task Waiting_for_tasks_does_not_fix_their_order() =>
        FailsAsync(WaitForTwo, "Assert.Equal() Failure");

    [Fact]
    [Trait("Category", "Long")]
    public Task Waiting_for_a_task_inside_a_lock_that_it_needs_can_deadlock() =>
        FailsAsync(WaitInLock, "The test is deadlocked");

    [Fact]
    public Task A_thread_outside_the_pool_never_runs_tasks_inline() =>
        StrictSearch.CheckAsync(WaitOnThread, Options);

    [Fact]
    public Task Work_that_a_finalizer_queues_is_run() => StrictSearch.CheckAsync(FinalizeAsync, Options);

    private static Task WaitForTwo()
    {
        var order = "";
        Task.WaitAll(Task.Run(() => order += "a"), Task.Run(() => order += "b"));
        Assert.Equal("ba", order);
        return Task.CompletedTask;
    }

    private static Task WaitInLock()
    {
        var gate = new object();
        lock (gate)
        {
            Task.Run(() =>
            {
                lock (gate)
                {
                    // The waiting thread holds this lock.
                }
            }).Wait();
        }

        return Task.CompletedTask;
    }

    private static Task WaitOnThread()
    {
        var isSame = false;
        var thread = new Thread(() =>
        {
            var me = Environment.CurrentManagedThreadId;
            Task.Run(() => isSame = me == Environment.CurrentManagedThreadId).Wait();
        });
        thread.Start();
        thread.Join();
        Assert.False(isSame);
        return Task.CompletedTask;
    }

    private static async Task FinalizeAsync()
    {
        var ran = new TaskCompletionSource();
        Abandon(ran);
        GC.Collect();
        GC.WaitForPendingFinalizers();
        await ran.Task;
    }

    /// <summary>No reference is left on the caller's stack.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Abandon(TaskCompletionSource ran) => _ = new Finalized(ran);

    private static async Task FailsAsync(Func<Task> test, string expected)
    {
        var failure = await Assert.ThrowsAsync<ControlledTestFailedException>(
            () => StrictSearch.CheckAsync(test, Options));
        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
        Assert.Contains("the failure was reproduced in a new process", failure.Message, StringComparison.Ordinal);
    }

    private sealed class Finalized(TaskCompletionSource ran)
    {
        ~Finalized() => ThreadPool.QueueUserWorkItem(_ => ran.SetResult());
    }
}
