using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>
/// Generates numbers that no earlier run of this member's process has used, so that a late answer to an earlier run
/// is not taken for an answer to this one. Thread-safe.
/// </summary>
internal sealed class BootUniqueIds
{
    private long _last;

    /// <summary>
    /// Creates a sequence that starts at the current time; random bits distinguish runs even if the clock was set
    /// back.
    /// </summary>
    /// <param name="now">The wall clock in milliseconds.</param>
    /// <param name="entropy">The source of random numbers.</param>
    /// <param name="site">The label under which the simulator records the random choice.</param>
    public BootUniqueIds(long now, IEntropy entropy, string site) =>
        _last = unchecked((now << 22) ^ ((long)entropy.Next(site, 1 << 30) << 32));

    /// <inheritdoc cref="BootUniqueIds(long, IEntropy, string)"/>
    public BootUniqueIds(TimeProvider time, IEntropy entropy, string site)
        : this(time.GetUtcNow().ToUnixTimeMilliseconds(), entropy, site)
    {
    }

    /// <summary>The next number; 0 with a probability of 2^-64.</summary>
    public long Next() => Interlocked.Increment(ref _last);
}
