using FsCheck;
using FsCheck.Fluent;
using Vigil.Raft;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Raft;

/// <summary>How a leader tracks the progress of a follower.</summary>
public sealed class TrackingTests
{
    [SeededProperty]
    public Property The_inflight_window_counts_unacknowledged_messages() => Prop.ForAll(
        Gen.Choose(0, 30).ListOf().ToArbitrary(),
        arrivals =>
        {
            var window = new Inflights(4);
            var naive = new List<long>();
            var last = 0L;
            foreach (var arrived in arrivals)
            {
                if (!window.IsFull)
                {
                    window.Add(++last);
                    naive.Add(last);
                }

                if (arrived % 3 == 0)
                {
                    window.FreeTo(arrived);
                    naive.RemoveAll(one => one <= arrived);
                }

                if (window.Count != naive.Count || window.IsFull != (naive.Count >= 4))
                {
                    return false;
                }
            }

            return true;
        });

    /// <summary>
    /// Whatever arrives in whatever order, the next index stays above the match index, which never decreases.
    /// </summary>
    [SeededProperty]
    public Property The_match_index_never_decreases_and_stays_below_the_next_index() => Prop.ForAll(
        Gen.Choose(0, 999).ListOf().ToArbitrary(),
        acts =>
        {
            var progress = new Progress(next: 10, maxInflight: 3);
            foreach (var act in acts)
            {
                var before = progress.Match;
                Do(progress, act % 8, act / 8 % 20);
                if (progress.Match < before || progress.Match >= progress.Next)
                {
                    return false;
                }
            }

            return true;
        });

    [Fact]
    public void Probing_pauses_until_the_follower_answers()
    {
        var progress = new Progress(next: 10, maxInflight: 3);
        Assert.False(progress.IsPaused);
        progress.Sent(entries: 1, last: 10);
        Assert.True(progress.IsPaused);
        Assert.True(progress.TryMatch(10));
        Assert.False(progress.IsPaused);
    }

    [Fact]
    public void A_rejection_moves_back_to_the_hint_and_a_stale_one_is_ignored()
    {
        var progress = new Progress(next: 10, maxInflight: 3);
        Assert.True(progress.TryBack(rejected: 9, hint: 4));
        Assert.Equal(5, progress.Next);
        Assert.False(progress.TryBack(rejected: 9, hint: 2));
        Assert.Equal(5, progress.Next);
    }

    [Fact]
    public void After_a_snapshot_probing_continues_behind_it()
    {
        var progress = new Progress(next: 10, maxInflight: 3);
        progress.BecomeSnapshot(40);
        Assert.True(progress.IsPaused);
        progress.BecomeProbe();
        Assert.Equal((41, ProgressState.Probe), (progress.Next, progress.State));
    }

    [Fact]
    public void After_a_failed_snapshot_probing_continues_at_the_match_index()
    {
        var progress = new Progress(next: 10, maxInflight: 3);
        progress.BecomeSnapshot(40);
        progress.SnapshotFailed();
        progress.BecomeProbe();
        Assert.Equal(1, progress.Next);
    }

    private static void Do(Progress progress, int act, long index)
    {
        switch (act)
        {
            case 0:
                progress.BecomeProbe();
                break;
            case 1:
                progress.BecomeReplicate();
                break;
            case 2:
                progress.BecomeSnapshot(progress.Match + index);
                break;
            case 3 when progress.State == ProgressState.Snapshot:
                progress.SnapshotFailed();
                break;
            case 4 when !progress.IsPaused:
                progress.Sent(1, progress.Next);
                break;
            case 5:
                progress.TryMatch(index);
                break;
            case 6:
                progress.TryBack(progress.Next - 1, index);
                break;
            default:
                progress.TryBack(index, index);
                break;
        }
    }
}
