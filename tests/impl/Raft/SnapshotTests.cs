using Vigil.Raft;
using Vigil.Sim.Suites;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Raft;

/// <summary>Raft paper, section 7: log compaction.</summary>
public sealed class SnapshotTests
{
    [Fact]
    public void A_follower_that_needs_compacted_entries_is_sent_a_snapshot()
    {
        var bench = Behind();
        bench.Tick(1);
        bench.Stabilize();
        Assert.Equal(bench[1].Log.Last, bench[3].Log.Last);
        Assert.Equal(bench[1].Log.Snapshot?.Index, bench[3].Log.Snapshot?.Index);
        Assert.Equal(ProgressState.Replicate, bench[1].ProgressOf(3)?.State);
    }

    [Fact]
    public void No_entries_are_sent_while_a_snapshot_is_in_flight()
    {
        var bench = Behind();
        bench.Tick(1);
        while (!bench.Messages.Exists(IsSnapshot) && bench.TryDeliver(_ => true))
        {
        }

        bench.Propose(1, "later");
        Assert.DoesNotContain(bench.Messages, m => m is { To: 3, Kind: MessageKind.Append });
        Assert.True(bench[1].ProgressOf(3)?.IsPaused);
    }

    [Fact]
    public void A_lost_snapshot_is_sent_again_when_the_follower_responds()
    {
        var bench = Behind();
        bench.Tick(1);
        while (!bench.Messages.Exists(IsSnapshot) && bench.TryDeliver(_ => true))
        {
        }

        Assert.Equal(1, bench.Drop(IsSnapshot));
        bench.Stabilize();
        bench.Tick(1);
        bench.Stabilize();
        Assert.Equal(bench[1].Log.Last, bench[3].Log.Last);
    }

    [Fact]
    public void A_snapshot_below_the_commit_index_is_not_installed()
    {
        var bench = RaftBench.Of(3);
        bench.Elect(1);
        bench.Propose(1, "a");
        bench.Stabilize();
        var (last, committed) = (bench[2].Log.Last, bench[2].Log.Committed);
        bench.Do(2, node => node.Step(new Message
        {
            Kind = MessageKind.InstallSnapshot,
            From = 1,
            To = 2,
            Term = 2,
            Snapshot = new Snapshot(2, 2, node.Conf, default),
        }));
        Assert.Equal((last, committed), (bench[2].Log.Last, bench[2].Log.Committed));
        Assert.Equal(committed, Assert.Single(bench.Messages).Index);
    }

    [Fact]
    public void A_snapshot_that_matches_the_log_only_advances_the_commit_index()
    {
        var bench = RaftBench.Of(3);
        bench.Seed(2, 2, 2, 2);
        bench.Do(2, node => node.Step(new Message
        {
            Kind = MessageKind.InstallSnapshot,
            From = 1,
            To = 2,
            Term = 2,
            Snapshot = new Snapshot(2, 2, node.Conf, default),
        }));
        Assert.Equal((3L, 2L), (bench[2].Log.Last, bench[2].Log.Committed));
        Assert.Null(bench[2].Log.Pending);
    }

    [Fact]
    public void A_snapshot_is_durable_before_it_is_acknowledged()
    {
        var bench = RaftBench.Of(3);
        bench[2].Step(new Message
        {
            Kind = MessageKind.InstallSnapshot,
            From = 1,
            To = 2,
            Term = 2,
            Snapshot = new Snapshot(9, 2, new ConfState([1, 2], []), new RaftState(9, 0).Write()),
        });
        var ready = bench[2].Ready();
        Assert.Equal(9, ready.Snapshot?.Index);
        Assert.True(ready.MustSync);
        Assert.Empty(ready.Messages);
        Assert.Equal(9, Assert.Single(ready.MessagesAfterSync).Index);
    }

    [Fact]
    public void A_node_restarted_from_a_snapshot_has_its_membership()
    {
        var bench = Behind();
        bench.Crash(1);
        bench.Start(1);
        Assert.Equal([1UL, 2UL, 3UL], bench[1].Conf.Voters);
        Assert.Equal(bench[1].Log.Snapshot?.Index, bench.Disk(1).Snapshot?.Index);
    }

    /// <summary>
    /// A crash may keep the hard state of a write and lose its entries. The commit index must not cover entries that
    /// these were going to replace.
    /// </summary>
    [Fact]
    public void The_hard_state_does_not_commit_entries_written_with_it()
    {
        var bench = RaftBench.Of(3);
        bench.Seed(2, 2, 2, 2, 2);
        bench[2].Step(new Message
        {
            Kind = MessageKind.Append,
            From = 1,
            To = 2,
            Term = 3,
            Index = 1,
            LogTerm = 1,
            Commit = 3,
            Entries = [new Entry(3, 2, EntryKind.Normal, default), new Entry(3, 3, EntryKind.Normal, default)],
        });
        var first = bench[2].Ready();
        Assert.Equal(new HardState(3, 0, 1), first.HardState);
        bench[2].Advance();
        Assert.Equal(new HardState(3, 0, 3), bench[2].Ready().HardState);
    }

    [Fact]
    public void Entries_are_synced_together_with_the_hard_state()
    {
        var bench = RaftBench.Of(1);
        bench.Elect(1);
        bench[1].Propose("a"u8.ToArray());
        var ready = bench[1].Ready();
        Assert.True(ready.MustSync);
        Assert.NotNull(ready.HardState);
    }

    /// <summary>Node 3 is disconnected while the others commit entries and compact their logs.</summary>
    private static RaftBench Behind()
    {
        var bench = RaftBench.Of(3);
        bench.Elect(1);
        bench.Cut(3);
        bench.Propose(1, "a");
        bench.Propose(1, "b");
        bench.Stabilize();
        bench.Compact(1, keepFrom: bench[1].Log.Applied + 1);
        bench.Join();
        return bench;
    }

    private static bool IsSnapshot(Message message) => message.Kind == MessageKind.InstallSnapshot;
}
