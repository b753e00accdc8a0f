namespace Vigil.Sim.Cli;

/// <summary>Divides the time of a run among its tests. Time that a test does not use goes to later tests.</summary>
/// <remarks>
/// A test takes longer than its search, because processes start and failures are shrunk. The mean overrun is
/// reserved for every remaining test, and the largest overrun once, so that the last tests also get a turn.
/// Thread-safe.
/// </remarks>
/// <param name="total">The time for all tests.</param>
/// <param name="tests">The number of tests.</param>
/// <param name="workers">The number of tests that run at the same time.</param>
/// <param name="clock">The clock.</param>
internal sealed class TimeShares(TimeSpan total, int tests, int workers, TimeProvider clock)
{
    private static readonly TimeSpan ShortTurn = TimeSpan.FromMilliseconds(200);

    private readonly long _begin = clock.GetTimestamp();
    private readonly object _gate = new();
    private TimeSpan _largestOverrun;
    private TimeSpan _totalOverrun;
    private int _started;
    private int _ended;

    /// <summary>Returns the search time of the next test; null if the time is up.</summary>
    public TimeSpan? Take()
    {
        lock (_gate)
        {
            var rounds = 1 + ((tests - ++_started) / workers);
            var left = total - clock.GetElapsedTime(_begin);
            var share = ((left - _largestOverrun) / rounds) - (_totalOverrun / Math.Max(1, _ended));
            return left <= TimeSpan.Zero ? null : Max(share, ShortTurn);
        }
    }

    /// <summary>Records how long a test took in all.</summary>
    public void Report(TimeSpan share, TimeSpan took)
    {
        lock (_gate)
        {
            var overrun = Max(took - share, TimeSpan.Zero);
            _ended++;
            _totalOverrun += overrun;
            _largestOverrun = Max(_largestOverrun, overrun);
        }
    }

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;
}
