namespace Vigil.Sim.Harness;

/// <summary>How often each <see cref="CoveragePoint"/> was reached.</summary>
internal sealed class CoverageCounts
{
    /// <summary>The coverage points that only a cluster can reach.</summary>
    public static IReadOnlyList<CoveragePoint> OfClusters { get; } =
        [.. Enum.GetValues<CoveragePoint>().Where(point => point >= CoveragePoint.PeerPartition)];

    private readonly long[] _counts = new long[Enum.GetValues<CoveragePoint>().Length];

    /// <summary>How often <paramref name="point"/> was reached.</summary>
    public long this[CoveragePoint point] => _counts[(int)point];

    /// <summary>Counts <paramref name="point"/> as reached <paramref name="times"/> times.</summary>
    public void Reach(CoveragePoint point, long times = 1) => _counts[(int)point] += times;

    /// <summary>The set of coverage points reached, as one bit for each coverage point in declaration order.</summary>
    public ulong Reached
    {
        get
        {
            var reached = 0UL;
            for (var i = 0; i < _counts.Length; i++)
            {
                reached |= _counts[i] > 0 ? 1UL << i : 0;
            }

            return reached;
        }
    }

    /// <summary>Adds the counts of another execution.</summary>
    public void Add(CoverageCounts other)
    {
        for (var i = 0; i < _counts.Length; i++)
        {
            _counts[i] += other._counts[i];
        }
    }
}
