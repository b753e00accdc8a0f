using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Suites;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Exhaust;

/// <summary>
/// All equivalence classes of executions of the real code in small scopes: their number, and that each satisfies the
/// laws.
/// </summary>
public sealed class ScopeTests
{
    private const int MaxExecutions = 100_000;

    [Theory]
    [InlineData("put", 41_400)]
    [InlineData("compact", 51_864)]
    [InlineData("blocked", 13_210)]
    [Trait("Category", "Long")]
    public void All_classes_of_a_scope_satisfy_the_laws(string name, int classes)
    {
        var result = Search(name);
        Assert.Null(result.Failure);
        Assert.True(result.IsComplete);
        Assert.Equal(classes, result.Classes.Count);
    }

    /// <summary>The state search of watch-reconnect is complete. This scope has too many classes for that.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public void The_first_classes_of_a_reconnect_satisfy_the_laws()
    {
        var result = Search("reconnect");
        Assert.Null(result.Failure);
        Assert.Equal(MaxExecutions, result.Executions);
    }

    [Theory]
    [InlineData("put")]
    [InlineData("compact")]
    [InlineData("blocked")]
    [Trait("Category", "Long")]
    public void A_random_walk_finds_no_class_that_the_search_missed(string name)
    {
        var known = Search(name).Classes;
        var seen = new HashSet<ulong>();
        for (var seed = 0UL; seed < 4_000; seed++)
        {
            seen.Add(Find(name).Run(new ChoiceStream(new RandomOrder(seed)), default).Class);
        }

        Assert.Empty(seen.Except(known));
        Assert.True(seen.Count > 150, $"Only {seen.Count} classes were seen of {known.Count}.");
    }

    private static ExhaustResult Search(string name) =>
        Exhaustion.Run(choices => Find(name).Run(choices, default), MaxExecutions, stopsAtFailure: true);

    private static Scope Find(string name) => Scope.Find(name) ?? throw Invariant.Unreachable($"{name} is a scope.");
}
