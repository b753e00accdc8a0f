using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>
/// Frees the memory of compacted history on a durable member, where compactions are applied from the log.
/// </summary>
internal sealed class Scrubber(LocalMember member, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken ending)
    {
        while (true)
        {
            await LongTimers.DelayAsync(Interval, time, ending);
            await member.ScrubAsync();
        }
    }
}
