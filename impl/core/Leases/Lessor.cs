using Vigil.Seams;
using Vigil.Seams.Hosting;

namespace Vigil.Core;

/// <summary>Tracks the remaining time of leases and revokes expired leases.</summary>
/// <remarks>
/// <para>This type is thread-safe.</para>
/// <para>
/// The store records which leases exist, but not their remaining time. In a cluster, only the leader tracks that time.
/// A new leader gives every lease its full time to live plus an election timeout, unless the server has a checkpoint of
/// the remaining time. A lease can therefore last longer than its time to live, but it never expires early.
/// </para>
/// <para>The store raises every time to live to at least 2 seconds.</para>
/// <para>
/// A lessor does no background work. Call <see cref="ExpireDue"/> after the time that <see cref="UntilDue"/> returns,
/// or use <see cref="LeaseExpiry"/>. Based on etcd's <c>server/lease/lessor.go</c>.
/// </para>
/// </remarks>
public sealed class Lessor
{
    /// <summary>The time that a new lessor adds to existing leases.</summary>
    private static readonly TimeSpan Extension = TimeSpan.FromSeconds(1);

    private readonly WatchableStore _store;
    private readonly TimeProvider _time;
    private readonly IEntropy _entropy;

    /// <summary>Guards the two fields below. Taken before the store's lock, never after it.</summary>
    private readonly object _gate = new();
    private readonly LeaseTable<Timed> _deadlines;

    /// <summary>The same leases as in <see cref="_deadlines"/>, by deadline.</summary>
    private readonly SortedRows<Queued> _queue;

    /// <summary>
    /// Initializes a new instance of the <see cref="Lessor"/> class. A store must have only one lessor.
    /// </summary>
    /// <param name="store">The store that contains the leases.</param>
    /// <param name="time">The time provider. The lessor uses only its monotonic clock, not its wall clock.</param>
    /// <remarks>The leases that the store already has get their full time to live.</remarks>
    public Lessor(WatchableStore store, TimeProvider time)
        : this(store, time, (IEntropy?)IProcessSeams.Current ?? new OsEntropy())
    {
    }

