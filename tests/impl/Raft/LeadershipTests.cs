using Vigil.Raft;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Raft;

/// <summary>
/// Ongaro's thesis: pre-vote (9.6), check quorum (6.2), leadership transfer (3.10) and linearizable reads (6.4).
/// </summary>
public sealed class LeadershipTests
{
    [Fact]
    public void A_partitioned_node_does_not_increase_its_term()
    {
        var bench = Led(3);
        bench.Cut(3);
        bench.Tick(3, 100);
        bench.Stabilize();
        Assert.Equal((RaftRole.PreCandidate, 2L), (bench[3].Role, bench[3].Term));
        bench.Join();
        bench.Tick(3, 20);
        bench.Stabilize();
        Assert.Equal((RaftRole.Leader, 2L), (bench[1].Role, bench[1].Term));
    }

    [Fact]
    public void A_pre_vote_does_not_change_term_or_vote()
    {
        var bench = RaftBench.Of(3);
        bench.Do(1, node => node.Step(Ask(MessageKind.PreVote, candidate: 2)));
        bench.Do(1, node => node.Step(Ask(MessageKind.PreVote, candidate: 3)));
        Assert.All(bench.Messages, m => Assert.False(m.Reject));
        Assert.Equal((1L, 0UL), (bench[1].Term, bench.Disk(1).HardState.Vote));
    }

    [Fact]
    public void A_follower_with_an_active_leader_ignores_vote_requests()
    {
        var bench = Led(3);
        bench.Do(2, node =>
            node.Step(Ask(MessageKind.Vote, candidate: 3) with { To = 2, Term = 9, Index = 99, LogTerm = 8 }));
        Assert.Empty(bench.Messages);
        Assert.Equal(2, bench[2].Term);
    }

    [Fact]
    public void A_leader_without_a_quorum_for_an_election_timeout_steps_down()
    {
        var bench = Led(3);
        bench.Cut(1);
        bench.Tick(1, 20);
        Assert.Equal(RaftRole.Follower, bench[1].Role);
    }

    [Fact]
    public void A_leader_with_a_quorum_keeps_leading()
    {
        var bench = Led(3);
        bench.Crash(3);
        for (var i = 0; i < 50; i++)
        {
            bench.Tick(1);
            bench.Stabilize();
        }

        Assert.Equal(RaftRole.Leader, bench[1].Role);
    }

    [Fact]
    public void Leadership_is_transferred_once_the_target_has_the_whole_log()
    {
        var bench = Led(3);
        bench.Propose(1, "a");
        bench.Do(1, node => node.TransferLeader(3));
        Assert.DoesNotContain(bench.Messages, m => m.Kind == MessageKind.TimeoutNow);
        Assert.False(bench.Propose(1, "b"));
        bench.Stabilize();
        Assert.Equal((3UL, 3L), (bench.Leader?.Id, bench.Leader?.Term));
        Assert.True(bench.Propose(3, "c"));
    }

    /// <summary>
    /// Many pending proposals may be forwarded at once, so they are split into messages of limited size.
    /// </summary>
    [Fact]
    public void A_follower_forwards_proposals_in_messages_of_limited_size()
    {
        var bench = Led(3);
        bench.Do(2, node => node.Propose([new byte[600 << 10], new byte[600 << 10], new byte[2 << 20], new byte[1]]));
        var passed = bench.Messages.Where(m => m.Kind == MessageKind.Propose).Select(m => m.Entries.Count);
        Assert.Equal([1, 1, 1, 1], passed);
        bench.Stabilize();
        Assert.Equal(4, bench.Applied(1).Count(entry => entry.Data.Length > 0));
    }

    [Fact]
    public void A_follower_forwards_a_transfer_request_to_the_leader()
    {
        var bench = Led(3);
        bench.Do(2, node => node.TransferLeader(2));
        bench.Stabilize();
        Assert.Equal(2UL, bench.Leader?.Id);
    }

