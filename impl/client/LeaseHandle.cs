using Vigil.Client.Concurrency;
using Vigil.Client.Leases;
using Vigil.Seams;

// The package imports this namespace, so that users of the client and of the embedded store hold the same type.
namespace Vigil;

/// <summary>Represents a lease that is renewed in the background until it is lost or you dispose it.</summary>
/// <remarks>
/// <para>This class is thread-safe. To get an instance, call <c>HoldLeaseAsync</c> on a store or a client.</para>
/// <para>
/// The lease is renewed whenever a third of its time to live (TTL) has passed. A renewal that fails is repeated, on
/// another server if there is one. The lease is lost when the TTL has passed since the last successful renewal was
/// sent. It is also lost when a renewal is rejected or finds no lease, or when the store or the client closes. After a
/// restore, it is lost at its next renewal if the cluster ID has changed, or if a key that you attached through the
/// same store or client is missing from the history. A lost lease is never renewed again.
/// </para>
/// <para>
/// The TTL is measured with this machine's clock, and another client can revoke the lease between two renewals. To
/// write only while the lease exists, compare one of its keys in the transaction.
/// </para>
/// </remarks>
public sealed class LeaseHandle : IAsyncDisposable
{
    private readonly ILeaseIssuer _issuer;
    private readonly LeaseTerm _term;
    private readonly CancellationTokenSource _lost = new();

    /// <summary>Guards the fields below. The term's lock is taken while it is held.</summary>
    private readonly object _gate = new();
    private readonly Task _renewing;
    private LeaseLostException? _loss;
    private Task? _disposal;

    /// <summary>Starts to renew a lease that was requested at the timestamp <paramref name="since"/>.</summary>
    internal LeaseHandle(ILeaseIssuer issuer, long id, long seconds, long since)
    {
        (_issuer, Id, Lost) = (issuer, id, _lost.Token);
        _term = new LeaseTerm(issuer, id, seconds, since);
        issuer.Follow(id, Lost);
        _renewing = RenewAsync();
    }

    /// <summary>Gets the ID of the lease. The keys that you put with this ID are deleted when the lease ends.</summary>
    public long Id { get; }

    /// <summary>Gets the time to live that the store granted, which can be longer than the requested time.</summary>
    public TimeSpan TimeToLive => _term.TimeToLive;

    /// <summary>Gets a token that is canceled when the lease is lost or this object is disposed.</summary>
    /// <remarks>Pass the token to the work that depends on the lease.</remarks>
    public CancellationToken Lost { get; }

    /// <summary>Gets a value that indicates whether the lease is lost or this object is disposed.</summary>
    /// <remarks>
    /// When a suspended process resumes, this property is accurate immediately, whereas <see cref="Lost"/> is canceled
    /// a moment later.
    /// </remarks>
    public bool IsLost
    {
        get
        {
            lock (_gate)
            {
                return LossCause is not null || _disposal is not null;
            }
        }
    }

    /// <summary>Gets the reason why the lease was lost.</summary>
    /// <value><see langword="null"/> while the lease is held, and if you disposed it before any loss.</value>
    public LeaseLostException? LossCause
    {
        get
        {
            lock (_gate)
            {
                return _loss ??= _disposal is null && _term.Left <= TimeSpan.Zero ? _term.Expired() : null;
            }
        }
    }

    /// <summary>Stops the renewals and revokes the lease, which deletes its keys.</summary>
    /// <remarks>
    /// If no server responds within the client's request timeout, the operation completes. The attempts continue in the
    /// background until the lease expires.
    /// </remarks>
    public ValueTask DisposeAsync()
    {
        using (CallerContext.Leave())
        {
            return new ValueTask(Abandonable.WaitAtMostAsync(RevokeAsync(), _issuer.RequestTimeout, _issuer.Time));
        }
    }

    /// <summary>Disposes the lease. Completes when it is revoked, or after its time to live.</summary>
    internal Task RevokeAsync()
    {
        lock (_gate)
        {
            _loss = LossCause;
            return _disposal ??= EndAsync();
        }
    }

    /// <summary>Stops the renewals and tells the holder. Only the first cause is kept.</summary>
    internal void Lose(LeaseLostException cause)
    {
        lock (_gate)
        {
            _loss ??= _disposal is null ? cause : null;
        }

        _lost.Cancel();
    }

    private async Task RenewAsync()
    {
        LeaseLostException loss;
        try
        {
            Api.LeaseKeepAliveResponse? renewal;
            do
            {
                renewal = await _term.RenewWhenDueAsync(Lost);
            }
            while (renewal is { TTL: > 0 });

            loss = renewal is null ? _term.Expired() : LeaseLostException.For(Id, "has expired or was revoked", null);
        }
        catch (Exception e)
        {
            loss = LeaseLostException.For(Id, "can no longer be renewed", e);
        }

        Lose(loss);
    }

    private async Task EndAsync()
    {
        // Leave the lock first: callbacks of the token may use this object.
        await Task.Yield();
        try
        {
            _lost.Cancel();
            await _renewing;
        }
        finally
        {
            using var timeout = LongTimers.CancelAfter(TimeToLive, _issuer.Time);
            await _issuer.ReleaseAsync(Id, timeout.Token);
        }
    }
}
