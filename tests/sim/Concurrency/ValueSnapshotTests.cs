using System.Collections.Immutable;
using Vigil.Sim.Concurrency.Results;
using Xunit;

namespace Vigil.Tests.Sim.Concurrency;

/// <summary>Unequal results never match, and equal results always match, in any type nested two deep.</summary>
public sealed class ValueSnapshotTests
{
    /// <summary>Pairs of unequal values that are easily confused.</summary>
    private static readonly (Func<object?> One, Func<object?> Other)[] Leaves =
    [
        (() => 1, () => 2),
        (() => 1, () => 1L),
        (() => 1, () => "1"),
        (() => null, () => "null"),
        (() => 0.1 + 0.2, () => 0.3),
        (() => "a\\n", () => "a\n"),
        (() => new List<string> { "a", "b" }, () => new List<string> { "a\", \"b" }),
        (() => DateTime.UnixEpoch, () => DateTime.UnixEpoch.AddTicks(1)),
        (() => TimeOnly.MinValue, () => TimeOnly.MinValue.Add(TimeSpan.FromSeconds(1))),
        (() => "ab"u8.ToArray(), () => "ac"u8.ToArray()),
        (() => new Uri("http://a/1"), () => new Uri("http://a/2")),
        (() => new FormatException("a"), () => new FormatException("b")),
    ];

    private static readonly Dictionary<string, Func<object?, object>> Containers = new()
    {
        ["array"] = item => new[] { item },
        ["list"] = item => new List<object?> { 0, item },
        ["set"] = item => new HashSet<object?> { 0, item },
        ["dictionary"] = item => new Dictionary<int, object?> { [1] = item },
        ["immutable array"] = item => ImmutableArray.Create(item),
        ["memory"] = item => new ReadOnlyMemory<object?>([item]),
        ["pair"] = item => KeyValuePair.Create(1, item),
        ["tuple"] = item => (1, item),
        ["anonymous type"] = item => new { Item = item },
        ["record"] = item => new Box(item),
        ["struct"] = item => new Cell { Item = item },
        ["computed property"] = item => new Entity(item),
        ["query"] = item => new[] { item }.Where(static _ => true),
        ["iterator"] = Yield,
        ["group"] = item => Enumerable.Repeat(1, 1).GroupBy(_ => item),
    };

    public static TheoryData<string> Names => [.. Containers.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Only_equal_values_match(string outer)
    {
        // A lazy sequence behind a computed property isn't enumerated, because that would run the user's code.
        string[] unreadable = outer == "computed property" ? ["query", "iterator", "group"] : [];
        var cases = Containers.Keys.Except(unreadable).SelectMany(_ => Leaves, static (inner, leaf) => (inner, leaf));
        Assert.All(cases, one =>
        {
            var (first, second) = one.leaf;
            foreach (var callsGetters in (bool[])[false, true])
            {
                Assert.Equal(StructureOf(first, callsGetters), StructureOf(first, callsGetters));
                Assert.NotEqual(StructureOf(first, callsGetters), StructureOf(second, callsGetters));
            }

            string StructureOf(Func<object?> leaf, bool callsGetters) =>
                Snapshot(Containers[outer](Containers[one.inner](leaf())), callsGetters).Structure;
        });
    }

    [Fact]
    public void The_order_of_a_nested_set_is_ignored() => Assert.Equal(
        Snapshot(new Box(new HashSet<int> { 1, 2 })).Structure, Snapshot(new Box(new HashSet<int> { 2, 1 })).Structure);

    [Fact]
    public void A_cycle_and_a_long_chain_end()
    {
        List<object> cycle = [];
        cycle.Add(cycle);
        Assert.Equal("[(parent 0)]", Snapshot(cycle).Structure);
        var chain = Enumerable.Range(0, 100_000).Aggregate(new Entity(null), static (next, _) => new Entity(next));
        Assert.Contains("…", Snapshot(chain).Structure, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_objects_without_equality_have_an_identity()
    {
        var entity = new Entity("text");
        Assert.Equal([entity], Snapshot(new Box(entity)).Objects);
    }

    private static ValueSnapshot Snapshot(object value, bool callsGetters = false) =>
        ValueSnapshot.Of(value, items: null, instance: null, hasTypes: true, callsGetters);

    private static IEnumerable<object?> Yield(object? item)
    {
        yield return item;
    }

    private struct Cell
    {
        public object? Item { get; init; }
    }

    private sealed record Box(object? Item);

    private sealed class Entity(object? item)
    {
        public object?[] Items => [Item];

        private object? Item => item;

        public override string ToString() => "an entity";
    }
}
