using DotNext.Threading;
using Xunit;

namespace Vigil.Samples.Packages.Findings;

/// <summary>DotNext.Threading 6.12.2: a wait for something that has already happened may never end.</summary>
/// <remarks>
/// <para>
/// Cause, in release 6.4.0: a canceled waiter stays in the queue until its caller has observed the result. While the
/// queue isn't empty, TryAcquire admits no caller, because RequiresEmptyQueue is true by default. Removing the canceled
/// waiter calls DrainWaitQueue, which these three classes don't override.
/// </para>
/// <para>
/// Proposed fix (untested): set RequiresEmptyQueue to false for the event and the countdown. For the counter, whose
/// waiters compete, override DrainWaitQueue, as the locks do.
/// </para>
/// </remarks>
public class EventTests
{
    [Fact]
    public async Task A_wait_for_a_set_event_ends()
    {
        using var isReady = new AsyncManualResetEvent(initialState: false);
        await WaitsEnd(isReady.WaitAsync, () => isReady.Set());
    }

    [Fact]
    public async Task A_wait_for_a_nonzero_counter_ends()
    {
        using var counter = new AsyncCounter();
        await WaitsEnd(counter.WaitAsync, () => counter.Increment(2));
    }

    [Fact]
    public async Task A_wait_for_a_finished_countdown_ends()
    {
        using var countdown = new AsyncCountdownEvent(1);
        await WaitsEnd(countdown.WaitAsync, () => countdown.Signal());
    }

    /// <summary>One waiter gives up while the event happens and another starts to wait.</summary>
    private static async Task WaitsEnd(Func<CancellationToken, ValueTask> wait, Action happens)
    {
        using var impatient = new CancellationTokenSource();
        var gaveUp = Task.Run(() => Record.ExceptionAsync(() => wait(impatient.Token).AsTask()));
        await Task.Yield();
        var waits = Task.Run(async () =>
        {
            happens();
            await wait(CancellationToken.None);
        });
        await Task.WhenAll(Task.Run(impatient.Cancel), waits, gaveUp);
    }
}
