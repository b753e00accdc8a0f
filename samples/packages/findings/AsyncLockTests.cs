using NeoSmart.AsyncLock;
using Xunit;

namespace Vigil.Samples.Packages.Findings;

/// <summary>
/// NeoSmart.AsyncLock 3.2.1: a waiter canceled while the lock is released loses the turn of the next one.
/// </summary>
/// <remarks>
/// <para>
/// Cause, in AsyncLock.cs: a release wakes one waiter (line 312). That waiter then waits for _reentrancy with its own
/// token (line 204). If the token is canceled by then, the wake-up is lost. The lock is free, so nobody releases it
/// again. The same code also hung in a loop on an unmodified runtime.
/// </para>
/// <para>
/// Proposed fix: wait for _reentrancy without the token. With this change, the test passes.
/// </para>
/// </remarks>
public class AsyncLockTests
{
    [Fact]
    public async Task A_canceled_waiter_leaves_the_lock_to_the_next()
    {
        var gate = new AsyncLock();
        using var impatient = new CancellationTokenSource();
        var first = await Task.Run(() => gate.LockAsync());
        var second = Task.Run(() => UseAsync(impatient.Token));
        var third = Task.Run(() => UseAsync(default));
        await Task.Yield();
        await Task.WhenAll(Task.Run(first.Dispose), Task.Run(impatient.Cancel), third, second);

        async Task UseAsync(CancellationToken stop)
        {
            try
            {
                using (await gate.LockAsync(stop))
                {
                    await Task.Yield();
                }
            }
            catch (OperationCanceledException)
            {
                // The wait was canceled.
            }
        }
    }
}
