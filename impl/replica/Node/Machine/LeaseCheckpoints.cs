using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Vigil.Api.Peers;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>
/// The time left of long leases as far as the log tells, which every member tracks for the case that it leads. Used by
/// the node's loop only.
/// </summary>
/// <remarks>
/// <para>
/// A lease's time is known from its grant or from a checkpoint, until the log says that it was renewed. It is counted
/// from when this member applies the entry, so it is never less than the leader's. A stored log can have terms whose
/// leader renewed leases without an entry, so all times are forgotten after a term without a checkpoint.
/// </para>
/// <para>
/// An embedded store has a <see cref="Clock"/>. It counts each time from the date in the entry, so that the time also
/// runs down while the store is closed. To it, every lease is long.
/// </para>
/// </remarks>
/// <param name="store">The store with the leases.</param>
/// <param name="grace">See <see cref="NodeOptions.LeaseGrace"/>.</param>
/// <param name="time">The monotonic clock.</param>
internal sealed class LeaseCheckpoints(WatchableStore store, TimeSpan grace, TimeProvider time)
{
    /// <summary>The date of a time that a server wrote. Such a time doesn't run down until it is dated.</summary>
    private const long Undated = long.MaxValue;

    private readonly LeaseTable<KnownTime> _times = new(store.Scale);
    private bool _hasCheckpoint;

    /// <summary>The size of one known time.</summary>
    public static int RowBytes => Unsafe.SizeOf<KnownTime>();

    /// <summary>The source of dates; null on a server, which ignores them.</summary>
    public LeaseClock? Clock { get; init; }

    /// <summary>The memory that the known times hold.</summary>
    public long MemoryBytes => _times.MemoryBytes;

    /// <summary>The term of the last applied entry.</summary>
    public long Term { get; private set; }

    /// <summary>Whether the time of no lease is known.</summary>
    public bool IsEmpty => _times.Count == 0;

    /// <summary>The leases whose time is known; it is negative once it has run out.</summary>
    public IEnumerable<(LeaseInfo Lease, TimeSpan Left, bool IsExtended)> Known =>
        _times.Select(one => (one.Lease.Info, LeftOf(one), one.IsExtended));

    /// <summary>The form of a lease's time in the log.</summary>
    public static LeaseTime Write(Core.Lease lease, TimeSpan left, bool isExtended) => new()
    {
        Id = lease.Id,
        Grant = lease.Grant,
        Milliseconds = RoundUp(left),
        Extended = isExtended,
    };

    /// <summary>Whether leases with this TTL have checkpoints. Thread-safe.</summary>
    public bool IsLong(long seconds) => seconds > (Clock is null ? grace.TotalSeconds : 0);

    /// <summary>Whether the time of a lease is known.</summary>
    public bool Contains(long id) => _times.Find(id) is not null;

    /// <summary>Whether the log has a date for a lease, from which its time left follows within a tolerance.</summary>
    public bool IsDated(long id, TimeSpan left, TimeSpan tolerance) => Clock is not null
        && _times.Find(id) is { Since: not Undated } known && (LeftOf(known) - left).Duration() <= tolerance;

    /// <summary>Shortens each lease whose time is known to that time.</summary>
    public void Limit(Lessor lessor)
    {
        foreach (var (lease, left, _) in Known)
        {
            lessor.Limit(lease, left);
        }
    }

    /// <summary>Notes the term of an entry, before it is applied.</summary>
    public void Follow(long term)
    {
        if (term == Term)
        {
            return;
        }

        if (!_hasCheckpoint)
        {
            _times.Clear();
        }

        (Term, _hasCheckpoint) = (term, false);
    }

