using System.Collections.Immutable;

namespace Vigil.Core;

/// <summary>The epochs of a store, which tell its history from others with the same revision numbers.</summary>
/// <remarks>
/// <para>
/// For example, epoch A writes revisions 2 to 20, and the directory is copied at revision 10. When the copy is opened,
/// epoch B begins at 11. A consumer at revision 8 of A can continue there. One at revision 15 of A can't, however far B
/// has come.
/// </para>
/// <para>
/// A store that knows that it may have lost writes also skips their numbers, for clients that know only revisions. The
/// type is immutable. Source: the idea of Kafka's leader epochs (KIP-101).
/// </para>
/// </remarks>
/// <param name="epochs">The epochs in order. The revisions before the first epoch have no name.</param>
internal sealed class Timeline(ImmutableArray<Epoch> epochs)
{
    /// <summary>The timeline of a store without named revisions.</summary>
    public static Timeline Empty { get; } = new([]);

    public ImmutableArray<Epoch> Epochs => epochs;

    /// <summary>The epochs that follow skipped revisions.</summary>
    public IEnumerable<Epoch> Skips => epochs.Where(static epoch => epoch.Skips);

    /// <summary>The ID of the epoch that has written a revision; 0 if it has no name.</summary>
    public long EpochOf(long revision)
    {
        for (var i = epochs.Length - 1; i >= 0; i--)
        {
            if (revision > epochs[i].Previous)
            {
                return revision >= epochs[i].First ? epochs[i].Id : 0;
            }
        }

        return 0;
    }

    /// <summary>Whether a revision was skipped.</summary>
    public bool IsSkipped(long revision)
    {
        for (var i = epochs.Length - 1; i >= 0 && revision < epochs[i].First; i--)
        {
            if (revision > epochs[i].Previous)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>If a watch may continue a lost history, returns the next revision at which it can start.</summary>
    public long? FindSafeStart(long start)
    {
        for (var i = epochs.Length - 1; i >= 0 && start < epochs[i].First; i--)
        {
            if (start - 1 > epochs[i].Previous - epochs[i].Doubted)
            {
                return epochs[i].First;
            }
        }

        return null;
    }

    /// <summary>Checks whether this history has the changes that another history had up to a revision.</summary>
    /// <param name="epoch">The epoch of that revision in the other history, or a later epoch of it.</param>
    /// <param name="revision">The revision.</param>
    /// <param name="current">The current revision of this history.</param>
    /// <returns>Null if one of the histories has no name for the revision.</returns>
    public bool? Contains(long epoch, long revision, long current)
    {
        if (revision > current || IsSkipped(revision))
        {
            return false;
        }

        if (epoch == 0 || EpochOf(revision) == 0)
        {
            return null;
        }

        for (var i = epochs.Length - 1; i >= 0 && revision <= EndOf(i); i--)
        {
            if (epochs[i].Id == epoch)
            {
                return true;
            }
        }

        return false;

        long EndOf(int place) => place + 1 < epochs.Length ? epochs[place + 1].Previous : current;
    }

    /// <summary>Goes back from the current revision by a number of revisions that were not skipped.</summary>
    public long CountBack(long current, long count) => Skips.Reverse().Aggregate(
        current - count,
        static (revision, skip) => revision < skip.First ? revision - (skip.First - skip.Previous - 1) : revision);

    /// <summary>Adds an epoch, and forgets the epochs that have no revision or only compacted ones.</summary>
    public Timeline With(Epoch next, long compacted)
    {
        var written = epochs.Where(epoch => epoch.First <= next.Previous).Append(next).ToArray();
        return new([.. written.Skip(written.Count(epoch => epoch.First < compacted) - 1)]);
    }

    /// <summary>The timeline as it was at an earlier revision.</summary>
    public Timeline Through(long revision) => new([.. epochs.Where(epoch => epoch.First <= revision)]);

    /// <summary>Whether the epochs are in order, and fit a store at a revision.</summary>
    public bool IsValidAt(long current) =>
        epochs.All(epoch => epoch.Previous >= 1 && epoch.First > epoch.Previous && epoch.Doubted >= 0
            && (epoch.Skips ? epoch.First : epoch.Previous) <= current)
        && epochs.Zip(epochs.Skip(1)).All(static pair => pair.First.First <= pair.Second.Previous);
}
