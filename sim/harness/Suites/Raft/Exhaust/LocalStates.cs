using Vigil.Raft;

namespace Vigil.Sim.Harness.Suites.Raft.Exhaust;

/// <summary>
/// The states of the individual machines in a scope, and the transitions that the real nodes make between them.
/// </summary>
/// <remarks>
/// Each input is run once per state on a real node, by replaying the path from the initial state: nodes can't be
/// copied, and the paths are short. States with equal <see cref="Fingerprint"/> are merged.
/// </remarks>
internal sealed class LocalStates(SmallScope scope, SmallScript script)
{
    private readonly Dictionary<(int Node, Fingerprint), LocalState> _states = [];
    private readonly Dictionary<Fingerprint, int> _numbers = [];
    private readonly List<Message> _messages = [];
    private readonly Dictionary<(int, int), RaftViolation?> _pairs = [];

    /// <summary>The number of states.</summary>
    public int Count => _states.Count;

    /// <summary>The number of times that a real node was replayed from its initial state.</summary>
    public int Runs { get; private set; }

    /// <summary>Returns the message with a number.</summary>
    public Message MessageOf(int number) => _messages[number];

    /// <summary>Returns the initial state of a node.</summary>
    public LocalState First(int node) =>
        Find(SmallStart.Machine(scope, script, null, node), node, null, default);

    /// <summary>Returns the transitions for an input, starting with the one without a crash.</summary>
    public LocalMove[] Moves(LocalState from, LocalInput input)
    {
        if (from.MovesOf(input) is not { } moves)
        {
            var bounds = new List<int>();
            var all = new List<LocalMove> { Move(from, input, bounds) };
            for (var place = 0; place < bounds.Count; place++)
            {
                for (var answer = 1; answer < bounds[place]; answer++)
                {
                    all.Add(Move(from, input with { Crash = new LocalCrash(place, answer) }, null));
                }
            }

            moves = [.. all];
            from.Keep(input, moves);
        }

        return moves;
    }

    /// <summary>The law that two machines in these states break; null for none.</summary>
    public RaftViolation? Between(LocalState one, LocalState other)
    {
        var pair = one.Number < other.Number ? (one.Number, other.Number) : (other.Number, one.Number);
        if (!_pairs.TryGetValue(pair, out var violation))
        {
            violation = PairwiseLaws.Between(one.PastActions, other.PastActions);
            _pairs.Add(pair, violation);
        }

        return violation;
    }

    /// <summary>Rebuilds a machine in a known state.</summary>
    public SmallMachine Rebuild(LocalState state)
    {
        var way = new Stack<LocalInput>();
        for (var at = state; at.Before is not null; at = at.Before)
        {
            way.Push(at.Input);
        }

        Runs++;
        var machine = SmallStart.Machine(scope, script, null, state.Node);
        foreach (var input in way)
        {
            Feed(machine, input, null);
            machine.Clear();
        }

        return machine;
    }

    private void Feed(SmallMachine machine, LocalInput input, List<int>? bounds)
    {
        var place = 0;
        machine.Feed(input.Event, input.Message < 0 ? null : MessageOf(input.Message), bound =>
        {
            bounds?.Add(bound);
            return place++ == input.Crash?.Place ? input.Crash.Value.Answer : 0;
        });
    }

    private LocalMove Move(LocalState from, LocalInput input, List<int>? bounds)
    {
        var machine = Rebuild(from);
        try
        {
            Feed(machine, input, bounds);
        }
        catch (Exception failure)
        {
            var violation = new RaftViolation(RaftLaw.InvariantHeld, $"n{machine.Id}: {failure.Message}", 0);
            return new LocalMove(from, [], [], violation);
        }

        var sent = machine.Sent.Select(NumberOf).ToArray();
        var after = Find(machine, from.Node, from, input);
        return new LocalMove(after, sent, [.. machine.Reads], PairwiseLaws.Of(after.PastActions));
    }

    private LocalState Find(SmallMachine machine, int node, LocalState? before, LocalInput input)
    {
        var fingerprint = Fingerprint.Of(machine.Parts);
        if (!_states.TryGetValue((node, fingerprint), out var state))
        {
            state = new LocalState(_states.Count, node, before, input)
            {
                PastActions = machine.PastActions,
                Fingerprint = fingerprint,
            };
            _states.Add((node, fingerprint), state);
        }

        return state;
    }

    private int NumberOf(Message message)
    {
        var fingerprint = Fingerprint.Of([message]);
        if (!_numbers.TryGetValue(fingerprint, out var number))
        {
            number = _messages.Count;
            _messages.Add(message);
            _numbers.Add(fingerprint, number);
        }

        return number;
    }
}