    /// <summary>Notes a command that was applied, if it granted or revoked a lease.</summary>
    public void Apply(StoreCommand command, CommandResult result)
    {
        if (result.Value is LeaseGrantResult { Lease: var lease } && IsLong(lease.Seconds) && Clock is null)
        {
            Set(lease, time.GetTimestamp(), TimeSpan.FromSeconds(lease.Seconds), isExtended: false);
        }
        else if (result.Value is LeaseRevokeResult && command is RevokeLeaseCommand revoke)
        {
            _times.Remove(revoke.Id);
        }
    }

    /// <summary>Applies a checkpoint.</summary>
    /// <returns>False if it has no effect, since the leader of another term made it.</returns>
    public bool Apply(LeaseTimes checkpoint)
    {
        if (checkpoint.Term != Term)
        {
            return false;
        }

        // A server has taken over the directory. It renews short leases without an entry, and writes the others anew.
        if (Clock is not null && checkpoint.UtcTicks == 0 && !_hasCheckpoint)
        {
            _times.Clear();
        }

        _hasCheckpoint = true;
        Take(checkpoint.Times.Select(KeptTime.Of), checkpoint.UtcTicks);
        _times.Remove(checkpoint.Renewed);
        if (checkpoint.RenewedSeconds > 0)
        {
            _times.RemoveAll(one => one.Lease.Seconds == checkpoint.RenewedSeconds);
        }

        return true;
    }

    /// <summary>The current times for the head of a snapshot; null if there are none.</summary>
    public KeptTimes? Keep() => IsEmpty && !_hasCheckpoint
        ? null
        : new KeptTimes(
            _hasCheckpoint ? Term : 0,
            [.. _times.Select(one => new KeptTime(one.Id, one.Lease.Grant, RoundUp(LeftOf(one)), one.IsExtended))],
            IsEmpty ? 0 : Clock?.Now ?? 0);

    /// <summary>Replaces the times with those of a snapshot, whose store is installed.</summary>
    /// <param name="kept">What <see cref="Keep"/> returned.</param>
    /// <param name="term">The snapshot's term.</param>
    public void Replace(KeptTimes? kept, long term)
    {
        _times.Clear();
        (Term, _hasCheckpoint) = (term, kept?.Term == term);
        Take(kept?.Times ?? [], kept?.UtcTicks ?? 0);
    }

    private static long RoundUp(TimeSpan left) => (long)Math.Ceiling(left.TotalMilliseconds);

    private TimeSpan LeftOf(KnownTime known) => known.Left - (Clock is null
        ? time.GetElapsedTime(known.Since)
        : TimeSpan.FromTicks(Math.Max(0, Clock.Now - known.Since)));

    private void Set(LeaseInfo lease, long since, TimeSpan left, bool isExtended) =>
        _times.Set(new KnownTime(Core.Lease.Of(lease), since, left, isExtended));

    private void Take(IEnumerable<KeptTime> times, long date)
    {
        var since = Clock is null ? time.GetTimestamp() : date == 0 ? Undated : date;
        foreach (var one in times)
        {
            if (store.FindGrant(one.Id) is { } lease && lease.Grant == one.Grant && IsLong(lease.Seconds)
                && !HasLaterDate(one.Id, since))
            {
                var left = TimeSpan.FromMilliseconds(Math.Clamp(one.Milliseconds, 0, 1000 * lease.Seconds));
                Set(lease, since, left, one.IsExtended);
            }
        }

        // A wrong date is only carried into the next run for as long as a lease depends on it.
        if (!IsEmpty)
        {
            Clock?.Reach(date);
        }
    }

    /// <summary>The entries of concurrent renewals can reach the log in any order.</summary>
    private bool HasLaterDate(long id, long date) =>
        Clock is not null && _times.Find(id) is { Since: not Undated and var known } && known > date;

    /// <summary>The time that a lease had left at a timestamp, or at a date of the <see cref="Clock"/>.</summary>
    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    private readonly record struct KnownTime(Core.Lease Lease, long Since, TimeSpan Left, bool IsExtended) : ILeaseRow
    {
        public long Id => Lease.Id;
    }
}