    /// <inheritdoc cref="Lessor(WatchableStore, TimeProvider)"/>
    /// <param name="store">The store that contains the leases.</param>
    /// <param name="time">The time provider.</param>
    /// <param name="entropy">The random source that generates lease IDs.</param>
    public Lessor(WatchableStore store, TimeProvider time, IEntropy entropy)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(time);
        ArgumentNullException.ThrowIfNull(entropy);
        store.ThrowIfLogged();
        _store = store;
        _time = time;
        _entropy = entropy;
        _deadlines = new LeaseTable<Timed>(store.Scale);
        _queue = new SortedRows<Queued>(store.Scale);
        foreach (var lease in store.ListLeases())
        {
            Extend(lease, Extension);
        }
    }

    /// <summary>The memory that the deadlines hold, and that a node holds or sets aside for the leases.</summary>
    internal long MemoryBytes
    {
        get
        {
            lock (_gate)
            {
                return _deadlines.MemoryBytes + _queue.MemoryBytes + (CountNodeBytes?.Invoke(_deadlines.Count) ?? 0);
            }
        }
    }

    /// <summary>Counts a node's memory for a number of leases. It is set before other threads use the lessor.</summary>
    internal Func<long, long>? CountNodeBytes { get; set; }

    /// <summary>Raised on the caller's thread after a grant, whose deadline may be the next one.</summary>
    internal event Action? Granted;

    /// <summary>The number of leases whose time is tracked; never above the number of leases.</summary>
    internal int Measured
    {
        get
        {
            lock (_gate)
            {
                return _deadlines.Count;
            }
        }
    }

    /// <summary>Grants a lease.</summary>
    /// <param name="id">The ID of the lease, which must not be in use, or 0 to generate a random ID.</param>
    /// <param name="seconds">
    /// The time to live, in seconds. For the limits, see <see cref="WatchableStore.GrantLease"/>.
    /// </param>
    public Result<LeaseGrantResult> Grant(long id, long seconds)
    {
        while (true)
        {
            var result = Apply(new GrantLeaseCommand(id == 0 ? DrawId() : id, seconds), _store.Apply);
            if (id != 0 || result.Error != StoreError.LeaseExists)
            {
                return result.As<LeaseGrantResult>();
            }
        }
    }

    /// <summary>Revokes a lease and deletes its keys at a single revision.</summary>
    public Result<LeaseRevokeResult> Revoke(long id) =>
        Apply(new RevokeLeaseCommand(id), _store.Apply).As<LeaseRevokeResult>();

    /// <summary>Applies a command to the store, and tracks the time of a lease that it grants.</summary>
    /// <inheritdoc cref="WatchableStore.Apply" path="/exception"/>
    public CommandResult Apply(StoreCommand command) =>
        command is GrantLeaseCommand or RevokeLeaseCommand ? Apply(command, _store.Apply) : _store.Apply(command);

    /// <summary>Grants or revokes a lease, so that no other thread sees the lease without its deadline.</summary>
    /// <param name="command">The grant or the revocation.</param>
    /// <param name="execute">Applies the command to the store.</param>
    internal CommandResult Apply(StoreCommand command, Func<StoreCommand, CommandResult> execute)
    {
        CommandResult result;
        lock (_gate)
        {
            if (command is RevokeLeaseCommand revoke)
            {
                Forget(revoke.Id, revoke.Grant);
            }

            result = execute(command);
            if (result.Value is not LeaseGrantResult grant)
            {
                return result;
            }

            Extend(grant.Lease, TimeSpan.Zero);
        }

        Granted?.Invoke();
        return result;
    }

    /// <summary>
    /// Gives every lease its full time to live and <paramref name="more"/>. A new leader does this, because it
    /// doesn't know their remaining time.
    /// </summary>
    internal void Promote(TimeSpan more)
    {
        var leases = _store.ListLeases();
        lock (_gate)
        {
            _deadlines.Clear();
            _queue.Clear();
            foreach (var lease in leases)
            {
                Extend(lease, more);
            }
        }
    }

    /// <summary>Shortens the remaining time of a lease to <paramref name="left"/>, if it has more.</summary>
    internal void Limit(LeaseInfo lease, TimeSpan left)
    {
        lock (_gate)
        {
            if (LeftOf(lease.Id) > left)
            {
                Extend(lease, left - TimeSpan.FromSeconds(lease.Seconds));
            }
        }
    }

    /// <summary>The remaining time of a lease; zero or less if it has expired.</summary>
    internal TimeSpan LeftOf(long id)
    {
        lock (_gate)
        {
            return _deadlines.Find(id) is { } known ? _time.GetElapsedTime(Now(), known.Deadline) : default;
        }
    }

    /// <summary>
    /// Returns a lease that <see cref="TakeDue"/> returned but could not be revoked to the queue, unless it has ended
    /// or was renewed since.
    /// </summary>
    internal void Overdue(LeaseGrant lease)
    {
        if (_store.FindGrant(lease.Id)?.Grant != lease.Grant)
        {
            return;
        }

        lock (_gate)
        {
            if (_deadlines.Find(lease.Id) is null)
            {
                Track(new Timed(lease.Id, Now(), lease.Grant));
            }
        }
    }

    /// <summary>Stops tracking a lease that is being revoked.</summary>
    /// <param name="id">The ID of the lease.</param>
    /// <param name="grant">See <see cref="LeaseInfo.Grant"/>; 0 for the current one.</param>
    internal void Forget(long id, long grant = 0)
    {
        lock (_gate)
        {
            if (_deadlines.Find(id) is { } known && (grant == 0 || known.Grant == grant))
            {
                Untrack(known);
            }
        }
    }

    /// <summary>Renews a lease for its full time to live.</summary>
    /// <returns>The new remaining time in seconds, or 0 if the lease does not exist or has already expired.</returns>
    public long KeepAlive(long id)
    {
        if (_store.FindGrant(id) is not { } lease)
        {
            return 0;
        }

        lock (_gate)
        {
            // An expired lease can't be renewed, since its revocation may be under way.
            if (_deadlines.Find(id) is not { } known || known.Grant != lease.Grant || known.Deadline <= Now())
            {
                return 0;
            }

            Extend(lease, TimeSpan.Zero);
        }

        return lease.Seconds;
    }

    /// <summary>Gets a lease with its remaining time but without its keys; null if it does not exist.</summary>
    internal LeaseInfo? FindRemaining(long id) => WithTime(id, _store.FindGrant);

    /// <summary>Finds a lease by its ID.</summary>
    /// <returns>
    /// The lease with its keys and its remaining time, or <see langword="null"/> if the lease does not exist.
    /// </returns>
    public LeaseInfo? Find(long id) => Find(id, memory: null);

    /// <inheritdoc cref="WatchableStore.FindLease(long, IResponseMemory)"/>
    internal LeaseInfo? Find(long id, IResponseMemory? memory) => WithTime(id, one => _store.FindLease(one, memory));

    private LeaseInfo? WithTime(long id, Func<long, LeaseInfo?> find)
    {
        lock (_gate)
        {
            if (find(id) is not { } lease)
            {
                return null;
            }

            var left = _deadlines.Find(id) is { } known ? known.Deadline - Now() : 0;
            return lease with { RemainingSeconds = left > 0 ? left / _time.TimestampFrequency : -1 };
        }
    }

    /// <summary>Lists all leases by their deadline, the earliest first, and then by their grant.</summary>
    internal IReadOnlyList<LeaseInfo> ListByDeadline(IResponseMemory? memory = null)
    {
        var leases = _store.ListLeases(memory);
        lock (_gate)
        {
            // Leases that have expired and are being revoked are no longer tracked; they come first.
            return new LeaseList(
            [
                .. LeaseList.RowsOf(leases)
                    .OrderBy(lease => _deadlines.Find(lease.Id)?.Deadline ?? long.MinValue)
                    .ThenBy(static lease => lease.Grant),
            ]);
        }
    }

    /// <summary>Returns the time until the next lease expires.</summary>
    /// <returns>
    /// The time, which is zero if a lease has already expired, or <see langword="null"/> if there are no leases.
    /// </returns>
    public TimeSpan? UntilDue()
    {
        lock (_gate)
        {
            return _queue.Min?.Deadline is { } deadline
                ? _time.GetElapsedTime(Math.Min(Now(), deadline), deadline)
                : null;
        }
    }

    /// <summary>Revokes expired leases. Each revoked lease that has keys creates its own revision.</summary>
    /// <param name="leasesMax">The maximum number of leases to revoke in this call.</param>
    /// <returns>The number of revoked leases.</returns>
    public int ExpireDue(int leasesMax)
    {
        var due = TakeDue(leasesMax);
        foreach (var lease in due)
        {
            // If the lease was revoked meanwhile, this does nothing; a new lease with the same ID has another grant.
            var result = _store.Execute(new RevokeLeaseCommand(lease.Id, lease.Grant)).As<LeaseRevokeResult>();
            Invariant.Holds(
                result.IsOk || result.Error == StoreError.LeaseNotFound,
                "A revocation failed although the lease exists.");
        }

        return due.Count;
    }

    /// <summary>Returns the commands that revoke expired leases, for a store whose changes go through a log.</summary>
    /// <param name="leasesMax">The maximum number of commands.</param>
    /// <remarks>
    /// The lessor returns each lease once, and doesn't renew it afterward. Apply the commands on every replica.
    /// </remarks>
    public IReadOnlyList<RevokeLeaseCommand> TakeExpired(int leasesMax) =>
        TakeDue(leasesMax).ConvertAll(static lease => new RevokeLeaseCommand(lease.Id, lease.Grant));

    private long Now() => _time.GetTimestamp();

    /// <summary>Takes expired leases, which can't be renewed any more. The caller must revoke them.</summary>
    internal List<LeaseGrant> TakeDue(int leasesMax)
    {
        var due = new List<LeaseGrant>();
        lock (_gate)
        {
            var now = Now();
            while (due.Count < leasesMax && FindNext() is { } next && next.Deadline <= now)
            {
                Untrack(next);
                due.Add(new LeaseGrant(next.Id, next.Grant));
            }
        }

        return due;
    }

    /// <summary>Finds the lease that expires first.</summary>
    private Timed? FindNext() => _queue.Min is { } first ? _deadlines.Find(first.Id) : null;

    /// <summary>The number of leases to revoke before a pause.</summary>
    internal int LeasesAtOnce => _store.Scale.LeasesAtOnce;

    /// <summary>Sets the deadline of a lease. The caller holds the lock, or is the constructor.</summary>
    private void Extend(LeaseInfo lease, TimeSpan more)
    {
        var ticks = ((Int128)lease.Seconds * TimeSpan.TicksPerSecond) + more.Ticks;
        var length = ticks * _time.TimestampFrequency / TimeSpan.TicksPerSecond;
        var deadline = long.CreateSaturating(Now() + length);
        if (_deadlines.Find(lease.Id)?.Grant > lease.Grant)
        {
            // This lease has ended, and its ID was granted again.
            return;
        }

        Track(new Timed(lease.Id, deadline, lease.Grant));
    }

    private void Track(Timed lease)
    {
        if (_deadlines.Set(lease) is { } replaced)
        {
            _queue.Remove(replaced.Place);
        }

        _queue.Set(lease.Place, lease.Place);
    }

    private void Untrack(Timed lease)
    {
        _deadlines.Remove(lease.Id);
        _queue.Remove(lease.Place);
    }

    /// <summary>Draws an unused lease ID. Another grant may take it first; then another one must be drawn.</summary>
    internal long DrawId()
    {
        long high = _entropy.Next("lease.id", int.MaxValue);
        long low = _entropy.Next("lease.id", int.MaxValue);
        var id = (high << 31) | low | 1;
        while (_store.FindGrant(id) is not null)
        {
            id += 2;
        }

        return id;
    }

    /// <summary>The deadline of a lease, as a timestamp.</summary>
    private readonly record struct Timed(long Id, long Deadline, long Grant) : ILeaseRow
    {
        public Queued Place => new(Deadline, Id);
    }

    /// <summary>A place in the queue, which is ordered by deadline and then by ID.</summary>
    private readonly record struct Queued(long Deadline, long Id) : IComparable<Queued>
    {
        public int CompareTo(Queued other) =>
            Deadline == other.Deadline ? Id.CompareTo(other.Id) : Deadline.CompareTo(other.Deadline);
    }
}
