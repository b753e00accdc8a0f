using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Server.Memory;

/// <summary>A part of a member's memory, which calls reserve before they allocate. Thread-safe.</summary>
/// <remarks>
/// Waiting calls are served by self-clocked fair queueing: small reservations overtake large reservations, but can't
/// starve them. A reservation above the capacity is granted when it is alone. While calls wait, the holders that have
/// been stalled longest are aborted.
/// </remarks>
/// <param name="capacity">The size of the share in bytes.</param>
/// <param name="time">The clock; only monotonic time matters.</param>
/// <param name="report">Called for each rejected or aborted call.</param>
internal sealed class MemoryShare(long capacity, TimeProvider time, Action<Shortage> report)
{
    /// <summary>The time without progress after which a call may be aborted.</summary>
    public static readonly TimeSpan StallTime = TimeSpan.FromSeconds(2);

    /// <summary>The time after which a waiting call is rejected.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>A longer time between two checks means that the member itself was paused.</summary>
    private static readonly TimeSpan PauseTime = StallTime / 2;

    /// <summary>Guards the fields below; no other lock of the member is taken while it is held.</summary>
    private readonly object _gate = new();
    private readonly LinkedList<Reservation> _holders = new();
    private readonly SortedDictionary<(long Finish, long Number), Reservation> _waiting = [];
    private long _usedBytes;

    /// <summary>The finish tag of the last waiting reservation that was granted.</summary>
    private long _virtualTime;
    private long _arrivals;

    /// <summary>Looks for stalled holders; null while no call waits.</summary>
    private ITimer? _timer;
    private long _checkedAt;
    private long? _resumedAt;

    /// <summary>The number of calls that may wait.</summary>
    public int MaxWaiting { get; init; } = int.MaxValue;

    /// <summary>The reserved bytes.</summary>
    public long UsedBytes
    {
        get
        {
            lock (_gate)
            {
                return _usedBytes;
            }
        }
    }

    /// <summary>Reserves memory if it is free and no call waits.</summary>
    /// <param name="bytes">The amount.</param>
    /// <param name="holder">The call, if its client can delay the release; otherwise null.</param>
    /// <returns>Releases the memory; null if nothing was reserved.</returns>
    public IDisposable? TryReserve(long bytes, ICallTransport? holder)
    {
        lock (_gate)
        {
            return _waiting.Count == 0 && Fits(bytes) ? Grant(new Reservation(this, bytes, holder)) : null;
        }
    }

    /// <summary>Like <see cref="TryReserve"/>, but waits for the memory.</summary>
    /// <exception cref="RpcException">Too many calls wait, or the wait took <see cref="MaxWait"/>.</exception>
    public ValueTask<IDisposable> ReserveAsync(
        long bytes, ICallTransport? holder, CancellationToken cancellationToken) =>
        ReserveAsync(bytes, holder, MaxWait, cancellationToken);

    /// <summary>Like the other overload, with another limit on the wait.</summary>
    public async ValueTask<IDisposable> ReserveAsync(
        long bytes, ICallTransport? holder, TimeSpan maxWait, CancellationToken cancellationToken)
    {
        if (TryReserve(bytes, holder) is { } immediate)
        {
            return immediate;
        }

        var granted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var reservation = new Reservation(this, bytes, holder) { Granted = granted };
        if (!TryEnqueue(reservation))
        {
            throw Reject();
        }

        using var timeout = LongTimers.CancelAfter(maxWait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        using var canceled = either.Token.Register(() => granted.TrySetCanceled(cancellationToken));
        try
        {
            await granted.Task;
            return reservation;
        }
        catch (OperationCanceledException)
        {
            reservation.Dispose();
            cancellationToken.ThrowIfCancellationRequested();
            throw Reject();
        }
    }

    /// <summary>Reports a shortage that the caller has handled.</summary>
    public void Report(Shortage shortage) => report(shortage);

    private RpcException Reject()
    {
        report(Shortage.Rejected);
        return EtcdErrors.RequestTooManyRequests.ToException();
    }

    private bool Fits(long bytes) => _usedBytes == 0 || bytes <= capacity - _usedBytes;

    private Reservation Grant(Reservation reservation)
    {
        reservation.Place = _holders.AddLast(reservation);
        _usedBytes += reservation.Bytes;
        reservation.Granted?.TrySetResult();
        return reservation;
    }

    private bool TryEnqueue(Reservation reservation)
    {
        lock (_gate)
        {
            if (_waiting.Count >= MaxWaiting)
            {
                return false;
            }

            reservation.Tag = (_virtualTime + reservation.Bytes, ++_arrivals);
            _waiting.Add(reservation.Tag, reservation);
            if (_timer is null)
            {
                _checkedAt = time.GetTimestamp();
                _timer = time.CreateTimer(_ => AbortStalled(), null, CheckInterval, CheckInterval);
            }

            GrantWaiting();
            return true;
        }
    }

    private void Release(Reservation reservation)
    {
        lock (_gate)
        {
            if (reservation.Place is { List: not null } place)
            {
                _holders.Remove(place);
                _usedBytes -= reservation.Bytes;
            }

            _waiting.Remove(reservation.Tag);
            GrantWaiting();
        }
    }

    private void GrantWaiting()
    {
        while (_waiting.Count > 0)
        {
            var (tag, next) = _waiting.First();
            if (!Fits(next.Bytes))
            {
                return;
            }

            _waiting.Remove(tag);
            _virtualTime = tag.Finish;
            Grant(next);
        }

        _timer?.Dispose();
        _timer = null;
    }

    private void AbortStalled()
    {
        foreach (var holder in TakeStalled())
        {
            report(Shortage.Aborted);
            holder.Abort();
        }
    }

    /// <summary>Selects the holders that have been stalled longest, as far as waiting calls need the memory.</summary>
    private List<ICallTransport> TakeStalled()
    {
        lock (_gate)
        {
            // After a pause of the member, all clients look stalled until the member has served their connections.
            var needed = HasJustResumed() ? 0 : _waiting.Values.Sum(static waiting => waiting.Bytes);
            var live = _holders.Where(static held => !held.IsAborted).ToList();
            var missing = needed == 0 ? 0 : needed + live.Sum(static held => held.Bytes) - capacity;
            var stalled = new List<ICallTransport>();
            foreach (var held in live.OrderByDescending(static held => held.Holder?.StalledFor))
            {
                if (missing > 0 && held.Holder is { } holder && holder.StalledFor >= StallTime)
                {
                    held.IsAborted = true;
                    missing -= held.Bytes;
                    stalled.Add(holder);
                }
            }

            return [.. stalled.Distinct()];
        }
    }

    /// <summary>Records a check, and returns whether a pause has ended within <see cref="PauseTime"/>.</summary>
    private bool HasJustResumed()
    {
        var now = time.GetTimestamp();
        _resumedAt = time.GetElapsedTime(_checkedAt, now) > PauseTime ? now : _resumedAt;
        _checkedAt = now;
        return _resumedAt is { } resumedAt && time.GetElapsedTime(resumedAt, now) < PauseTime;
    }

    /// <summary>Guarded by the lock of its share.</summary>
    private sealed class Reservation(MemoryShare share, long bytes, ICallTransport? holder) : IDisposable
    {
        public long Bytes => bytes;

        public ICallTransport? Holder => holder;

        public TaskCompletionSource? Granted { get; init; }

        public (long Finish, long Number) Tag { get; set; }

        public LinkedListNode<Reservation>? Place { get; set; }

        public bool IsAborted { get; set; }

        public void Dispose() => share.Release(this);
    }
}
