using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Faults;

/// <summary>Shrinking ends in the simplest choices, which must therefore be those of a working cluster.</summary>
[Trait("Category", "Slow")]
public sealed class SimplestChoicesTests
{
    /// <summary>Members that always drew the same election timeout would split their votes forever.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void With_the_simplest_choices_members_elect_a_leader(int members)
    {
        var client = new ClientScript([new PutStep(0, PrevKv: false), new GetStep(0, 1, 0, 0)]);
        var world = new WorldOptions { Members = members, ThinksMs = 300, RestsMs = 300 };
        var choices = new ChoiceStream(new ReplayChooser([], isStrict: false));
        Assert.Empty(Execution.Run(new Workload(world, [client], []), choices, default).Violations);
    }
}
