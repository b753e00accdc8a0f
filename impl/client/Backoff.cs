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

    /// <summary>Counts another consecutive failure. The count stops growing with the pauses.</summary>
    public int Count(int failures) =>
        failures > 0 && Math.ScaleB(options.BackoffMin.Ticks, failures - 1) >= options.BackoffMax.Ticks
            ? failures
            : failures + 1;

    /// <summary>Like <see cref="WaitAsync"/>, between attempts that share one time-out.</summary>
    public Task WaitWithinTimeoutAsync(int failures, CancellationToken cancellationToken) => LongTimers.DelayAsync(
        Delay(failures, MaxPause is { } limit && limit < options.BackoffMax ? limit : options.BackoffMax),
        time,
        cancellationToken);

    /// <summary>Waits after a transaction has lost to another one.</summary>
    /// <remarks>
    /// The server is sound, so the pause only has to separate the rivals. It starts from the time of an attempt,
    /// and all of it is random.
    /// </remarks>
    /// <param name="conflicts">The number of consecutive conflicts; at least 1.</param>
    /// <param name="begin">The timestamp at which the last attempt began.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task WaitAfterConflictAsync(int conflicts, long begin, CancellationToken cancellationToken)
    {
        var attemptMs = Math.Max(1, time.GetElapsedTime(begin).TotalMilliseconds);
        var firstMs = Math.Min(attemptMs, options.BackoffMin.TotalMilliseconds);
        var pause = 1 + entropy.Next("client.backoff", Longest(firstMs, conflicts, options.BackoffMax));
        return LongTimers.DelayAsync(TimeSpan.FromMilliseconds(pause), time, cancellationToken);
    }

    /// <summary>Draws a number from 0 to less than a count, by which rivals avoid each other.</summary>
    public int Draw(int count) => count == 1 ? 0 : entropy.Next("client.place", count);

    /// <summary>Whether a request gives up. Without a limit of attempts, it does so in time to report why.</summary>
    /// <param name="attempt">The attempt that has failed, from 1.</param>
    /// <param name="begin">The timestamp at which the request began.</param>
    public bool IsLastAttempt(int attempt, long begin) => attempt >= options.AttemptsMax
        || (MaxPause is { } pause && options.RequestTimeout - time.GetElapsedTime(begin) < 2 * pause);

    /// <summary>
    /// In whole milliseconds, as timers require. At least 1: without a pause, all attempts would happen at once.
    /// </summary>
    private static int Longest(double firstMs, int failures, TimeSpan limit)
    {
        var wished = Math.ScaleB(firstMs, failures - 1);
        return (int)Math.Max(1, Math.Min(wished, LongTimers.Clamp(limit).TotalMilliseconds));
    }

    private TimeSpan Delay(int failures, TimeSpan limit)
    {
        var longest = Longest(options.BackoffMin.TotalMilliseconds, failures, limit);

        // Wait at least half of it; the rest is random, so that clients don't all retry a recovered server at once.
        var spread = longest / 2;
        return TimeSpan.FromMilliseconds(longest - spread + entropy.Next("client.backoff", spread + 1));
    }
}
