using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>
/// Decides whether a member has room for a write: in its quota, in its memory budget, and on its disk. Raises its
/// NOSPACE alarm if not, and disarms it when there is room again. Thread-safe.
/// </summary>
/// <remarks>An alarm that an operator has raised while there was room stays, until the member is restarted.</remarks>
internal sealed class SpaceCheck(LocalMember member)
{
    /// <summary>The share of a limit, in tenths, up to which the data must have shrunk to end the alarm.</summary>
    private const int RoomTenths = 9;

    /// <summary>The bytes of a disk that are kept free for deletes and compactions; at most a quarter.</summary>
    private const long ReserveBytes = 256 << 20;

    /// <summary>The most bytes by which a full store grows for the writes that lead to deletes.</summary>
    private const long MaxExcessBytes = 4 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>Orders a request for the alarm and the look that notices its end.</summary>
    private readonly object _gate = new();

    /// <summary>The size of the write that was last refused; -1 if there was room since, or the alarm ended.</summary>
    private long _refused = -1;

    /// <summary>Whether this member has asked for its alarm, and has not seen it since.</summary>
    private bool _isRequested;

    /// <summary>Whether the disk has less than its reserve free, and whether it has less than twice that.</summary>
    private volatile bool _isDiskFull;
    private volatile bool _isDiskLow;

    /// <summary>The bytes that may be admitted before the disk is measured again.</summary>
    private long _unmeasuredBytes;

    /// <summary>The least size at which a write has exceeded the limits; the maximum while there is room.</summary>
    private long _fullBytes = long.MaxValue;

    /// <summary>The member's disk; null if its space is not managed. Set before the member runs.</summary>
    public DiskSpace? Disk { get; set; }

    /// <summary>Called before this member proposes to disarm its alarm. For the simulation.</summary>
    public Action? OnRoom { get; set; }

    /// <summary>Whether the alarm is raised for lack of room, and there is room again.</summary>
    public bool IsAlarmOver => Interlocked.Read(ref _refused) is >= 0 and var refused && IsRaised && HasRoom(refused);

    private bool IsRaised => member.Alarms.IsRaised(member.Identity.MemberId, AlarmType.Nospace);

    /// <summary>Entries of earlier versions don't say who raised the alarm, so any recovered alarm ends too.</summary>
    private bool EndsByItself => member.Alarms.ListAutomatic().Contains(member.Identity.MemberId)
        || member.Alarms.IsRecovered(member.Identity.MemberId, AlarmType.Nospace);

    /// <summary>Whether a write may add data. If the quota or the disk has no room for it, raises the alarm.</summary>
    /// <remarks>
    /// Another member's alarm must not raise this member's: otherwise the alarms would come back while an operator
    /// disarms them one by one.
    /// </remarks>
    public bool TryAdmit(long bytes)
    {
        // Fast writers can fill a small disk between two periodic measurements.
        if (Disk is { } disk && Interlocked.Add(ref _unmeasuredBytes, -bytes) < 0)
        {
            Interlocked.Exchange(ref _unmeasuredBytes, disk.ReserveBytes / 4);
            NoteDisk(disk.FreeBytes - (2 * bytes), disk.TotalBytes);
        }

        if (_isDiskFull || !FitsInQuota(bytes, tenths: 10))
        {
            Raise(bytes);
            return false;
        }

        if (member.Alarms.IsNoSpace)
        {
            return false;
        }

        Volatile.Write(ref _fullBytes, long.MaxValue);
        return true;
    }

    /// <summary>Whether a full store admits a write from its <see cref="SpaceReserve"/>.</summary>
    /// <remarks>A compaction renews the reserve. An alarm that only an operator has raised admits nothing.</remarks>
    public bool MayExceed(long bytes, ServerCallContext call)
    {
        var isRaised = member.Alarms.IsNoSpace;
        if (!SpaceReserve.IsAskedBy(call) || (isRaised && member.Alarms.ListAutomatic().Count == 0))
        {
            return false;
        }

        if (!isRaised)
        {
            Raise(bytes);
        }

        var size = member.Store.SizeBytes;
        var full = Math.Min(size, Volatile.Read(ref _fullBytes));
        Volatile.Write(ref _fullBytes, full);
        var quota = member.Limits.QuotaBytes > 0 ? member.Limits.QuotaBytes : long.MaxValue;
        return size + bytes - full <= Math.Min(Math.Min(MaxExcessBytes, quota), Disk?.TotalBytes / 32 ?? quota);
    }

