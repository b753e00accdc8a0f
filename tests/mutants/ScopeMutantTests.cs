using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>Exhaustive searches of small scopes find the deliberate bugs that can show there.</summary>
[Trait("Category", "Slow")]
public sealed class ScopeMutantTests
{
    /// <summary>The bugs of the scope with the most interleavings, or those of the other scopes.</summary>
    public static TheoryData<string, string> InScopes(bool isLargest) => Pairs(Scope.All
        .Where(scope => (scope.Name == "reconnect") == isLargest)
        .Select(static scope => (scope.Name, scope.Mutants)));

    public static TheoryData<string, string> InRaftScopes() =>
        Pairs(SmallScopes.All.Select(static scope => (scope.Name, scope.Mutants)));

    [Theory]
    [MemberData(nameof(InScopes), false)]
    public void A_mutant_is_found_in_its_scope(string name, string mutant)
    {
        var scope = Scope.Find(name) ?? throw Invariant.Unreachable($"{name} is a scope.");
        var result = Exhaustion.Run(
            choices => scope.Run(choices, new ActiveMutant(mutant)), 2_000_000, stopsAtFailure: true);
        Assert.NotNull(result.Failure);
    }

    [Theory]
    [MemberData(nameof(InScopes), true)]
    [Trait("Category", "Long")]
    public void A_mutant_is_found_in_the_largest_scope(string name, string mutant) =>
        A_mutant_is_found_in_its_scope(name, mutant);

    [Theory]
    [MemberData(nameof(InRaftScopes))]
    [Trait("Category", "Long")]
    public void A_mutant_is_found_in_its_Raft_scope(string name, string mutant) =>
        Assert.NotNull(Search(Find(name), mutant));

    [Fact]
    public void Every_Raft_mutant_is_in_a_scope_or_listed_as_uncovered() => Assert.Equal(
        ScopeBugs.OfRaft.Order(),
        SmallScopes.All.SelectMany(static scope => scope.Mutants).Concat(SmallScopes.MutantsInNone).Distinct().Order());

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
        Assert.Null(Search(scope, mutant: null));
        Assert.Equal(RaftLaw.InvariantHeld.Name, Search(scope, "DropWhenBlocked")?.Property);
    }

    private static StateViolation? Search(SmallScope scope, string? mutant)
    {
        using var bug = new ActiveMutant(mutant).SwitchOn();
        return scope.CreateSpace().Search(new() { MaxStates = 1_000_000 }).Counterexample?.Violation;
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
