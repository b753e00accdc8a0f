using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>Decides how a store continues after a restore or a forced cluster, which may have lost writes.</summary>
/// <remarks>
/// The store skips to a revision that it takes from the clock, which counts 100,000 revisions per second since 2025. If
/// no history sustains that rate, the revision is above all that were lost, even if the same backup was restored
/// before. It has at most 14 digits until 2056. That is the precision with which Lua writes numbers.
/// </remarks>
internal static class NewHistory
{
    /// <summary>The number of revisions that are skipped at least if the store is ahead of the clock.</summary>
    private const long MinSkipped = 1_000_000_000;

    /// <summary>The first revision with 15 digits.</summary>
    private const long FirstLongRevision = 100_000_000_000_000;

    private static readonly DateTimeOffset Origin = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Creates the content of the log entry.</summary>
    /// <param name="time">The wall clock.</param>
    /// <param name="current">The store's revision before the entry, or an upper bound of it.</param>
    public static RevisionSkip Propose(TimeProvider time, long current)
    {
        // Stores with longer revisions count microseconds since 1970, which stay below 2^53 until the year 2255.
        var now = time.GetUtcNow();
        var clock = current < FirstLongRevision
            ? (now - Origin).Ticks / (10 * TimeSpan.TicksPerMicrosecond)
            : (now - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

        // A clock that is behind is advanced in whole steps, so that two restores still get different revisions.
        var steps = clock > current + 1 ? 0 : ((current - clock) / MinSkipped) + 2;
        return new() { Revision = clock + (steps * MinSkipped) };
    }

    /// <summary>The revision at which the store continues.</summary>
    /// <remarks>Stored entries are applied again at a start, so the method must not change.</remarks>
    public static long FirstRevision(RevisionSkip skip, long current) =>
        skip.Revision > Math.Max(current + 1, MinSkipped) && skip.Revision < 1L << 53
            ? skip.Revision
            : current + MinSkipped;

    /// <summary>Names an epoch after the proposal that begins it, whose sequence is different in each run.</summary>
    public static long EpochOf(ulong origin, ulong sequence) => (long)((origin ^ sequence) & long.MaxValue);
}
