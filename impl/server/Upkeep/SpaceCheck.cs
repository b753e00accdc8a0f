using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Server.Upkeep;

/// <summary>
/// Decides whether a member has room for a write: in its quota, in its memory budget, and on its disk. Raises its
/// NOSPACE alarm if not, and disarms it when there is room again. Thread-safe.
/// </summary>
/// <remarks>An alarm that an operator has raised while there was room stays, until the member is restarted.</remarks>
internal sealed class SpaceCheck(LocalMember member)
{
    /// <summary>
    /// How much memory a member may need for each byte of what its store keeps there: a start, a backup and the
    /// transfer of a snapshot hold further copies of the index.
    /// </summary>
    public const int MemoryPerByte = 3;

    /// <summary>The share of a limit, in tenths, up to which the data must have shrunk to end the alarm.</summary>
    private const int RoomTenths = 9;

    /// <summary>The bytes of a disk that are kept free for deletes and compactions; at most a quarter.</summary>
    private const long ReserveBytes = 256 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>The size of the write that was last refused; -1 if there was room since.</summary>
    private long _refused = -1;
    private Action? _onFirstRefusal;
    private volatile bool _isDiskFull;

    /// <summary>Reads the free and the total bytes of the member's disk; null if they are unknown.</summary>
    public Func<(long Free, long Total)>? ReadDisk { get; set; }

    /// <summary>Called before this member proposes to disarm its alarm. For the simulation.</summary>
    public Action? OnRoom { get; set; }

    private long MemoryBytes => member.Cluster is MemoryCluster ? member.Store.SizeBytes : member.Store.IndexBytes;

    /// <summary>Calls <paramref name="run"/> to start <see cref="RunAsync"/> once there is a need.</summary>
    public void Begin(Action run)
    {
        if (ReadDisk is null)
        {
            _onFirstRefusal = run;
        }
        else
        {
            run();
        }
    }

    /// <summary>Whether a write fits. If it does not, the alarm is raised.</summary>
    public bool TryAdmit(long bytes)
    {
        if (!_isDiskFull && Fits(bytes, tenths: 10))
        {
            return true;
        }

        Interlocked.Exchange(ref _refused, bytes);
        member.Cluster.RaiseNoSpace();
        Interlocked.Exchange(ref _onFirstRefusal, null)?.Invoke();
        return false;
    }

    /// <summary>Watches the disk and the alarm until it is cancelled.</summary>
    public async Task RunAsync(TimeProvider time, CancellationToken ending)
    {
        while (true)
        {
            await LongTimers.DelayAsync(Interval, time, ending);
            var (free, total) = ReadDisk?.Invoke() ?? (long.MaxValue, 0);
            var reserve = Math.Min(ReserveBytes, total / 4);
            _isDiskFull = free < reserve;
            if (_isDiskFull)
            {
                // A follower's disk fills without any write of its own clients.
                member.Cluster.RaiseNoSpace();
            }

            var id = member.Identity.MemberId;
            if (!member.Alarms.IsRaised(id, AlarmType.Nospace))
            {
                continue;
            }

            var refused = Interlocked.Read(ref _refused);
            if (free < 2 * reserve || !Fits(Math.Max(0, refused), RoomTenths))
            {
                Interlocked.CompareExchange(ref _refused, 0, -1);
            }
            else if ((refused >= 0 || member.Alarms.IsRecovered(id, AlarmType.Nospace)) && await TryDisarmAsync(ending))
            {
                Interlocked.CompareExchange(ref _refused, -1, refused);
            }
        }
    }

    private bool Fits(long bytes, int tenths)
    {
        var (quota, budget) = (member.Limits.QuotaBytes, member.Limits.MemoryBudgetBytes);
        return (quota <= 0 || member.Store.SizeBytes + bytes <= quota - (quota / 10 * (10 - tenths)))
            && (budget <= 0 || MemoryPerByte * (MemoryBytes + bytes) <= budget / 10 * tenths);
    }

    private async Task<bool> TryDisarmAsync(CancellationToken ending)
    {
        var request = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Deactivate,
            MemberID = member.Identity.MemberId,
            Alarm = AlarmType.Nospace,
        };
        try
        {
            OnRoom?.Invoke();
            await member.Cluster.AlarmAsync(request, ending);
            return true;
        }
        catch (RpcException)
        {
            // Not committed: the next look tries again.
            return false;
        }
    }
}
