namespace Vigil.Sim.Audit;

/// <summary>The settings of members for which testing needs values other than the defaults.</summary>
internal enum Setting
{
    /// <summary>The interval of progress notifications, in milliseconds.</summary>
    ProgressMs,

    /// <summary>The number of log entries after which a member takes a snapshot.</summary>
    SnapshotCount,

    /// <summary>The number of revisions that a compaction removes in one batch.</summary>
    CompactionBatch,
}
