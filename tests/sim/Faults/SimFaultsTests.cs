using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Xunit;

namespace Vigil.Tests.Sim.Faults;

/// <summary>Faults of links can overlap, and the trace describes them.</summary>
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

    [Theory]
    [InlineData("ab", "a: FAULT messages to b")]
    [InlineData("ab ba", "a: FAULT messages to and from b")]
    [InlineData("ab ba ac ca", "a: FAULT messages to and from b, c")]
    [InlineData("ba ca", "b: FAULT messages from b, c to a")]
    [InlineData("ac ca ad da bc cb bd db", "a: FAULT messages between {a, b} and {c, d}")]
    [InlineData("ab ac ba", "a: FAULT messages to b, c", "b: FAULT messages to a")]
    public void The_trace_groups_the_links_of_a_fault(string links, params string[] expected)
    {
        var network = new SimNetwork(new Scheduler(new ChoiceStream(new RandomWalk(1))), new LinkOptions());
        var lines = new List<string>();
        var faults = new SimFaults(network, (machine, text) => lines.Add($"{machine}: {text}"));

        faults.Block([.. links.Split(' ').Select(static link => new Route(link[..1], link[1..]))]);

        Assert.Equal(expected.Select(static line => $"{line} are blocked"), lines);
    }
}
