using Vigil.Replica;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Faults;

/// <summary>
/// The impossible messages of a hostile peer are invalid for every receiver, whatever its term and log.
/// </summary>
public sealed class HostileNumberTests
{
    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 0)]
    [InlineData(1, 1)]
    [InlineData(7, 40)]
    public void Members_refuse_every_impossible_message(int term, int committed)
    {
        var known = new ObservedTraffic(Cluster: 1, Id: 2, Other: 3, Follower: 3, Leader: 2, term, committed);
        for (var which = 0; which < HostileNumbers.Count; which++)
        {
            var message = HostileNumbers.Of(which, known);
            var refused = Record.Exception(() => PeerRules.Check(message.ToRaft(), known.Id));
            Assert.True(refused is InvalidDataException, $"forgery {which} in term {term}: {refused}");
        }
    }
}
