namespace Vigil.Model;

/// <summary>The rules of a consumer's position: where it may be saved, and when it survives a reset.</summary>
/// <remarks>
/// A reset returns the store to an earlier revision. A restart that lost nothing is a reset that keeps the last
/// revision. Each check throws a <see cref="WatchViolationException"/>.
/// </remarks>
/// <param name="Next">The first revision that the consumer hasn't processed; 0 if it has no position.</param>
internal readonly record struct PositionChecker(long Next)
{
    private const string Subject = "A consumer";

    /// <summary>Whether a reset has discarded a revision that the position has passed.</summary>
    public bool IsLost { get; private init; }

    /// <summary>Whether the consumer may be told of a reset.</summary>
    public bool MayStartAgain { get; private init; }

    /// <summary>Checks the revision of a store after a restore or a forced cluster, which skip revisions.</summary>
    /// <param name="revision">The revision.</param>
    /// <param name="highest">The highest revision of any earlier history. No number up to it may be used again.</param>
    public static void CheckSkip(long revision, long highest)
    {
        if (revision <= highest)
        {
            throw new WatchViolationException(
                WatchRule.PresentHistory, "The revision", $"goes back from {highest} to {revision}");
        }
    }

    /// <summary>Returns the position after a reset.</summary>
    /// <param name="kept">The last revision that the position's history and the new history have in common.</param>
    /// <remarks>An empty store has no epoch, so a position in it can't prove that it has survived.</remarks>
    public PositionChecker AfterReset(long kept) =>
        this with { IsLost = IsLost || Next - 1 > kept, MayStartAgain = MayStartAgain || Next - 1 > kept || Next == 2 };

    /// <summary>Checks a watch that continues from the position, or never reports a reset.</summary>
    public void CheckContinues()
    {
        if (IsLost)
        {
            throw new WatchViolationException(
                WatchRule.PresentHistory, Subject, $"isn't told that the store has lost its revision {Next - 1}");
        }
    }

    /// <summary>Checks a watch that reports a reset, or replaces its history with a snapshot because of one.</summary>
    public void CheckStartsAgain()
    {
        if (!MayStartAgain)
        {
            throw new WatchViolationException(
                WatchRule.Continues, Subject, "must start again, although the store has everything after its position");
        }
    }

    /// <summary>Returns the last revision to which the position can advance without its consumer.</summary>
    /// <remarks>It can pass only revisions that the store has reached, and that have nothing to deliver.</remarks>
    public long FindLimit(WatchRequest request, IStoreHistory store) =>
        new WatchChecker(request).From(Next).Undelivered(store).FirstOrDefault()?.Revision
            ?? Math.Max(Next, store.Revision + 1);

    /// <summary>Whether a watch may resume from a saved revision.</summary>
    /// <param name="saved">The revision; 0 if none is saved.</param>
    /// <param name="limit">See <see cref="FindLimit"/>.</param>
    public bool MayResumeFrom(long saved, long limit) => saved >= Next && saved <= limit;

    /// <summary>Checks the revision from which a watch would resume after its consumer was interrupted.</summary>
    /// <inheritdoc cref="MayResumeFrom"/>
    public void CheckSaved(long saved, long limit)
    {
        if (!MayResumeFrom(saved, limit))
        {
            var state = saved < Next
                ? $"has processed all revisions below {Next}"
                : $"has yet to process revision {limit}";
            throw new WatchViolationException(WatchRule.CursorKept, Subject, $"{state}, but would resume from {saved}");
        }
    }
}
