using Vigil.Raft;
using Vigil.Replica;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Finds the members whose heartbeats would change nothing that a client can observe.</summary>
/// <remarks>
/// Heartbeats are most of the steps of an idle cluster, and they only keep the election timers from expiring. While a
/// leader and its followers agree, both therefore stop. They continue with the next write or fault.
/// </remarks>
/// <param name="network">The network between the members.</param>
/// <param name="members">All members.</param>
internal sealed class Quiescence(SimNetwork network, List<MemberHost> members)
{
    /// <summary>Creates a ticker that stops a member's Raft clock while the member agrees with its leader.</summary>
    public IRaftTicker TickerOf(MemberHost member) => new Ticker(this, member);

    /// <summary>Whether a member belongs to a majority that agrees, while its leader reaches nobody else.</summary>
    private bool Includes(MemberHost member)
    {
        var leaderId = member.Node?.Status.Leader;
        if (members.Find(one => one.Identity.MemberId == leaderId) is not { Node: { } node } leader
            || !IsActive(leader) || node.Status.Applied != node.Status.LogEnd.Index)
        {
            return false;
        }

        var agreeing = 0;
        foreach (var other in members)
        {
            if (Follows(other, leader))
            {
                agreeing++;
            }
            else if (other == member || (IsActive(other) && !LinkOf(leader, other).IsBlocked))
            {
                return false;
            }
        }

        return 2 * agreeing > node.Membership.Count;
    }

    private static bool IsActive(MemberHost member) => member is { IsRunning: true, Process.IsPaused: false };

    private static bool IsHealthy(Link link) => link is { IsBlocked: false, Refusals: 0, Extra.Ticks: 0 };

    private bool Follows(MemberHost member, MemberHost leader) => member == leader
        || (IsActive(member) && member.Node?.Status == leader.Node?.Status
            && IsHealthy(LinkOf(leader, member)) && IsHealthy(LinkOf(member, leader)));

    private Link LinkOf(MemberHost from, MemberHost to) => network.LinkBetween(from.Name, to.Name);

    private sealed class Ticker(Quiescence quiescence, MemberHost member) : IRaftTicker
    {
        /// <remarks>A transfer of leadership needs its time-out.</remarks>
        public int Count(RaftNode raft, int elapsed) =>
            !raft.IsTransferring && quiescence.Includes(member) ? 0 : elapsed;
    }
}
