using Vigil.Seams;

namespace Vigil.Client;

/// <summary>Exponential backoff with an upper limit and jitter.</summary>
internal sealed class Backoff(VigilClientOptions options, TimeProvider time, IEntropy entropy)
{
    /// <summary>
    /// The longest pause of a request that only its time-out limits, so that it finds a server that has restarted in
    /// time. Null if there is a limit of attempts, or no time-out.
    /// </summary>
    private TimeSpan? MaxPause => options.AttemptsMax == int.MaxValue && options.RequestTimeout > TimeSpan.Zero
        ? options.RequestTimeout / 20
        : null;

    /// <summary>Waits after <paramref name="failures"/> consecutive failures; at least 1.</summary>
    public Task WaitAsync(int failures, CancellationToken cancellationToken) =>
        LongTimers.DelayAsync(Delay(failures, options.BackoffMax), time, cancellationToken);

    /// <summary>Like <see cref="WaitAsync"/>, between attempts that share one time-out.</summary>
    public Task WaitWithinTimeoutAsync(int failures, CancellationToken cancellationToken) => LongTimers.DelayAsync(
        Delay(failures, MaxPause is { } limit && limit < options.BackoffMax ? limit : options.BackoffMax),
        time,
        cancellationToken);

    /// <summary>Whether a request gives up. Without a limit of attempts, it does so in time to report why.</summary>
    /// <param name="attempt">The attempt that has failed, from 1.</param>
    /// <param name="begin">The timestamp at which the request began.</param>
    public bool IsLastAttempt(int attempt, long begin) => attempt >= options.AttemptsMax
        || (MaxPause is { } pause && options.RequestTimeout - time.GetElapsedTime(begin) < 2 * pause);

    /// <summary>
    /// In whole milliseconds, as timers require. At least 1: without a pause, all attempts would happen at once.
    /// </summary>
    private TimeSpan Delay(int failures, TimeSpan limit)
    {
        var wished = Math.ScaleB(options.BackoffMin.TotalMilliseconds, failures - 1);
        var longest = (int)Math.Max(1, Math.Min(wished, LongTimers.Clamp(limit).TotalMilliseconds));

        // Wait at least half of it; the rest is random, so that clients don't all retry a recovered server at once.
        var spread = longest / 2;
        return TimeSpan.FromMilliseconds(longest - spread + entropy.Next("client.backoff", spread + 1));
    }
}
