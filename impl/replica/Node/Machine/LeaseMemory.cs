using System.Runtime.CompilerServices;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>Counts the memory that a node holds or sets aside for leases, as a part of its lessor's memory.</summary>
/// <remarks>
/// No request is admitted for a checkpoint or a snapshot, so their memory is set aside from the grant on. A copy that
/// is larger than its share counts with its real size. Only the node's loop reports; any thread may count.
/// </remarks>
internal sealed class LeaseMemory
{
    /// <summary>The most bytes of a lease in a checkpoint, in the Raft log and again in the WAL's buffer.</summary>
    private const int CheckpointBytes = 2 * 32;

    private static readonly int SnapshotBytes = Unsafe.SizeOf<Lease>() + Unsafe.SizeOf<KeptTime>();

    private long _timeBytes;
    private long _extendedBytes;
    private long _latestBytes;
    private long _nextBytes;

    public LeaseMemory(Lessor lessor) => lessor.CountNodeBytes = CountBytes;

    /// <summary>Reports the memory of the known times, and of the leases that this leader has extended.</summary>
    public void Report(long timeBytes, long extendedBytes)
    {
        Volatile.Write(ref _timeBytes, timeBytes);
        Volatile.Write(ref _extendedBytes, extendedBytes);
    }

    /// <summary>Reports the snapshot that is about to be saved.</summary>
    public void ReportNext(MemberSnapshot snapshot) => Volatile.Write(ref _nextBytes, SizeOf(snapshot));

    /// <summary>Reports the snapshot that stays in memory until the next snapshot is saved.</summary>
    public void ReportLatest(MemberSnapshot snapshot)
    {
        Volatile.Write(ref _latestBytes, SizeOf(snapshot));
        Volatile.Write(ref _nextBytes, 0);
    }

    private static long SizeOf(MemberSnapshot snapshot) =>
        ((long)snapshot.Store.Metadata.Leases.Count * Unsafe.SizeOf<Lease>())
        + (snapshot.Times?.Times.MemoryBytes ?? 0);

    private long CountBytes(long leases) =>
        Math.Max(Volatile.Read(ref _timeBytes), leases * LeaseCheckpoints.RowBytes)
        + Volatile.Read(ref _extendedBytes)
        + Math.Max(Volatile.Read(ref _latestBytes), leases * SnapshotBytes)
        + Math.Max(Volatile.Read(ref _nextBytes), leases * SnapshotBytes)
        + (leases * CheckpointBytes);
}
