using Vigil.Replica;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>Tests the links for contacts, which are closed when they are idle and replaced on demand.</summary>
public sealed class ContactLinkTests
{
    private const long Term = 5;
    private const int StepMilliseconds = 250;

    /// <summary>The longest pause between two contacts, in steps. It exceeds the lifetime of an idle link.</summary>
    private const int MaxIdleSteps = 14;

    [Fact]
    public void A_contact_link_backs_off_after_the_link_that_it_replaces() => Assert.Null(ReplaceContactLinks());

    /// <summary>
    /// Makes a follower answer the contacts of a leader that it can't reach. The pauses between the contacts grow, so
    /// that a contact arrives just after the follower has closed the idle link.
    /// </summary>
    /// <returns>The first property violation or failure of the follower; null if there is none.</returns>
    internal static Exception? ReplaceContactLinks()
    {
        var stage = new NodeStage(voters: 3);
        var leader = stage.Peers[0];
        stage.Run(SendContactsAsync, mayFail: true);
        return stage.Failure;

        async Task SendContactsAsync()
        {
            stage.Kill(leader);
            for (var idleSteps = 1; idleSteps <= MaxIdleSteps; idleSteps++)
            {
                await LeadAsync(idleSteps);
                Assert.Equal(leader.Id, stage.Node.Status.Leader);
                stage.Node.ReceiveContact(new PeerContact(leader.Id, Term));
            }

            await LeadAsync(MaxIdleSteps);
        }

        async Task LeadAsync(int steps)
        {
            for (var step = 0; step < steps; step++)
            {
                stage.Say(leader.Append(Term, index: 1, logTerm: 1, commit: 1));
                await stage.SleepAsync(StepMilliseconds);
            }
        }
    }
}
