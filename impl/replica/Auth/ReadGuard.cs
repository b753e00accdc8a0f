using Grpc.Core;
using Vigil.Api;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>Ends a long-lived call when its caller may no longer read the call's keys. Thread-safe.</summary>
/// <remarks>
/// The guard runs while a change of users or roles is applied, so the call ends before any later write is applied. The
/// call must check its token after it has taken a value from the store, and before it sends that value.
/// </remarks>
internal sealed class ReadGuard : IDisposable
{
    /// <summary>Makes <see cref="Admit"/> atomic with respect to <see cref="CheckAgain"/>.</summary>
    private readonly object _gate = new();
    private readonly AuthStore _auth;
    private readonly Func<IReadOnlyList<KeyRange>> _ranges;

    /// <summary>Never disposed, because a change can still cancel it after the call has ended.</summary>
    private readonly CancellationTokenSource _revoked = new();
    private AuthInfo? _who;

    /// <summary>Starts to guard a call.</summary>
    /// <param name="auth">The users and roles.</param>
    /// <param name="who">The caller; null if it is unauthenticated, or if <see cref="Admit"/> identifies it.</param>
    /// <param name="ranges">Returns the ranges that the call currently reads.</param>
    public ReadGuard(AuthStore auth, AuthInfo? who, Func<IReadOnlyList<KeyRange>> ranges)
    {
        (_auth, _who, _ranges) = (auth, who, ranges);
        auth.Subscribe(CheckAgain);
    }

    /// <summary>Canceled when the call must end.</summary>
    public CancellationToken Revoked => _revoked.Token;

    /// <summary>The error with which the call must end; null while it can continue.</summary>
    public RpcException? Failure { get; private set; }

    /// <summary>Checks a further range, and adds it to the call before the next change is checked.</summary>
    /// <param name="who">The caller; null if it is unauthenticated.</param>
    /// <param name="range">The range that the caller wants to read.</param>
    /// <param name="add">Adds the range to the call.</param>
    /// <returns>The reason for a refusal; null if the range was added.</returns>
    public EtcdError? Admit(AuthInfo? who, KeyRange range, Action add)
    {
        lock (_gate)
        {
            var refusal = _auth.Check(who).Read(range);
            if (refusal is null)
            {
                _who = who;
                add();
            }

            return refusal;
        }
    }

    public void Dispose() => _auth.Unsubscribe(CheckAgain);

    private void CheckAgain()
    {
        lock (_gate)
        {
            Failure ??= FindFailure();
        }

        if (Failure is not null)
        {
            _revoked.Cancel();
        }
    }

    /// <remarks>
    /// Clients reconnect after <see cref="StatusCode.Unavailable"/>. They log in again and resume each watch, and only
    /// the watches without a permission are refused. That is better than canceling single watches, because etcd's Go
    /// client drops the reason of a cancellation.
    /// </remarks>
    private RpcException? FindFailure()
    {
        var check = _auth.Check(_who);
        if (check.Read(KeyRange.All) is null)
        {
            return null;
        }

        var refusals = _ranges().Select(check.Read).ToList();
        return refusals.Find(static refusal => refusal is not null) is not { } first ? null
            : refusals.TrueForAll(static refusal => refusal == EtcdErrors.PermissionDenied) ? first.ToException()
            : _who is null ? Authenticator.AuthenticationRequired()
            : new RpcException(new Status(StatusCode.Unavailable, $"vigil: open the stream again: {first.Message}"));
    }
}