    [Fact]
    public void A_leadership_transfer_is_aborted_after_an_election_timeout()
    {
        var bench = Led(3);
        bench.Crash(3);
        bench.Do(1, node => node.TransferLeader(3));
        Assert.False(bench.Propose(1, "a"));
        for (var i = 0; i < 10; i++)
        {
            bench.Tick(1);
            bench.Stabilize();
        }

        Assert.True(bench.Propose(1, "b"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(9)]
    public void Transfers_to_the_leader_itself_a_learner_or_a_non_member_are_ignored(ulong node)
    {
        var bench = new RaftBench(new ConfState([1, 2, 3], [4]));
        bench.Elect(1);
        bench.Do(1, leader => leader.TransferLeader(node));
        Assert.True(bench.Propose(1, "a"));
    }

    [Fact]
    public void A_read_is_answered_once_a_majority_has_confirmed_the_leader()
    {
        var bench = Led(5);
        bench.Do(1, node => node.ReadIndex(7));
        Assert.Empty(bench.Reads(1));
        bench.TryDeliver(m => m.To == 2);
        bench.TryDeliver(m => m.From == 2);
        Assert.Empty(bench.Reads(1));
        bench.TryDeliver(m => m.To == 3);
        bench.TryDeliver(m => m.From == 3);
        Assert.Equal([new ReadState(7, bench[1].Log.Committed)], bench.Reads(1));
    }

    [Fact]
    public void Learners_do_not_count_towards_confirming_a_read()
    {
        var bench = new RaftBench(new ConfState([1, 2, 3], [4, 5]));
        bench.Elect(1);
        bench.Cut(2);
        bench.Cut(3);
        bench.Do(1, node => node.ReadIndex(7));
        bench.Stabilize();
        Assert.Empty(bench.Reads(1));
    }

    [Fact]
    public void An_answer_to_an_earlier_heartbeat_does_not_confirm_a_read()
    {
        var bench = Led(3);
        bench.Tick(1);
        bench.TryDeliver(m => m.To == 2);
        bench.Do(1, node => node.ReadIndex(7));
        bench.Drop(m => m.From == 1);
        bench.Stabilize();
        Assert.Empty(bench.Reads(1));
        bench.Tick(1);
        bench.Stabilize();
        Assert.Single(bench.Reads(1));
    }

    [Fact]
    public void A_read_on_a_follower_is_confirmed_by_the_leader()
    {
        var bench = Led(3);
        bench.Propose(1, "a");
        bench.Do(3, node => node.ReadIndex(7));
        bench.Stabilize();
        Assert.Equal(7, Assert.Single(bench.Reads(3)).Context);
    }

    [Fact]
    public void A_new_leader_defers_reads_until_it_has_committed_in_its_term()
    {
        var bench = RaftBench.Of(3);
        bench.Do(1, node => node.Campaign());
        while (bench[1].Role != RaftRole.Leader && bench.TryDeliver(_ => true))
        {
        }

        bench.Do(1, node => node.ReadIndex(7));
        Assert.DoesNotContain(bench.Messages, m => m.Kind == MessageKind.Heartbeat);
        bench.Stabilize();
        Assert.Equal([new ReadState(7, 2)], bench.Reads(1));
    }

    [Fact]
    public void Lease_reads_are_answered_immediately()
    {
        var bench = Led(3, new RaftOptions { Id = 1, ReadMode = ReadMode.Lease });
        bench.Do(1, node => node.ReadIndex(7));
        Assert.Single(bench.Reads(1));
        Assert.Empty(bench.Messages);
    }

    [Fact]
    public void A_single_node_elects_itself_commits_and_reads()
    {
        var bench = RaftBench.Of(1);
        bench.Tick(1, 10);
        Assert.Equal(RaftRole.Leader, bench[1].Role);
        bench.Propose(1, "a");
        bench.Do(1, node => node.ReadIndex(7));
        Assert.Equal(["a"], bench.Commands(1));
        Assert.Equal([new ReadState(7, 3)], bench.Reads(1));
        Assert.Empty(bench.Messages);
    }

    private static RaftBench Led(int voters, RaftOptions? template = null)
    {
        var bench = RaftBench.Of(voters, template);
        bench.Elect(1);
        return bench;
    }

    private static Message Ask(MessageKind kind, ulong candidate) =>
        new() { Kind = kind, From = candidate, To = 1, Term = 2, Index = 1, LogTerm = 1 };
}
