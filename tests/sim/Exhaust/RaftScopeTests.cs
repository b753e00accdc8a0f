using Vigil.Seams;
using Vigil.Sim.Harness.Suites.Raft.Exhaust;
using Xunit;

namespace Vigil.Tests.Sim.Exhaust;

/// <summary>Exhaustive searches of small Raft scopes: their results, and that different searches agree.</summary>
public sealed class RaftScopeTests
{
    private static readonly SmallEvent First = new(SmallKind.TimeOut, 1);

    /// <summary>Scopes small enough for every execution to be run within a second.</summary>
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
    [Trait("Category", "Slow")]
    public void Searches_by_executions_and_by_states_agree(string name)
    {
        var scope = Smallest.First(scope => scope.Name == name);
        var plain = SmallSearch.States(scope, reduces: false);
        var reduced = SmallSearch.States(scope);
        var run = SmallSearch.Executions(scope);
        Assert.Null(plain.Violation ?? reduced.Violation ?? run.Violation);
        Assert.Equal(plain.Visits, reduced.Visits);
        Assert.True(plain.HasEndsOf(reduced) && plain.HasEndsOf(run), $"{name} ends elsewhere.");
        Assert.Equal(reduced.Classes, run.Classes);
        Assert.Equal(run.Classes, (UInt128)run.Visits);
        Assert.True(run.Classes > 1 && plain.Interleavings > run.Classes, $"{name} has {run.Classes} classes.");
    }

    [Theory]
    [InlineData("raft-term", 3_416, 99_120, 10)]
    [InlineData("raft-elections", 102_446, 10_639_074, 138)]
    [InlineData("raft-crash", 3_129, 13_594, 54)]
    [InlineData("raft-transfer", 14_222, 2_132_845, 174)]
    [InlineData("raft-pre-vote", 50_408, 2_535_720, 44)]
    [Trait("Category", "Slow")]
    public void All_states_of_a_Raft_scope_satisfy_the_laws(string name, long states, long classes, int ends)
    {
        var plain = SmallSearch.States(Find(name), reduces: false);
        Assert.Null(plain.Violation);
        Assert.True(plain.IsComplete);
        Assert.Equal((states, ends), (plain.Visits, plain.Ends));
        var reduced = SmallSearch.States(Find(name));
        Assert.Equal(((UInt128)classes, states), (reduced.Classes, reduced.Visits));
        Assert.True(plain.HasEndsOf(reduced), "What sleeps hides an end.");
    }

    [Fact]
    public void Fingerprints_include_the_internal_state_of_nodes()
    {
        var (one, other) = (Machine(), Machine());
        Assert.Equal(Fingerprint.Of(one.Parts), Fingerprint.Of(other.Parts));
        one.Tick();
        Assert.NotEqual(Fingerprint.Of(one.Parts), Fingerprint.Of(other.Parts));
        other.Tick();
        Assert.Equal(Fingerprint.Of(one.Parts), Fingerprint.Of(other.Parts));

        SmallMachine Machine() => SmallStart.Machine(Smallest[0], Smallest[0].Scripts[0], null, 1);
    }

    private static SmallScope Of(string name, SmallScript script) => new(name, name, [script]);

    private static SmallScope Find(string name) =>
        SmallScopes.Find(name) ?? throw Invariant.Unreachable($"{name} is a scope.");
}
