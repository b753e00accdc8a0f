namespace Vigil.Core;

/// <summary>Revokes leases when they expire, until the instance is disposed.</summary>
/// <remarks>
/// This type is thread-safe. It uses a single timer, which is set to the next lease deadline. The timer is stopped
/// while there are no leases.
/// </remarks>
public sealed class LeaseExpiry : IDisposable
{
    /// <summary>The pause after <see cref="StoreScale.LeasesAtOnce"/> leases have expired.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Timers have a maximum duration; later deadlines are checked again after this time.</summary>
    private static readonly TimeSpan LongestSleep = TimeSpan.FromDays(1);

    private readonly Lessor _lessor;

    /// <summary>Guards the timer, so that the latest deadline to be read is the one that it is set to.</summary>
    private readonly object _gate = new();
    private readonly ITimer _timer;
    private bool _isPausing;

    /// <summary>
    /// Initializes a new instance of the <see cref="LeaseExpiry"/> class and starts revoking the expired leases of
    /// <paramref name="lessor"/>.
    /// </summary>
    public LeaseExpiry(Lessor lessor, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(lessor);
        ArgumentNullException.ThrowIfNull(time);
        _lessor = lessor;
        _timer = time.CreateTimer(
            static expiry => ((LeaseExpiry?)expiry)?.Expire(),
            this,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
        lessor.Granted += SetTimer;
        SetTimer();
    }

    /// <summary>Stops revoking leases.</summary>
    public void Dispose()
    {
        _lessor.Granted -= SetTimer;
        _timer.Dispose();
    }

    private void Expire()
    {
        var ended = _lessor.ExpireDue(_lessor.LeasesAtOnce);
        lock (_gate)
        {
            _isPausing = ended == _lessor.LeasesAtOnce;
        }

        SetTimer();
    }

    private void SetTimer()
    {
        lock (_gate)
        {
            var sleep = _isPausing ? Pause : _lessor.UntilDue();
            if (sleep is null)
            {
                _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
                return;
            }

            // Timers round down to whole milliseconds, so add one to not wake too early.
            var due = sleep > LongestSleep ? LongestSleep : sleep.Value + TimeSpan.FromMilliseconds(1);
            _timer.Change(due, Timeout.InfiniteTimeSpan);
        }
    }
}
