using Vigil.Core;

namespace Vigil.Sim.Harness;

/// <summary>Adds up the counters of stores.</summary>
internal static class StoreStatsSum
{
    /// <summary>Adds the counters of another store, which ran before or concurrently; null for none.</summary>
    public static StoreStats After(this StoreStats now, StoreStats? before) => before is null
        ? now
        : now with
        {
            CaughtUpTotal = now.CaughtUpTotal + before.CaughtUpTotal,
            BlockedTotal = now.BlockedTotal + before.BlockedTotal,
            PassedTotal = now.PassedTotal + before.PassedTotal,
            GivenUpTotal = now.GivenUpTotal + before.GivenUpTotal,
            StarvedTotal = now.StarvedTotal + before.StarvedTotal,
            LockedFileReadsTotal = now.LockedFileReadsTotal + before.LockedFileReadsTotal,
            CopiedBytesPeak = Math.Max(now.CopiedBytesPeak, before.CopiedBytesPeak),
            BufferedBytesPeak = Math.Max(now.BufferedBytesPeak, before.BufferedBytesPeak),
        };
}
