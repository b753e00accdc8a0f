using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>Decides how a store continues after a restore or a forced cluster, which may have lost writes.</summary>
/// <remarks>
/// The store skips to a revision that it takes from the clock. No history makes a million revisions per second, so this
/// revision is above all that were lost, even if the same backup was restored before. It stays below 2^53 until the
/// year 2255, so clients with floating-point numbers can read it.
/// </remarks>
internal static class NewHistory
{
    /// <summary>The number of revisions that are skipped at least, for a clock that is behind.</summary>
    private const long MinSkipped = 1_000_000_000;

    /// <summary>Creates the content of the log entry.</summary>
    public static RevisionSkip Propose(TimeProvider time) =>
        new() { Clock = (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond };

    /// <summary>The revision at which the store continues.</summary>
    public static long FirstRevision(RevisionSkip skip, long current) =>
        skip.Clock > Math.Max(current + 1, MinSkipped) && skip.Clock < 1L << 53 ? skip.Clock : current + MinSkipped;

    /// <summary>Names an epoch after the proposal that begins it, whose sequence is different in each run.</summary>
    public static long EpochOf(ulong origin, ulong sequence) => (long)((origin ^ sequence) & long.MaxValue);
}