    /// <summary>Creates the error for a write that doesn't fit in memory. A full store raises the alarm.</summary>
    public RpcException Reject(MemoryShortage shortage, Growth growth)
    {
        if (shortage.IsFull && growth.Items > 0)
        {
            Raise(bytes: 0);
        }

        return (shortage.IsFull ? EtcdErrors.NoSpace : EtcdErrors.RequestTooManyRequests).ToException();
    }

    /// <summary>Watches the disk of a durable member, and its alarm, until it is cancelled.</summary>
    /// <param name="readDisk">Reads the free and the total bytes of the disk.</param>
    /// <param name="time">The clock.</param>
    /// <param name="ending">Ends it.</param>
    public async Task RunAsync(Func<(long Free, long Total)> readDisk, TimeProvider time, CancellationToken ending)
    {
        while (true)
        {
            await LongTimers.DelayAsync(Interval, time, ending);
            var (free, total) = readDisk();
            NoteDisk(free, total);
            if (_isDiskFull || !member.Budget.UsesAtMost(tenths: 10))
            {
                // A follower fills without any write of its own clients.
                Raise(bytes: 0);
            }

            ForgetIfDisarmed();
            if (IsRaised && (!HasRoom(0) || EndsByItself))
            {
                Interlocked.CompareExchange(ref _refused, 0, -1);
            }

            await DisarmAsync();
        }
    }

    /// <summary>Proposes to disarm the alarm, if it is over.</summary>
    public async Task DisarmAsync()
    {
        if (!IsAlarmOver)
        {
            return;
        }

        var request = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Deactivate,
            MemberID = member.Identity.MemberId,
            Alarm = AlarmType.Nospace,
        };
        var refused = Interlocked.Exchange(ref _refused, -1);
        try
        {
            OnRoom?.Invoke();
            await member.Cluster.AlarmAsync(request, CancellationToken.None);
        }
        catch (RpcException)
        {
            // Not committed: the next look tries again.
            Interlocked.CompareExchange(ref _refused, refused, -1);
        }
    }

    /// <summary>The free bytes that a store needs to delete all keys, save a snapshot and rewrite a segment.</summary>
    public static long RecoveryBytes(StoreFootprint store, DiskSpace disk, StoreScale scale)
    {
        var segmentBytes = Math.Min(store.FileBytes, Math.Min(scale.SegmentBytes, 2 * disk.StepBytes));
        return store.SnapshotBytes + store.TombstoneBytes + segmentBytes + (2 * disk.ReserveBytes);
    }

    private void NoteDisk(long free, long total)
    {
        var reserve = Math.Min(ReserveBytes, total / 4);
        var recovery = Disk is { } disk ? RecoveryBytes(member.Store.Segments.Measure(), disk, member.Store.Scale) : 0;
        var needed = Math.Max(reserve, recovery);
        (_isDiskFull, _isDiskLow) = (free < needed, free < needed + reserve);
    }

    private void Raise(long bytes)
    {
        lock (_gate)
        {
            _isRequested = true;
            Interlocked.Exchange(ref _refused, bytes);
        }

        member.Cluster.RaiseNoSpace();
    }

    /// <summary>Once somebody else has disarmed the alarm, the next one may be an operator's.</summary>
    private void ForgetIfDisarmed()
    {
        lock (_gate)
        {
            if (IsRaised)
            {
                _isRequested = false;
            }
            else if (!_isRequested)
            {
                Interlocked.Exchange(ref _refused, -1);
            }
        }
    }

    private bool HasRoom(long bytes) =>
        !_isDiskLow && FitsInQuota(bytes, RoomTenths) && member.Budget.UsesAtMost(RoomTenths);

    /// <remarks>
    /// The keys that were deleted at the compacted revision stay until a later revision is compacted, which takes a
    /// write. They don't count, or an emptied store would stay full.
    /// </remarks>
    private bool FitsInQuota(long bytes, int tenths)
    {
        var quota = member.Limits.QuotaBytes;
        var excess = quota <= 0 ? 0 : member.Store.SizeBytes + bytes - (quota - (quota / 10 * (10 - tenths)));
        return excess <= 0 || excess <= member.Store.Segments.CountCompactedTombstones().TombstoneBytes;
    }
}
