using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.ModelChecker;
using Vigil.Sim.Suites;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.ModelChecking;

/// <summary>The search of sets agrees with the search of single states.</summary>
[Trait("Category", "Slow")]
public sealed class SetSearchTests
{
    [Theory]
    [InlineData("watch-cursor")]
    [InlineData("watch-reconnect+writes=1")]
    [InlineData("watch-failover+writes=1+progress-requests=0")]
    [InlineData("watch-reset+writes=1")]
    [InlineData("watch-merged+writes=1")]
    public void Real_code_has_the_same_states_and_steps(string name)
    {
        var scope = StateSuite.FindScope(name)!;

        var (sets, single) = (scope.CreateSpace().Search(new()), ((SlotSpace)scope.CreateSpace()).SearchSingleStates());

        Assert.True(sets.IsComplete);
        Assert.Equal((single.States, single.ComponentSteps), (sets.States, sets.ComponentSteps));
    }

    /// <summary>Each violation is too deep for the first breadth-first search.</summary>
    [Theory]
    [InlineData(Flaw.None, null, 0)]
    [InlineData(Flaw.FailingAction, "Unique", 3 * Counters.Max)]
    [InlineData(Flaw.FailureAtRest, "Reliable", (2 * Counters.Max) + 1)]
    [InlineData(Flaw.Cycle, "Convergence", (2 * Counters.Max) + 2)]
    [InlineData(Flaw.BlockedCycle, null, 0)]
    [InlineData(Flaw.EndlessPath, "Convergence", Counters.Depth)]
    public void A_violation_has_a_shortest_path_that_replays(Flaw flaw, string? property, int steps)
    {
        var (sets, single) = (new Counters(flaw).Search(new()), new Counters(flaw).SearchSingleStates());
        var choices = new ChoiceStream(new ReplayChooser(sets.Counterexample?.Choices ?? [], isStrict: false));

        Assert.Equal((property, steps), (sets.Counterexample?.Violation.Property, sets.Counterexample?.Steps ?? 0));
        Assert.Equal(sets.Counterexample?.Violation, single.Counterexample?.Violation);
        Assert.Equal(sets.Counterexample?.Violation, new Counters(flaw).Walk(choices, new StateTrace()));
        Assert.True(property is not null || sets.States == single.States);
    }

    [Fact]
    public void Each_limit_gives_a_partial_result()
    {
        StateSearchOptions[] limits =
        [
            new() { MaxStates = 10 }, new() { Time = TimeSpan.Zero }, new() { MaxHeapBytes = 1 },
            new() { Stop = new CancellationToken(canceled: true) },
        ];

        var results = Array.ConvertAll(limits, limit => new Counters(Flaw.FailingAction).Search(limit));

        Assert.Equal(Enum.GetValues<StateSearchLimit>()[1..], results.Select(result => result.Limit));
        Assert.InRange(results[0].Depth, 1, 10);
    }

    /// <summary>What is wrong with the counters.</summary>
    public enum Flaw
    {
        None,
        FailingAction,
        FailureAtRest,
        Cycle,
        BlockedCycle,
        EndlessPath,
    }

    /// <summary>Three counters. Each can count up while it is below the next one, and the last up to a limit.</summary>
    private sealed class Counters : SlotSpace
    {
        public const int Max = 20;
        public const int Depth = 4 * Max;

        private readonly Flaw _flaw;
        private readonly Counter[] _counters;

        public Counters(Flaw flaw)
            : base(Situations.None)
        {
            _flaw = flaw;
            _counters = [.. Enumerable.Range(0, 3).Select(level => new Counter(this) { Level = level })];
        }

        public override int MaxDepth => Depth;

        public override int MaxShallowSize => 100;

        public override IReadOnlyList<Slot> Slots => _counters;

        public override SlotOp RestCheck => _counters[0].CheckFirst();

        public override IReadOnlyList<IComponent> Components => [];

        private sealed class Counter(Counters system) : Slot<int, int>(initial: 0)
        {
            private Flaw Flaw => system._flaw;

            private Counter Next => system._counters[Level + 1];

            public override IEnumerable<SlotOp> ListOptionalActions(int value) => Level switch
            {
                2 when this[value] < Max || Flaw == Flaw.EndlessPath => [Set(this[value] + 1)],
                < 2 when this[value] is >= 0 and < Max => [Next.IfAtLeast(this[value] + 1, Set(this[value] + 1))],
                _ => [],
            };

            /// <summary>The first counter can go back and forth, unless the two guards exclude each other.</summary>
            public override IEnumerable<SlotOp> ListFairActions(int value) => (Level, Flaw, this[value]) switch
            {
                (0, Flaw.Cycle, 0) => [Next.IfAtLeast(Max, Set(-1))],
                (0, Flaw.Cycle, -1) => [Set(0)],
                (0, Flaw.BlockedCycle, 1) => [Next.IfAtLeast(Max, Set(2))],
                (0, Flaw.BlockedCycle, 2) => [Next.IfBelowMax(Set(1))],
                _ => [],
            };

            public SlotOp CheckFirst() => Read(0, CheckFirst);

            protected override int Show(int value) => value;

            private SlotOp Set(int count) => Change(count, Set);

            private SlotOp IfAtLeast(int count, SlotOp next) => Read((count, next), IfAtLeast);

            private SlotOp[]? IfAtLeast(int own, (int Count, SlotOp Next) guard) =>
                own >= guard.Count ? [guard.Next] : null;

            private SlotOp IfBelowMax(SlotOp next) => Read(next, IfBelowMax);

            private SlotOp[]? IfBelowMax(int own, SlotOp next) => own < Max ? [next] : null;

            private SlotOp[] CheckFirst(int own, int _) =>
                Flaw == Flaw.FailureAtRest && own == 1 ? [Next.CheckSecond()] : [];

            private SlotOp CheckSecond() => Read(0, CheckSecond);

            private SlotOp[] CheckSecond(int own, int _)
            {
                Violations.Require(own < Max, Law.Reliable, "The state is unfinished.");
                return [];
            }

            private (int, SlotOp[]) Set(int _, int count)
            {
                Violations.Require((Flaw, Level, count) != (Flaw.FailingAction, 0, Max), Law.Unique, "Too high.");
                return (count, []);
            }
        }
    }
}
