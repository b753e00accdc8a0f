namespace Vigil.Sim.Engine;

/// <summary>The faults of a disk, apart from crashes. By default there are none.</summary>
internal sealed record DiskFaults
{
    /// <summary>A disk without faults.</summary>
    public static DiskFaults None { get; } = new();

    /// <summary>
    /// The percentage of writes, creations, renamings and deletions that fail; part of a write may be done.
    /// </summary>
    public int FailWritePercent { get; init; }

    /// <summary>The percentage of reads that fail.</summary>
    public int FailReadPercent { get; init; }

    /// <summary>The percentage of syncs, of a file or of the names, that fail.</summary>
    public int FailSyncPercent { get; init; }

    /// <summary>
    /// Whether a failed sync of a file drops the pages that it could not write: they stay readable and count as
    /// clean, so that the next sync succeeds without writing them.
    /// </summary>
    public bool DropsAfterFailedSync { get; init; } = true;

    /// <summary>The percentage of syncs that take <see cref="SlowSync"/>.</summary>
    public int SlowSyncPercent { get; init; }

    /// <summary>How long a slow sync takes, by the process's clock.</summary>
    public TimeSpan SlowSync { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The percentage of writes and syncs of a file that hang for <see cref="Hang"/>.</summary>
    public int HangPercent { get; init; }

    /// <summary>
    /// How long a call hangs, by the process's clock; <see cref="Timeout.InfiniteTimeSpan"/> for as long as the process
    /// lives.
    /// </summary>
    public TimeSpan Hang { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The maximum total size of all files, in bytes; writes that would exceed it fail. Null for no limit.
    /// </summary>
    public long? CapacityBytes { get; init; }

    /// <summary>The percentage of synchronous reads that fail as an allocation does: for lack of memory.</summary>
    public int NoMemoryPercent { get; init; }

    /// <summary>The one call that fails, numbered from 0 as in <see cref="DiskImage.Calls"/>; null for none.</summary>
    /// <remarks>For tests that let each call fail in turn.</remarks>
    public int? FailCall { get; init; }
}
