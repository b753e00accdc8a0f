using Vigil.Seams;
using Vigil.Sim.Cli.Exhaust;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Suites;
using Vigil.Sim.Harness.Suites.Raft;
using Vigil.Sim.Harness.Suites.Raft.Exhaust;
using Vigil.Sim.Strategies.Exhaust;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>Exhaustive searches of small scopes find the deliberate bugs that can show there.</summary>
public sealed class ScopeMutantTests
{
    public static TheoryData<string, string> InScopes() =>
        Pairs(Scope.All.Select(static scope => (scope.Name, scope.Mutants)));

    public static TheoryData<string, string> InRaftScopes() =>
        Pairs(SmallScopes.All.Select(static scope => (scope.Name, scope.Mutants)));

    [Theory]
    [MemberData(nameof(InScopes))]
    public void A_mutant_is_found_in_its_scope(string name, string mutant)
    {
        var scope = Scope.Find(name) ?? throw Invariant.Unreachable($"{name} is a scope.");
        var result = Exhaustion.Run(
            choices => scope.Run(choices, new ActiveMutant(mutant)), 2_000_000, stopsAtFailure: true);
        Assert.NotNull(result.Failure);
    }

    [Theory]
    [MemberData(nameof(InRaftScopes))]
    [Trait("Category", "Long")]
    public void A_mutant_is_found_in_its_Raft_scope(string name, string mutant) =>
        Assert.NotNull(SmallSearch.States(Find(name), mutant, 1_000_000, reduces: false).Violation);

    [Fact]
    public void Every_Raft_mutant_is_in_a_scope_or_listed_as_uncovered() => Assert.Equal(
        RaftScopes.Mutants.Order(),
        SmallScopes.All.SelectMany(static scope => scope.Mutants).Concat(SmallScopes.MutantsInNone).Distinct().Order());

    [Fact]
    public void A_search_by_executions_finds_a_mutant_and_its_story()
    {
        var found = SmallSearch.Executions(Find("raft-elections"), "VoteTwice", 100_000);
        Assert.NotNull(found.Violation);
        Assert.Contains(found.Trace, static line => line.Contains("Vote", StringComparison.Ordinal));
    }

    [Fact]
    public void A_store_that_drops_events_is_caught()
    {
        var scope = new SmallScope("dropping", "dropping",
        [
            new SmallScript(
            [
                [new(SmallKind.TimeOut, 1)],
                [new(SmallKind.Put, 1, 1)],
                [new(SmallKind.Put, 1, 2)],
                [new(SmallKind.Watch, 1), new(SmallKind.Drain, 1)],
            ]),
        ])
        {
            HasStores = true,
        };
        Assert.Null(SmallSearch.States(scope).Violation);
        using var bug = ActiveMutant.SwitchOn("DropWhenBlocked");
        Assert.Equal(RaftLaw.InvariantHeld, SmallSearch.States(scope).Violation?.Law);
    }

    private static TheoryData<string, string> Pairs(IEnumerable<(string Name, IReadOnlyList<string> Mutants)> scopes)
    {
        var data = new TheoryData<string, string>();
        foreach (var (name, mutants) in scopes)
        {
            foreach (var mutant in mutants)
            {
                data.Add(name, mutant);
            }
        }

        return data;
    }

    private static SmallScope Find(string name) =>
        SmallScopes.Find(name) ?? throw Invariant.Unreachable($"{name} is a scope.");
}
