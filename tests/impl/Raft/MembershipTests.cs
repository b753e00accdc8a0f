using Vigil.Raft;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Raft;

/// <summary>
/// Membership changes (Raft paper, section 6): one node at a time, effective when applied; and learners.
/// </summary>
public sealed class MembershipTests
{
    [Fact]
    public void A_membership_change_takes_effect_when_it_is_applied()
    {
        var bench = Led(3);
        bench.Add(4);
        Change(bench, ConfChangeKind.AddVoter, 4);
        Assert.Equal([1UL, 2UL, 3UL], bench[1].Conf.Voters);
        bench.Stabilize();
        Assert.All([1UL, 2UL, 3UL], id => Assert.Equal([1UL, 2UL, 3UL, 4UL], bench[id].Conf.Voters));
    }

    [Fact]
    public void A_new_member_gets_a_snapshot_and_then_the_log()
    {
        var bench = Led(3);
        bench.Propose(1, "a");
        bench.Stabilize();
        bench.Add(4);
        Change(bench, ConfChangeKind.AddVoter, 4);
        Settle(bench);
        Assert.Equal(["a"], bench.Commands(4));
        Assert.Equal([1UL, 2UL, 3UL, 4UL], bench[4].Conf.Voters);
    }

    [Fact]
    public void Only_one_membership_change_can_be_pending()
    {
        var bench = Led(3);
        Assert.True(Change(bench, ConfChangeKind.AddVoter, 4));
        Assert.False(Change(bench, ConfChangeKind.AddVoter, 5));
        bench.Stabilize();
        Assert.True(Change(bench, ConfChangeKind.AddVoter, 5));
    }

    [Fact]
    public void A_new_leader_refuses_changes_until_it_has_applied_inherited_entries()
    {
        var bench = Led(3);
        Change(bench, ConfChangeKind.AddVoter, 4);
        while (bench.TryDeliver(m => m is { To: 2, Kind: MessageKind.Append }))
        {
        }

        bench.Messages.Clear();
        bench.Crash(1);
        bench.Tick(3, 10);
        bench.Do(2, node => node.Campaign());
        while (bench[2].Role != RaftRole.Leader && bench.TryDeliver(_ => true))
        {
        }

        Assert.Equal(RaftRole.Leader, bench[2].Role);
        Assert.False(Change(bench, ConfChangeKind.AddVoter, 5, by: 2));
    }

    [Fact]
    public void A_node_with_an_unapplied_membership_change_does_not_campaign()
    {
        var bench = Led(3);
        Change(bench, ConfChangeKind.Remove, 3);
        bench.Stabilize();
        var disk = bench.Disk(2);
        var node = new RaftNode(new RaftOptions { Id = 2 }, bench, disk.HardState, disk.Snapshot, disk.Entries);
        Assert.True(node.Log.Committed > node.Log.Applied);
        node.Campaign();
        Assert.Equal(RaftRole.Follower, node.Role);
    }

    [Fact]
    public void A_leader_that_removes_itself_steps_down_when_the_change_is_applied()
    {
        var bench = Led(3);
        Change(bench, ConfChangeKind.Remove, 1);
        Assert.Equal(RaftRole.Leader, bench[1].Role);
        bench.Stabilize();
        Assert.Equal(RaftRole.Follower, bench[1].Role);
        bench.Tick(1, 50);
        Assert.Equal(RaftRole.Follower, bench[1].Role);
        bench.Tick(3, 10);
        bench.Messages.Clear();
        bench.Elect(2);
        Assert.Equal(2UL, bench.Leader?.Id);
    }

    /// <summary>
    /// Found by the Raft sweep with seed 0x113 and three nodes: unless the answer to a vote request says so, no
    /// leader can ever be elected again.
    /// </summary>
    [Fact]
    public void The_remaining_voter_of_two_learns_of_the_removal_from_the_removed_one()
    {
        var bench = Led(2);
        Change(bench, ConfChangeKind.Remove, 1);
        bench.Propose(1, "longer");
        bench.TryDeliver(m => m is { To: 2, Entries: [{ Kind: EntryKind.ConfChange }] });
        bench.Drop(m => m.To == 2);
        bench.TryDeliver(m => m is { From: 2, Kind: MessageKind.AppendReply });
        bench.Drop(_ => true);
        Assert.Equal([2UL], bench[1].Conf.Voters);
        Assert.Equal([1UL, 2UL], bench[2].Conf.Voters);
        bench.Tick(2, 30);
        bench.Stabilize();
        bench.Tick(2, 30);
        bench.Stabilize();
        Assert.Equal(RaftRole.Leader, bench[2].Role);
        Assert.Equal([2UL], bench[2].Conf.Voters);
    }

    [Fact]
    public void A_learner_replicates_the_log_but_does_not_count_towards_majorities()
    {
        var bench = Led(3);
        bench.Add(4);
        Change(bench, ConfChangeKind.AddLearner, 4);
        Settle(bench);
        bench.Cut(2);
        bench.Cut(3);
        bench.Propose(1, "a");
        bench.Stabilize();
        Assert.Equal(bench[1].Log.Last, bench[4].Log.Last);
        Assert.True(bench[1].Log.Committed < bench[1].Log.Last);
        bench.Tick(4, 100);
        Assert.Equal(RaftRole.Follower, bench[4].Role);
    }

    [Fact]
    public void A_learner_without_heartbeats_forgets_its_leader()
    {
        var bench = Led(3);
        bench.Add(4);
        Change(bench, ConfChangeKind.AddLearner, 4);
        Settle(bench);
        Assert.Equal(1UL, bench[4].Leader);
        bench.Cut(4);
        bench.Tick(4, 100);
        Assert.Equal((0UL, RaftRole.Follower), (bench[4].Leader, bench[4].Role));
        bench.Join();
        Settle(bench);
        Assert.Equal(1UL, bench[4].Leader);
    }

    [Fact]
    public void A_promoted_learner_counts_towards_majorities()
    {
        var bench = Led(1);
        bench.Add(2);
        Change(bench, ConfChangeKind.AddLearner, 2);
        Settle(bench);
        Change(bench, ConfChangeKind.AddVoter, 2);
        Settle(bench);
        Assert.Equal([1UL, 2UL], bench[2].Conf.Voters);
        Assert.Empty(bench[2].Conf.Learners);
        bench.Cut(2);
        var committed = bench[1].Log.Committed;
        bench.Propose(1, "a");
        bench.Stabilize();
        Assert.Equal(committed, bench[1].Log.Committed);
    }

    [Fact]
    public void A_removed_member_that_does_not_know_it_does_not_disrupt_the_cluster()
    {
        var bench = Led(3);
        bench.Cut(3);
        Change(bench, ConfChangeKind.Remove, 3);
        bench.Stabilize();
        bench.Join();
        bench.Tick(3, 60);
        bench.Stabilize();
        Assert.Equal((RaftRole.Leader, 2L), (bench[1].Role, bench[1].Term));
    }

    private static RaftBench Led(int voters)
    {
        var bench = RaftBench.Of(voters);
        bench.Elect(1);
        return bench;
    }

    private static bool Change(RaftBench bench, ConfChangeKind kind, ulong node, ulong by = 1)
    {
        var taken = false;
        bench.Do(by, leader => taken = leader.ProposeConfChange(new ConfChange(kind, node, default)));
        return taken;
    }

    private static void Settle(RaftBench bench)
    {
        for (var i = 0; i < 3; i++)
        {
            bench.Stabilize();
            bench.Tick(1);
        }

        bench.Stabilize();
    }
}
