using Vigil.Api.Peers;
using Vigil.Core;

namespace Vigil.Server.Node.Machine;

/// <summary>
/// The time left of long leases as far as the log tells, which every member tracks for the case that it leads. Used by
/// the node's loop only.
/// </summary>
/// <remarks>
/// A lease's time is known from its grant or from a checkpoint, until the log says that it was renewed. It is counted
/// from when this member applies the entry, so it is never less than the leader's. Earlier builds renew leases without
/// an entry, so all times are forgotten after a term without a checkpoint.
/// </remarks>
/// <param name="store">The store with the leases.</param>
/// <param name="grace">See <see cref="NodeOptions.LeaseGrace"/>.</param>
/// <param name="time">The monotonic clock.</param>
internal sealed class LeaseCheckpoints(WatchableStore store, TimeSpan grace, TimeProvider time)
{
    private readonly Dictionary<long, (LeaseInfo Lease, long Since, TimeSpan Left, bool IsExtended)> _times = [];
    private bool _hasCheckpoint;

    /// <summary>The term of the last applied entry.</summary>
    public long Term { get; private set; }

    /// <summary>Whether the time of no lease is known.</summary>
    public bool IsEmpty => _times.Count == 0;

    /// <summary>The leases whose time is known; it is negative once it has run out.</summary>
    public IEnumerable<(LeaseInfo Lease, TimeSpan Left, bool IsExtended)> Known =>
        _times.Values.Select(one => (one.Lease, one.Left - time.GetElapsedTime(one.Since), one.IsExtended));

    /// <summary>The form of a lease's time in the log and in snapshots, rounded up.</summary>
    public static LeaseTime Write(LeaseInfo lease, TimeSpan left, bool isExtended) => new()
    {
        Id = lease.Id,
        Grant = lease.Grant,
        Milliseconds = (long)Math.Ceiling(left.TotalMilliseconds),
        Extended = isExtended,
    };

    /// <summary>Whether leases with this TTL have checkpoints. Thread-safe.</summary>
    public bool IsLong(long seconds) => seconds > grace.TotalSeconds;

    /// <summary>Whether the time of a lease is known.</summary>
    public bool Contains(long id) => _times.ContainsKey(id);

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
        if (result.Value is LeaseGrantResult { Lease: var lease } && IsLong(lease.Seconds))
        {
            _times[lease.Id] = (lease, time.GetTimestamp(), TimeSpan.FromSeconds(lease.Seconds), IsExtended: false);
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

        _hasCheckpoint = true;
        Take(checkpoint.Times);
        _times.Remove(checkpoint.Renewed);
        if (checkpoint.RenewedSeconds > 0)
        {
            foreach (var (id, _) in _times.Where(one => one.Value.Lease.Seconds == checkpoint.RenewedSeconds))
            {
                _times.Remove(id);
            }
        }

        return true;
    }

    /// <summary>The current times for the head of a snapshot; null if there are none.</summary>
    public LeaseTimes? Keep() => IsEmpty && !_hasCheckpoint
        ? null
        : new LeaseTimes
        {
            Term = _hasCheckpoint ? Term : 0,
            Times = { Known.Select(static one => Write(one.Lease, one.Left, one.IsExtended)) },
        };

    /// <summary>Replaces the times with those of a snapshot, whose store is installed.</summary>
    /// <param name="kept">What <see cref="Keep"/> returned.</param>
    /// <param name="term">The snapshot's term.</param>
    public void Replace(LeaseTimes? kept, long term)
    {
        _times.Clear();
        (Term, _hasCheckpoint) = (term, kept?.Term == term);
        Take(kept?.Times ?? []);
    }

    private void Take(IEnumerable<LeaseTime> times)
    {
        foreach (var one in times)
        {
            if (store.FindGrant(one.Id) is { } lease && lease.Grant == one.Grant)
            {
                var left = TimeSpan.FromMilliseconds(Math.Clamp(one.Milliseconds, 0, 1000 * lease.Seconds));
                _times[one.Id] = (lease, time.GetTimestamp(), left, one.Extended);
            }
        }
    }
}
