namespace Vigil.Core;

/// <summary>Consecutive revisions that one leader, or one run of a store, has written.</summary>
/// <param name="Id">A random number that no other history gives to other changes; 0 if the epoch has no name.</param>
/// <param name="Previous">The last revision before the epoch.</param>
/// <param name="First">The epoch's first revision. The revisions between the two were skipped.</param>
/// <param name="Doubted">
/// The number of revisions up to <paramref name="Previous"/> that a lost history may have used for other changes.
/// </param>
internal readonly record struct Epoch(long Id, long Previous, long First, long Doubted = 0)
{
    /// <summary>Whether revisions were skipped. The first revision then has no changes.</summary>
    public bool Skips => First > Previous + 1;
}
