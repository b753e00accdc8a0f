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
        lessor.Granted += SetTimerUnlessPausing;
        SetTimerUnlessPausing();
    }

    /// <summary>Stops revoking leases.</summary>
    public void Dispose()
    {
        _lessor.Granted -= SetTimerUnlessPausing;
        _timer.Dispose();
    }

    /// <summary>Gets the due time of the timer for the next deadline.</summary>
    private static TimeSpan DueTimeFor(TimeSpan? sleep) => sleep switch
    {
        null => Timeout.InfiniteTimeSpan,

        // Each grant sets the timer again. With any delay, frequent grants would postpone an expired lease forever.
        { Ticks: 0 } => TimeSpan.Zero,

        // Timers round down to whole milliseconds, so add one to not wake too early.
        { } time => time > LongestSleep ? LongestSleep : time + TimeSpan.FromMilliseconds(1),
    };

    private void Expire()
    {
        var ended = _lessor.ExpireDue(_lessor.LeasesAtOnce);
        lock (_gate)
        {
            _isPausing = ended == _lessor.LeasesAtOnce;
            _timer.Change(DueTimeFor(_isPausing ? Pause : _lessor.UntilDue()), Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>A pause isn't restarted, because frequent grants would make it last forever.</summary>
    private void SetTimerUnlessPausing()
    {
        lock (_gate)
        {
            if (!_isPausing)
            {
                _timer.Change(DueTimeFor(_lessor.UntilDue()), Timeout.InfiniteTimeSpan);
            }
        }
    }
}
