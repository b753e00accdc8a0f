namespace Vigil.Seams;

/// <summary>
/// Delays and time-outs of any length. .NET's timers are limited to 49.7 days, and time-outs of connections to 24.8
/// days; longer ones would throw where they are used, long after they were configured.
/// </summary>
internal static class LongTimers
{
    /// <summary>The longest duration of a single timer; longer waits use several.</summary>
    public static readonly TimeSpan MaxPart = TimeSpan.FromDays(24);

    /// <summary>Limits a time-out for APIs that don't support longer ones, so that it may expire early.</summary>
    public static TimeSpan Clamp(TimeSpan limit) => limit > MaxPart ? MaxPart : limit;

    /// <summary>Waits for a duration of any length.</summary>
    /// <param name="delay">Not negative, or <see cref="Timeout.InfiniteTimeSpan"/>; any length.</param>
    /// <param name="time">The clock for the delay.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task DelayAsync(TimeSpan delay, TimeProvider time, CancellationToken cancellationToken) =>
        delay <= MaxPart ? Task.Delay(delay, time, cancellationToken) : InPartsAsync(delay, time, cancellationToken);

    /// <summary>Creates a token source that is canceled after a delay.</summary>
    /// <param name="delay">See <see cref="DelayAsync"/>.</param>
    /// <param name="time">The clock for the delay.</param>
    public static CancellationTokenSource CancelAfter(TimeSpan delay, TimeProvider time) =>
        delay <= MaxPart ? new CancellationTokenSource(delay, time) : new LongTimeout(delay, time);

    private static async Task InPartsAsync(TimeSpan delay, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var left = delay; left > TimeSpan.Zero; left -= Clamp(left))
        {
            await Task.Delay(Clamp(left), time, cancellationToken);
        }
    }

    /// <summary>A token source with a timer that is restarted until the whole delay has passed.</summary>
    private sealed class LongTimeout : CancellationTokenSource
    {
        private readonly ITimer _timer;
        private TimeSpan _left;

        public LongTimeout(TimeSpan delay, TimeProvider time)
        {
            // No lock is needed: only the timer uses this field, and it starts after both fields are set.
            _left = delay;
            _timer = time.CreateTimer(
                static timeout => ((LongTimeout?)timeout)?.NextPart(),
                this,
                Timeout.InfiniteTimeSpan,
                Timeout.InfiniteTimeSpan);
            _timer.Change(MaxPart, Timeout.InfiniteTimeSpan);
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing)
            {
                _timer.Dispose();
            }

            base.Dispose(disposing);
        }

        private void NextPart()
        {
            _left -= Clamp(_left);
            if (_left > TimeSpan.Zero)
            {
                _timer.Change(Clamp(_left), Timeout.InfiniteTimeSpan);
                return;
            }

            try
            {
                Cancel();
            }
            catch (ObjectDisposedException)
            {
                // Disposed while the timer fired, so the token is no longer used.
            }
        }
    }
}
