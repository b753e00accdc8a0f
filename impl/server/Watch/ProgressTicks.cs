using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Server;

/// <summary>Sends periodic progress notifications to the idle watches of one stream.</summary>
internal sealed class ProgressTicks(
    WatchStream stream, ServerLimits limits, TimeProvider time, IEntropy entropy, IWatchObserver? observer)
{
    /// <summary>Runs until <paramref name="ending"/> is cancelled.</summary>
    public async Task RunAsync(CancellationToken ending)
    {
        // Up to a tenth longer, so that streams that were opened at the same time are not notified at the same time
        // forever.
        var jitterMs = (int)Math.Clamp(limits.ProgressInterval.TotalMilliseconds / 10, 0, int.MaxValue - 1);
        var least = Math.Min(limits.ProgressInterval.Ticks, TimeSpan.MaxValue.Ticks / 2);
        var interval = new TimeSpan(least)
            + TimeSpan.FromMilliseconds(entropy.Next("watch.progress", jitterMs + 1));
        try
        {
            while (true)
            {
                await LongTimers.DelayAsync(interval, time, ending);
                var begin = observer?.Begin() ?? 0;
                stream.NotifyProgress();
                observer?.Notified(begin);
            }
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The stream has ended.
        }
    }
}
