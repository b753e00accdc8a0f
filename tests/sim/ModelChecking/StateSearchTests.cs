using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.ModelChecker;
using Vigil.Sim.Suites;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.ModelChecking;

/// <summary>The state search, on graphs whose answers are known.</summary>
[Trait("Category", "Slow")]
public sealed class StateSearchTests
{
    [Fact]
    public void Each_state_is_visited_once()
    {
        var result = Grid(size: 100).Search(new());

        Assert.True(result.IsComplete);
        Assert.Equal((10_000, 19_800, 198), (result.States, result.Transitions, result.Depth));
    }

    [Fact]
    public void A_search_that_reaches_its_limit_is_not_complete()
    {
        Assert.False(Grid(size: 10).Search(new() { MaxStates = 99 }).IsComplete);
        Assert.True(Grid(size: 10).Search(new() { MaxStates = 100 }).IsComplete);
    }

    [Fact]
    public void A_counterexample_is_a_shortest_path()
    {
        var graph = new Graph(static state => [state + 1, 3 * state]) { Forbidden = 28 };

        Assert.Equal(["1", "3", "9", "27", "28"], Replay(graph, Law.Unique));
    }

    [Fact]
    public void A_violation_at_rest_is_preferred_to_a_longer_violation_that_is_found_earlier()
    {
        var graph = new Graph(Edges((0, 1), (0, 2), (1, 3))) { Forbidden = 3, Unfinished = 2 };

        Assert.Equal(["2"], Replay(graph, Law.Reliable));
    }

    [Fact]
    public void A_cycle_of_fair_actions_violates_liveness()
    {
        var graph = new Graph(Edges((1, 2), (2, 3), (3, 4), (3, 1))) { Optional = Edges((0, 1)) };

        Assert.Equal(["1", "2", "3", "1"], Replay(graph, Law.Convergence));
    }

    [Fact]
    public void A_cycle_that_needs_a_fault_does_not_violate_liveness() =>
        Assert.True(new Graph(Edges((0, 1), (1, 2))) { Optional = Edges((2, 0)) }.Search(new()).IsComplete);

    [Fact]
    public void An_endless_path_violates_liveness() =>
        Assert.Equal(500, Replay(new Graph(static state => [state + 1]), Law.Convergence).Count);

    [Fact]
    public void A_scope_that_never_reaches_its_situation_fails()
    {
        var scope = new StreamScope("one-put", Situations.Events | Situations.FullBuffer) { Writes = 1 };

        var flaw = scope.CreateSpace().Search(new()).Flaw;

        Assert.Contains("never reaches these situations: FullBuffer.", flaw, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, null, int.MaxValue)]
    [InlineData(null, null, 20_000)]
    [InlineData(30_001, null, int.MaxValue)]
    [InlineData(30_001, 16_000, int.MaxValue)]
    public void The_number_of_workers_does_not_change_the_result(int? forbidden, int? unfinished, int maxStates)
    {
        // A binary tree, whose levels have many blocks.
        var tree = new Graph(static _ => [])
        {
            Optional = static state => state < 20_000 ? [(2 * state) + 1, (2 * state) + 2, state / 3] : [],
            Forbidden = forbidden,
            Unfinished = unfinished,
        };

        var alone = Describe(tree.Search(new() { MaxStates = maxStates, Workers = 1 }));

        Assert.Equal(alone, Describe(tree.Search(new() { MaxStates = maxStates, Workers = 4 })));
        var property = unfinished is not null ? Law.Reliable.Name : forbidden is not null ? Law.Unique.Name : "none";
        Assert.Contains($"violation {property}", alone, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("stream-future")]
    [InlineData("raft-crash")]
    public void Real_code_has_the_same_states_on_several_threads(string name)
    {
        var scope = StateSuite.FindScope(name)!;

        var together = scope.CreateSpace().Search(new() { Workers = 4 });

        Assert.Equal(Describe(scope.CreateSpace().Search(new() { Workers = 1 })), Describe(together));
        Assert.Null(together.Incomplete);
    }

    private static string Describe(StateSearchResult result) =>
        $"{result}, limit {result.Limit}, violation {result.Counterexample?.Violation.Property ?? "none"} by "
        + string.Join(' ', result.Counterexample?.Choices.Select(static choice => choice.Value) ?? []);

    private static Graph Grid(int size) => new(state =>
        new[] { state % size < size - 1 ? state + 1 : int.MaxValue, state + size }.Where(next => next < size * size));

    private static Func<int, IEnumerable<int>> Edges(params (int From, int To)[] edges) =>
        state => edges.Where(edge => edge.From == state).Select(static edge => edge.To);

    /// <summary>Searches a graph, and returns the states through which its counterexample replays.</summary>
    private static List<string> Replay(Graph graph, Law property)
    {
        var found = graph.Search(new()).Counterexample!;
        var trace = new StateTrace();

        var replayed = graph.Walk(new ChoiceStream(new ReplayChooser(found.Choices, isStrict: true)), trace);

        Assert.Equal((found.Violation, found.Steps), (replayed, trace.Steps));
        Assert.Equal(property.Name, found.Violation.Property);
        return [.. trace.Lines.Select(static line => line.What)];
    }

    /// <summary>An action is the state that it leads to.</summary>
    private sealed class Graph(Func<int, IEnumerable<int>> fair) : ScopeSpace<int, int>(Situations.None)
    {
        public Func<int, IEnumerable<int>> Optional { get; init; } = static _ => [];

        public int? Forbidden { get; init; }

        public int? Unfinished { get; init; }

        public override IReadOnlyList<IComponent> Components => [];

        public override IReadOnlyList<int> InitialStates => [0];

        public override ulong Hash(in int state) => Hash64.Append(0, state);

        public override void AddFairActions(in int state, List<int> actions) => actions.AddRange(fair(state));

        public override void AddOptionalActions(in int state, List<int> actions) => actions.AddRange(Optional(state));

        public override int Next(in int state, int action, StateTrace? trace)
        {
            trace?.Add("graph", $"{action}");
            Violations.Require(action != Forbidden, Law.Unique, "The state is forbidden.");
            return action;
        }

        public override void CheckAtRest(in int state) =>
            Violations.Require(state != Unfinished, Law.Reliable, "The state is unfinished.");
    }
}
