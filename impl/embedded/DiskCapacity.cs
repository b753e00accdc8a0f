using Vigil.Core;
using Vigil.Replica;
using Vigil.Storage;

namespace Vigil.Embedded;

/// <summary>Admits growth only while the disk has room to delete all keys, compact, and open again.</summary>
/// <remarks>
/// Unlike a server, the store raises no alarm, so it accepts a write as soon as the write fits. Thread-safe.
/// </remarks>
/// <param name="store">The store.</param>
/// <param name="disk">The store's disk.</param>
internal sealed class DiskCapacity(WatchableStore store, DiskSpace disk)
{
    /// <summary>Guards the fields below. The store's lock is taken while it is held.</summary>
    private readonly object _gate = new();
    private long _pendingBytes;

    /// <summary>The bytes that may be admitted before the next measurement.</summary>
    private long _unmeasuredBytes;

    /// <summary>Reserves space until <see cref="Release"/>, or returns the cause and the remedy.</summary>
    public string? TryReserve(Growth growth)
    {
        lock (_gate)
        {
            // A write that is alone in its batch takes a whole sector of the WAL.
            _unmeasuredBytes -= growth.DiskBytes + SegmentHeader.SectorBytes;
            if (_unmeasuredBytes < 0)
            {
                if (FindShortage(_pendingBytes + growth.DiskBytes) is { } shortage)
                {
                    return shortage;
                }

                _unmeasuredBytes = disk.ReserveBytes / 8;
            }

            _pendingBytes += growth.DiskBytes;
            return null;
        }
    }

    /// <summary>Ends a reservation, after its write was applied or has failed.</summary>
    public void Release(Growth growth)
    {
        lock (_gate)
        {
            _pendingBytes -= growth.DiskBytes;
        }
    }

    private string? FindShortage(long addedBytes)
    {
        var free = disk.FreeBytes;
        var needed = SpaceCheck.RecoveryBytes(store.Segments.Measure(), disk, store.Scale) + addedBytes;
        return free >= needed
            ? null
            : $"The disk has {ByteCount.Format(free)} free, and the store needs {ByteCount.Format(needed)}. Free"
                + " some disk space, or shrink the store and call DefragmentAsync.";
    }
}
