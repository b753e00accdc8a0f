using Vigil.Raft;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Raft;

/// <summary>
/// Raft paper, section 5.4: which nodes can be elected, and what a new leader may consider committed.
/// </summary>
public sealed class Section54Tests
{
    private static readonly RaftOptions Plain = new() { Id = 1, PreVote = false, CheckQuorum = false };

    /// <summary>Section 5.4.1: the term of the last entry decides, then the length of the log.</summary>
    [Theory]
    [InlineData("1 1", 1, 4, true)]
    [InlineData("1 1", 1, 3, true)]
    [InlineData("1 1", 1, 2, false)]
    [InlineData("1 1", 2, 2, true)]
    [InlineData("1 2", 1, 9, false)]
    [InlineData("2", 2, 2, true)]
    public void A_vote_is_refused_to_a_candidate_with_a_less_up_to_date_log(
        string terms, long lastTerm, long last, bool granted)
    {
        var bench = RaftBench.Of(3, Plain);
        bench.Seed(1, 2, [.. terms.Split(' ').Select(long.Parse)]);
        bench.Do(1, node => node.Step(new Message
        {
            Kind = MessageKind.Vote,
            From = 2,
            To = 1,
            Term = 3,
            Index = last,
            LogTerm = lastTerm,
        }));
        Assert.Equal(!granted, Assert.Single(bench.Messages).Reject);
    }

    [Fact]
    public void A_node_that_lacks_a_committed_entry_can_not_be_elected()
    {
        var bench = RaftBench.Of(3);
        bench.Elect(1);
        bench.Cut(3);
        bench.Propose(1, "a");
        bench.Stabilize();
        bench.Crash(1);
        bench.Join();
        bench.Tick(2, 10);
        bench.Messages.Clear();
        bench.Elect(3);
        Assert.Null(bench.Leader);
        bench.Elect(2);
        Assert.Equal(2UL, bench.Leader?.Id);
        Assert.Equal(["a"], bench.Commands(3));
    }

    /// <summary>
    /// Section 5.4.2 and figure 8: an entry of an older term can be on a majority of nodes and still be overwritten.
    /// </summary>
    [Fact]
    public void An_entry_of_an_older_term_is_not_committed_by_counting_replicas()
    {
        var bench = RaftBench.Of(3, Plain with { MaxMessageBytes = 1 });
        bench.Seed(1, 3, 2);
        bench.Do(1, node => node.Campaign());
        while (!(bench[1].ProgressOf(2)?.Match >= 2) && bench.TryDeliver(m => m.To == 2 || m.From == 2))
        {
        }

        Assert.Equal(2, bench[1].ProgressOf(2)?.Match);
        Assert.Equal(1, bench[1].Log.Committed);
        bench.Stabilize();
        Assert.Equal(3, bench[1].Log.Committed);
    }

    [Fact]
    public void A_new_leader_commits_an_empty_entry_first()
    {
        var bench = RaftBench.Of(3);
        bench.Elect(1);
        Assert.Equal((2L, 0), (bench[1].Log[2].Term, bench[1].Log[2].Data.Length));
        Assert.Equal(2, bench[1].Log.Committed);
    }

    /// <summary>Section 5.5: the leader retries until the follower answers.</summary>
    [Fact]
    public void A_restarted_follower_catches_up()
    {
        var bench = RaftBench.Of(3);
        bench.Elect(1);
        bench.Crash(3);
        bench.Propose(1, "a");
        bench.Propose(1, "b");
        bench.Stabilize();
        bench.Start(3);
        bench.Tick(1);
        bench.Stabilize();
        Assert.Equal(["a", "b"], bench.Commands(3));
    }
}
