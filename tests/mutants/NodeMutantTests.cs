using Vigil.Sim.Harness;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Impl.Node;
using Vigil.Tests.Sim.Faults;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>Deliberate bugs of a member that only specific tests of its node catch.</summary>
[Trait("Category", "Slow")]
public sealed class NodeMutantTests
{
    [Fact]
    public void A_read_that_an_old_answer_confirms_is_caught()
    {
        using var bug = ActiveMutant.SwitchOn("NumberReadsFromOne");
        new NodeTests().CheckEarlierAnswer(isConfirmed: true);
    }

    [Fact]
    public void An_empty_member_list_after_a_join_is_caught()
    {
        using var bug = ActiveMutant.SwitchOn("JoinedListsNobody");
        Assert.Equal(0, NodeTests.CountMembersAfterJoin());
    }

    [Fact]
    public void A_contact_link_that_opens_without_a_pause_is_caught()
    {
        using var bug = ActiveMutant.SwitchOn("ReopenContactAtOnce");
        Assert.StartsWith("BacksOff: ", ContactLinkTests.ReplaceContactLinks()?.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("HashAnyHistory")]
    [InlineData("BelieveAnybody")]
    [Trait("Category", "Long")]
    public void Every_corruption_check_mutant_is_caught(string mutant)
    {
        using var bug = ActiveMutant.SwitchOn(mutant);
        Assert.Contains(
            Enumerable.Range(1, CorruptionTests.Executions),
            static seed => new CorruptionTests.Execution((ulong)seed, members: 3).Run() is not null);
    }

    [Fact]
    public void A_leader_that_commits_its_own_removal_alone_is_caught()
    {
        using var bug = ActiveMutant.SwitchOn("LeaveAlone");
        Assert.NotEqual(0, TwoMemberRemovalTests.CountBroken());
    }

    /// <summary>Accepted forgeries do harm. Otherwise, `HostilePeerProperties` would prove nothing.</summary>
    [Fact]
    public void Forged_messages_break_laws_if_proofs_are_not_verified()
    {
        var setup = DeliberateBugs.SetupFor("TrustAnyProof", members: []) with
        {
            Laws = ["LinearizableRevisions", "MembersAgree", "InvariantHeld", "Convergence"],
        };
        Assert.NotNull(SuiteSearch.Of(setup, 1000).Run().Failure);
    }
}
