namespace Vigil.Replica;

/// <summary>
/// Notifies streams that require a leader when this member can't confirm one: it has known no leader, or its loop has
/// been stalled, for <see cref="ElectionTimeouts"/> election timeouts. Thread-safe.
/// </summary>
internal sealed class NoLeaderSignal
{
    /// <summary>The number of election timeouts for which open calls outlast a missing leader.</summary>
    /// <remarks>
    /// After a split vote, the next election starts up to two election timeouts later.
    /// Source: etcd <c>server/etcdserver/api/v3rpc/interceptor.go</c>, <c>maxNoLeaderCnt</c>.
    /// </remarks>
    public const int ElectionTimeouts = 3;

    /// <summary>Guards the fields below; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();
    private CancellationTokenSource _source = new();

    /// <summary>Whether the source was cancelled or is about to be.</summary>
    private bool _isEnded;
    private bool _isWithoutLeader;
    private bool _isStalled;

    /// <summary>Cancelled when no leader can be confirmed; replaced by a new token when there is one again.</summary>
    public CancellationToken Token
    {
        get
        {
            lock (_gate)
            {
                return _source.Token;
            }
        }
    }

    /// <summary>Reports whether a leader is known.</summary>
    public void SetLeader(bool isKnown)
    {
        lock (_gate)
        {
            _isWithoutLeader = !isKnown;
        }

        Signal();
    }

    /// <summary>Reports whether the loop is stalled.</summary>
    public void SetStalled(bool isStalled)
    {
        lock (_gate)
        {
            if (_isStalled == isStalled)
            {
                return;
            }

            _isStalled = isStalled;
        }

        Signal();
    }

    private void Signal()
    {
        CancellationTokenSource? ended = null;
        lock (_gate)
        {
            if (_isWithoutLeader || _isStalled)
            {
                (ended, _isEnded) = (_source, true);
            }
            else if (_isEnded)
            {
                (_source, _isEnded) = (new CancellationTokenSource(), false);
            }
        }

        // Outside the lock, since it runs the callbacks of the streams.
        ended?.Cancel();
    }
}
