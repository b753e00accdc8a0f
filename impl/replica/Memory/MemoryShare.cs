using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>A part of a member's memory, which calls reserve before they allocate. Thread-safe.</summary>
/// <remarks>
/// A share that is full borrows free memory. Otherwise calls wait, and are served by self-clocked fair queueing: small
/// reservations overtake large reservations, but can't starve them. A reservation above the capacity is always granted
/// when it is alone. While calls wait, the holders that have been stalled longest are aborted.
/// </remarks>
/// <param name="capacity">The size of the share in bytes.</param>
/// <param name="time">The clock; only monotonic time matters.</param>
/// <param name="report">Called for each rejected or aborted call.</param>
/// <param name="free">The memory to borrow from; null for none.</param>
internal sealed class MemoryShare(long capacity, TimeProvider time, Action<Shortage> report, FreeMemory? free = null)
{
    /// <summary>The <see cref="ICallTransport.StalledFor"/> from which a call may be aborted.</summary>
    public static readonly TimeSpan StallTime = TimeSpan.FromSeconds(10);

    /// <summary>The time after which a waiting call is rejected.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>A longer time between two checks means that the member itself was paused.</summary>
    private static readonly TimeSpan PauseTime = TimeSpan.FromSeconds(1);

    /// <summary>Guards the fields below; no other lock of the member is taken while it is held.</summary>
    private readonly object _gate = new();
    private readonly LinkedList<Reservation> _holders = new();
    private readonly SortedDictionary<(long Finish, long Number), Reservation> _waiting = [];
    private long _usedBytes;

    /// <summary>The finish tag of the last waiting reservation that was granted.</summary>
    private long _virtualTime;
    private long _arrivals;

    /// <summary>Looks for free memory and stalled holders; null while no call waits.</summary>
    private ITimer? _timer;
    private long _checkedAt;
    private long? _resumedAt;

    /// <summary>The number of calls that may wait. Set it before the first call.</summary>
    public int MaxWaiting { get; set; } = int.MaxValue;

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
    public Reservation? TryReserve(long bytes, ICallTransport? holder)
    {
        lock (_gate)
        {
            return _waiting.Count == 0 && Fits(bytes) ? Grant(new Reservation(this, bytes, holder)) : null;
        }
    }

    /// <summary>Like <see cref="TryReserve"/>, but waits for the memory.</summary>
    /// <exception cref="RpcException">Too many calls wait, or the wait took <see cref="MaxWait"/>.</exception>
    public ValueTask<Reservation> ReserveAsync(
        long bytes, ICallTransport? holder, CancellationToken cancellationToken) =>
        ReserveAsync(bytes, holder, MaxWait, cancellationToken);

    /// <summary>Like the other overload, with another limit on the wait.</summary>
    public async ValueTask<Reservation> ReserveAsync(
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

    private bool Fits(long bytes) =>
        _usedBytes == 0 || bytes <= capacity - _usedBytes || free?.CanLend(LoanFor(bytes)) == true;

    /// <summary>The change of the share's loan if its reserved bytes change by an amount.</summary>
    private long LoanFor(long bytes) => Math.Max(capacity, _usedBytes + bytes) - Math.Max(capacity, _usedBytes);

    private void AddUsed(long bytes)
    {
        free?.Lend(LoanFor(bytes));
        _usedBytes += bytes;
    }

    private Reservation Grant(Reservation reservation)
    {
        reservation.Place = _holders.AddLast(reservation);
        AddUsed(reservation.Bytes);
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
                _timer = time.CreateTimer(_ => Relieve(), null, CheckInterval, CheckInterval);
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
                AddUsed(-reservation.Bytes);
            }

            _waiting.Remove(reservation.Tag);
            GrantWaiting();
        }
    }

    private void Halve(Reservation reservation)
    {
        lock (_gate)
        {
            var freed = reservation.Place is { List: not null } ? reservation.Bytes / 2 : 0;
            reservation.Bytes -= freed;
            AddUsed(-freed);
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

    /// <summary>Looks for memory for waiting calls, first in the heap and then among the stalled holders.</summary>
    private void Relieve()
    {
        if (free is not null && FindNextLoan() is { } loan)
        {
            free.PrepareLoan(loan);
        }

        foreach (var holder in TakeStalled())
        {
            report(Shortage.Aborted);
            holder.Abort();
        }
    }

    private long? FindNextLoan()
    {
        lock (_gate)
        {
            return _waiting.Count > 0 ? LoanFor(_waiting.First().Value.Bytes) : null;
        }
    }

    /// <summary>Selects the holders that have been stalled longest, as far as waiting calls need the memory.</summary>
    private List<ICallTransport> TakeStalled()
    {
        lock (_gate)
        {
            GrantWaiting();

            // After a pause of the member, all clients look stalled until the member has served their connections.
            var needed = HasJustResumed() ? 0 : _waiting.Values.Sum(static waiting => waiting.Bytes);
            var live = _holders.Where(static held => !held.IsAborted).ToList();
            var available = Math.Max(capacity, _usedBytes) - live.Sum(static held => held.Bytes);
            var missing = needed - available;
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

    /// <summary>Memory that a call holds or waits for. Its properties are guarded by the lock of its share.</summary>
    internal sealed class Reservation(MemoryShare share, long bytes, ICallTransport? holder) : IDisposable
    {
        public long Bytes { get; set; } = bytes;

        public ICallTransport? Holder => holder;

        public TaskCompletionSource? Granted { get; init; }

        public (long Finish, long Number) Tag { get; set; }

        public LinkedListNode<Reservation>? Place { get; set; }

        public bool IsAborted { get; set; }

        /// <summary>Releases half of the memory.</summary>
        public void Halve() => share.Halve(this);

        public void Dispose() => share.Release(this);
    }
}
