namespace Vigil.Core;

/// <summary>Defines a policy that decides when to compact history, and at which revision.</summary>
/// <remarks>A policy does not read a clock: the caller passes the time. A policy is not thread-safe.</remarks>
public interface ICompactionPolicy
{
    /// <summary>Gets the interval between calls to <see cref="Decide"/>.</summary>
    /// <remarks>
    /// The interval must be greater than zero and at most 24 days. The first call happens immediately.
    /// </remarks>
    TimeSpan Interval { get; }

    /// <summary>Decides whether to compact now, and at which revision.</summary>
    /// <param name="now">The current time, on any monotonic clock.</param>
    /// <param name="revision">The store's current revision.</param>
    /// <returns>The revision to compact at, or <see langword="null"/> if no compaction is due.</returns>
    long? Decide(TimeSpan now, long revision);

    /// <summary>
    /// Notifies the policy that the store was compacted as the policy decided at <paramref name="now"/>.
    /// </summary>
    /// <remarks>If you do not call this method, the policy requests the compaction again.</remarks>
    void Done(TimeSpan now, long compacted);
}
