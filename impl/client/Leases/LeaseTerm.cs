using System.Runtime.CompilerServices;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client.Leases;

/// <summary>The time for which a lease is certain to exist, and the renewals that extend it.</summary>
/// <remarks>
/// The time counts from when a request was sent, because the store can't have started it earlier. Renewals run one at a
/// time. Any thread may read the properties.
/// </remarks>
internal sealed class LeaseTerm
{
    private const int RenewalsPerTimeToLive = 3;

    /// <summary>A longer time to live is as good as infinite; etcd has the same limit.</summary>
    internal const double SecondsMax = 9_000_000_000;

    private readonly ILeaseIssuer _issuer;
    private readonly long _id;
    private readonly TimeSpan _firstTimeout;

    /// <summary>
    /// Whether the term is over for good once its time has passed. Otherwise, a late renewal asks the store.
    /// </summary>
    private readonly bool _isFinal;

    /// <summary>Guards the two fields below.</summary>
    private readonly object _gate = new();
    private long _since;
    private TimeSpan _timeToLive;

    /// <summary>The timestamp from which the pause before the next renewal counts.</summary>
    private long _pausedAt;
    private volatile Exception? _lastFailure;

    /// <summary>Begins the term of a lease that was requested at the timestamp <paramref name="since"/>.</summary>
    public LeaseTerm(ILeaseIssuer issuer, long id, long seconds, long since)
        : this(issuer, id, Timeout.InfiniteTimeSpan)
    {
        _isFinal = true;
        Extend(seconds, since);
    }

    private LeaseTerm(ILeaseIssuer issuer, long id, TimeSpan firstTimeout) =>
        (_issuer, _id, _firstTimeout) = (issuer, id, firstTimeout);

    /// <summary>The time that the last grant or renewal gave; zero if it is unknown or the lease has ended.</summary>
    public TimeSpan TimeToLive
    {
        get
        {
            lock (_gate)
            {
                return _timeToLive;
            }
        }
    }

    /// <summary>The least remaining time of the lease; zero or less if it may have expired.</summary>
    public TimeSpan Left
    {
        get
        {
            lock (_gate)
            {
                return _timeToLive - _issuer.Time.GetElapsedTime(_since);
            }
        }
    }

    /// <summary>The limit of a renewal that begins without any time left.</summary>
    private TimeSpan Patience => TimeToLive is { Ticks: > 0 } known ? known : _firstTimeout;

    /// <summary>Leaves a second server as much time as the first, but allows each of them a second.</summary>
    private TimeSpan Failover => TimeToLive is { Ticks: > 0 } known
        ? TimeSpan.FromSeconds(Math.Max(1, known.TotalSeconds / RenewalsPerTimeToLive))
        : TimeSpan.Zero;

    /// <summary>Renews an existing lease for as long as the caller enumerates, or until the lease has ended.</summary>
    /// <param name="issuer">Renews the lease.</param>
    /// <param name="id">The lease.</param>
    /// <param name="firstTimeout">The limit of a renewal while the time to live is unknown.</param>
    /// <param name="toFailure">Creates the exception for a lease that was not renewed in time.</param>
    /// <param name="cancellationToken">Ends the renewals.</param>
    public static async IAsyncEnumerable<LeaseKeepAliveResponse> KeepAsync(
        ILeaseIssuer issuer,
        long id,
        TimeSpan firstTimeout,
        Func<LeaseLostException, Exception> toFailure,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var term = new LeaseTerm(issuer, id, firstTimeout);
        do
        {
            yield return await term.RenewWhenDueAsync(cancellationToken) ?? throw toFailure(term.Expired());
        }
        while (term.TimeToLive > TimeSpan.Zero);
    }

    /// <summary>Waits until a third of the time to live has passed, and renews the lease.</summary>
    /// <returns>The response; null if none arrived in time.</returns>
    public async Task<LeaseKeepAliveResponse?> RenewWhenDueAsync(CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _issuer.Closed);
        try
        {
            var pause = (TimeToLive / RenewalsPerTimeToLive) - _issuer.Time.GetElapsedTime(_pausedAt);
            await LongTimers.DelayAsync(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, _issuer.Time, ending.Token);
            return await RenewInTimeAsync(ending.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return _issuer.Closed.IsCancellationRequested ? throw _issuer.ClosedException() : null;
        }
    }

    /// <summary>Creates the exception for a lease that was not renewed in time.</summary>
    public LeaseLostException Expired() =>
        LeaseLostException.For(_id, $"was not renewed for {Patience.TotalSeconds} s", _lastFailure);

    private async Task<LeaseKeepAliveResponse?> RenewInTimeAsync(CancellationToken cancellationToken)
    {
        var left = TimeToLive > TimeSpan.Zero ? Left : TimeSpan.Zero;
        if (_isFinal && left <= TimeSpan.Zero)
        {
            return null;
        }

        using var expiry = LongTimers.CancelAfter(left > TimeSpan.Zero ? left : Patience, _issuer.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(expiry.Token, cancellationToken);
        var (answer, sent) = await _issuer.RenewAsync(_id, Failover, failure => _lastFailure = failure, either.Token);
        lock (_gate)
        {
            // A holder that was told of the loss must not get the lease back.
            if (_isFinal && Left <= TimeSpan.Zero)
            {
                return null;
            }

            // A final term keeps its time until the holder has learned why the lease has ended.
            if (answer.TTL > 0 || !_isFinal)
            {
                Extend(answer.TTL, sent);
            }

            return answer;
        }
    }

    /// <remarks>A term that is not final pauses after the response, so that a slow server gets a rest.</remarks>
    private void Extend(long seconds, long since)
    {
        (_since, _timeToLive) = (since, TimeSpan.FromSeconds(Math.Clamp(seconds, 0, SecondsMax)));
        (_pausedAt, _lastFailure) = (_isFinal ? since : _issuer.Time.GetTimestamp(), null);
    }
}
