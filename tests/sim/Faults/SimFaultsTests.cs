using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Faults;

/// <summary>A fault removes only its own block from a link.</summary>
public sealed class SimFaultsTests
{
    [Fact]
    public void A_fault_that_outlives_a_healing_of_the_network_does_not_lift_a_later_block()
    {
        var network = new SimNetwork(new Scheduler(new ChoiceStream(new RandomWalk(1))), new LinkOptions());
        var faults = new SimFaults(network);
        var link = network.LinkBetween("a", "b");
        var earlier = faults.Block(Route.Between("a", "b"));
        network.Heal();
        Assert.False(link.IsBlocked);

        var later = faults.Block(Route.Between("a", "b"));
        earlier.Heal();
        Assert.True(link.IsBlocked);
        later.Heal();
        Assert.False(link.IsBlocked);
    }
}
