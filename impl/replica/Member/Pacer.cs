using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>Spaces the steps of some background work, so that calls get the store's lock between them.</summary>
/// <remarks>
/// Releasing the lock is not enough: it is not fair, and the next step takes it again before a waiting thread wakes up.
/// </remarks>
internal sealed class Pacer(TimeProvider time)
{
    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(1);

    private long _resumed = time.GetTimestamp();

    /// <summary>Ends a step: lets other work run, and pauses if the steps since the last pause took long.</summary>
    public async ValueTask NextAsync()
    {
        if (time.GetElapsedTime(_resumed) < Work)
        {
            await Task.Yield();
            return;
        }

        await PauseAsync();
    }

    /// <summary>Ends a step that had to wait for other work.</summary>
    public async ValueTask PauseAsync()
    {
        await LongTimers.DelayAsync(Pause, time, CancellationToken.None);
        _resumed = time.GetTimestamp();
    }
}
