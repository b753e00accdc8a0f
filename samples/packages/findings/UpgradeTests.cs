using DotNext.Threading;
using Xunit;

namespace Vigil.Samples.Packages.Findings;

/// <summary>DotNext.Threading 6.12.2: a reader canceled before its upgrade to a writer keeps its read lock.</summary>
/// <remarks>
/// <para>
/// Cause, in release 6.4.0: UpgradeToWriteLockAsync returns early if its token is already canceled, and doesn't release
/// the read lock. A later cancellation releases the lock and throws the same exception, so the caller can't tell the
/// cases apart. By its source code, TryUpgradeToWriteLockAsync does the same after an early timeout.
/// </para>
/// <para>
/// Proposed fix: release the read lock on this path too, as the documentation says.
/// </para>
/// </remarks>
public class UpgradeTests
{
    [Fact]
    public async Task A_canceled_upgrade_releases_the_read_lock()
    {
        using var gate = new AsyncReaderWriterLock();
        using var impatient = new CancellationTokenSource();
        await Task.WhenAll(Task.Run(WriteAsync), Task.Run(impatient.Cancel));
        Assert.True(gate.TryEnterWriteLock());

        // As the documentation of UpgradeToWriteLockAsync recommends.
        async Task WriteAsync()
        {
            await gate.EnterReadLockAsync();
            var isTaken = true;
            try
            {
                await Task.Yield();
                isTaken = false;
                await gate.UpgradeToWriteLockAsync(impatient.Token);
                isTaken = true;
                gate.DowngradeFromWriteLock();
            }
            catch (OperationCanceledException)
            {
                // The wait was canceled.
            }
            finally
            {
                if (isTaken)
                {
                    gate.Release();
                }
            }
        }
    }
}
