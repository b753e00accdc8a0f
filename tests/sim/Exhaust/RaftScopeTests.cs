using Vigil.Sim.Engine;
using Vigil.Sim.ModelChecker;
using Vigil.Sim.Suites;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Exhaust;

/// <summary>Exhaustive searches of small Raft scopes pass the audit of their state hash.</summary>
[Trait("Category", "Slow")]
public sealed class RaftScopeTests
{
    private static readonly SmallEvent First = new(SmallKind.TimeOut, 1);

    /// <summary>Scopes small enough for every step to be audited.</summary>
    private static readonly SmallScope[] Smallest =
    [
        Of("proposal", SmallScript.Of(First, new(SmallKind.Propose, 1, 1))),
        Of("heartbeat", SmallScript.Of(First, new(SmallKind.Beat, 1))),
        Of("rivals", SmallScript.Of(First, new(SmallKind.TimeOut, 2))) with { Founders = 2 },
        Of("crash", SmallScript.Of(First, new(SmallKind.Propose, 1, 1)) with { Crashes = 2 }),
        Of("cut", new SmallScript([[First], [new(SmallKind.Cut, 2), new(SmallKind.Heal, 0)]])),
        Of("removal", SmallScript.Of(First, new(SmallKind.Remove, 1, 1))),
        Of("learner", SmallScript.Of(First, new(SmallKind.AddLearner, 1, 3))) with { Founders = 2, Spares = 1 },
        Of("transfer", SmallScript.Of(First, new(SmallKind.Transfer, 1, 2))) with { Founders = 2 },
        Of("pre-vote", SmallScript.Of(First)) with { PreVote = true },
        Of("read", SmallScript.Of(First, new(SmallKind.Read, 1, 1))) with { Founders = 2 },
        Of("store", new SmallScript(
            [[First], [new(SmallKind.Put, 1, 1)], [new(SmallKind.Watch, 2, 1), new(SmallKind.Drain, 2)]])) with
        {
            Founders = 2,
            HasStores = true,
        },
        Of("overtaking", SmallScript.Of(First)) with { Overtakes = true },
    ];

    public static TheoryData<string> SmallestNames => [.. Smallest.Select(scope => scope.Name)];

    [Theory]
    [MemberData(nameof(SmallestNames))]
    public void Nodes_with_the_same_hash_behave_in_the_same_way(string name)
    {
        var scope = Smallest.First(scope => scope.Name == name);

        var result = scope.CreateSpace().Search(new StateSearchOptions { MaxAuditedSteps = int.MaxValue });

        Assert.Null(result.Counterexample);
        Assert.Null(result.Flaw);
        Assert.True(result.IsComplete);
    }

    [Fact]
    public void The_hash_includes_the_internal_state_of_nodes()
    {
        var hasher = new HeapHasher(IgnoredFields.Rules, tracksIdentity: false);
        var one = Smallest[0].CreateMachine(node: 1, canCrash: false);
        var other = Smallest[0].CreateMachine(node: 1, canCrash: false);
        Assert.Equal(hasher.Hash(one.Parts), hasher.Hash(other.Parts));

        one.Tick();
        Assert.NotEqual(hasher.Hash(one.Parts), hasher.Hash(other.Parts));

        other.Tick();
        Assert.Equal(hasher.Hash(one.Parts), hasher.Hash(other.Parts));
    }

    private static SmallScope Of(string name, SmallScript script) => new(name, name, [script]);
}
