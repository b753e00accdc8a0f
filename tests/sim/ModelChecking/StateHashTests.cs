using Vigil.Sim.Engine;
using Vigil.Sim.ModelChecker;
using Xunit;

namespace Vigil.Tests.Sim.ModelChecking;

/// <summary>The state hash distinguishes states that can behave differently, and its audit notices mistakes.</summary>
public sealed class StateHashTests
{
    private readonly StateHasher _hasher = new(IgnoredFields.Rules);

    [Fact]
    public void Every_ignored_field_exists() => Assert.Empty(DeadValues.Rules.UnknownFields);

    [Fact]
    public void Equal_graphs_have_equal_hashes_and_other_graphs_do_not()
    {
        var hashes = CreateGraphs().Select(_hasher.Hash).ToList();

        Assert.Equal(hashes, CreateGraphs().Select(_hasher.Hash));
        Assert.Distinct(hashes);
    }

    [Fact]
    public void Each_of_many_objects_of_a_type_has_its_own_identity()
    {
        List<int>[] lists = [.. Enumerable.Range(0, 40).Select(static _ => new List<int>())];

        Assert.Distinct(lists.Append([]).Select(again => _hasher.Hash((lists, again))));
    }

    [Fact]
    public void The_position_and_the_locals_of_a_suspended_method_count()
    {
        Assert.Equal(HashAfter(yields: 1, argument: 5), HashAfter(yields: 1, argument: 5));
        Assert.NotEqual(HashAfter(yields: 1, argument: 5), HashAfter(yields: 1, argument: 6));
        Assert.NotEqual(HashAfter(yields: 1, argument: 5), HashAfter(yields: 2, argument: 5));
    }

    [Fact]
    public void An_ended_registration_counts_neither_as_its_successor_nor_as_the_free_nodes()
    {
        Assert.Equal(HashOfEnded(others: 0), HashOfEnded(others: 2));

        using var source = new CancellationTokenSource();
        var ended = source.Token.Register(DoNothing);
        ended.Dispose();
        var successor = source.Token.Register(DoNothing);
        Assert.NotEqual(_hasher.Hash((source, ended)), _hasher.Hash((source, successor)));
    }

    [Theory]
    [InlineData(2, null)]
    [InlineData(3, "has different outputs")]
    public void The_audit_finds_state_that_the_hash_leaves_out(int modulus, string? expected)
    {
        var counter = new Component<int, int, int>(() => new Counter(modulus), _hasher);
        var odd = counter.Step(state: 0, input: 1).Next;
        Assert.Equal(0, counter.Step(odd, input: 1).Next);

        var audit = counter.Audit(int.MaxValue);

        Assert.Equal(1, audit.Steps);
        Assert.Equal(expected is null, audit.Mismatch is null);
        Assert.Contains(expected ?? "", audit.Mismatch ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void A_step_that_two_workers_run_at_once_gives_the_audit_no_second_path()
    {
        var otherWorker = new Queue<Action>();
        var counter = new Component<int, int, int>(CreateCounter, _hasher);
        otherWorker.Enqueue(() => counter.Step(state: 0, input: 1));

        var odd = counter.Step(state: 0, input: 1).Next;
        Assert.Equal(0, counter.Step(odd, input: 1).Next);

        Assert.Empty(otherWorker);
        Assert.Equal(1, counter.Audit(int.MaxValue).Steps);

        Counter CreateCounter()
        {
            if (otherWorker.TryDequeue(out var step))
            {
                step();
            }

            return new Counter(modulus: 2);
        }
    }

    private static object[] CreateGraphs()
    {
        var shared = new List<int>();
        var cycle = new List<object>();
        cycle.Add(cycle);
        return
        [
            (shared, shared), (shared, new List<int>()), cycle, new List<object> { shared },
            new Queue<int>([1, 2]), new Queue<int>([2, 1]), new LinkedList<int>([1]), new LinkedList<int>([2]),
            new Dictionary<int, string> { [1] = "a" }, new Dictionary<int, string> { [1] = "b" },
            ("ab", "c"), ("a", "bc"), new byte[1], new byte[2], (0.25, true), (0.5, true), (0.5, false),
            new Api.WatchResponse(), new Api.WatchResponse { Created = true },
        ];
    }

    private static async Task<int> YieldTwiceAsync(int argument)
    {
        await Task.Yield();
        await Task.Yield();
        return argument;
    }

    private static void DoNothing()
    {
    }

    /// <summary>Hashes a registration that has ended after some others.</summary>
    private ulong HashOfEnded(int others)
    {
        using var source = new CancellationTokenSource();
        var registrations = Enumerable.Range(0, others + 1).Select(_ => source.Token.Register(DoNothing)).ToList();
        registrations.ForEach(static registration => registration.Dispose());
        return _hasher.Hash(registrations[^1]);
    }

    private ulong HashAfter(int yields, int argument)
    {
        var context = new StepContext();
        context.Run(() => context.Track(YieldTwiceAsync(argument)));
        for (var done = 1; done < yields; done++)
        {
            context.RunNext();
        }

        return _hasher.Hash(context);
    }

    /// <summary>Outputs its sum modulo a number, but shows the hash only whether the sum is odd.</summary>
    private sealed class Counter(int modulus) : Actor<int, int, int>
    {
        private int _sum;

        public override object State => _sum % 2;

        public override void Apply(int input)
        {
            _sum += input;
            Outputs?.Add(_sum % modulus);
        }

        public override int Inspect() => _sum;
    }
}
