using Vigil.Raft;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.ModelChecker;

namespace Vigil.Sim.Suites;

/// <summary>The states of a small cluster of real Raft nodes. Each script has its own initial state.</summary>
/// <remarks>Every event of a script happens as long as it is enabled, so all actions are fair.</remarks>
internal sealed class ClusterSpace(SmallScope scope) : ScopeSpace<ClusterState, ClusterAction>(scope.Required)
{
    private readonly RaftMessages _messages = new(scope.Overtakes);

    /// <summary>Two components for each node, of which the second can crash. Each is created on demand.</summary>
    private readonly Component<NodeInput, NodeOutput, PastActions>?[] _nodes =
        new Component<NodeInput, NodeOutput, PastActions>?[2 * scope.Nodes];

    /// <summary>The violation of a machine that has changed, alone or together with another machine.</summary>
    private readonly Memo<(PastActions Changed, PastActions Other), RaftViolation?> _pairs = new(static pair =>
        PairwiseLaws.Of(pair.Changed)
            ?? (pair.Changed == pair.Other ? null : PairwiseLaws.Between(pair.Changed, pair.Other)));

    /// <inheritdoc/>
    public override IReadOnlyList<IComponent> Components => [.. _nodes.OfType<IComponent>()];

    /// <inheritdoc/>
    public override IReadOnlyList<ClusterState> InitialStates { get; } =
    [
        .. scope.Scripts.Select((script, index) =>
            new ClusterState(index, new int[scope.Nodes], new byte[script.Lanes.Count], new byte[script.Reads])),
    ];

    /// <inheritdoc/>
    public override StateViolation Endless => base.Endless with { Guarantee = RaftLaw.Convergence.Guarantee };

    /// <inheritdoc/>
    public override StateViolation Livelock => Endless with { Message = Cycle };

    /// <inheritdoc/>
    public override ulong Hash(in ClusterState state)
    {
        var hash = Hash64.Append(0, (2 * state.Script) + (state.IsCut ? 1 : 0));
        hash = Hash64.Append<int>(hash, state.Nodes);
        hash = Hash64.Append<byte>(hash, state.Lanes);
        hash = Hash64.Append<byte>(hash, state.Floors);
        return Hash64.Append<int>(hash, state.Flights);
    }

    /// <inheritdoc/>
    public override void AddFairActions(in ClusterState state, List<ClusterAction> actions)
    {
        for (var lane = 0; lane < state.Lanes.Length; lane++)
        {
            var events = scope.Scripts[state.Script].Lanes[lane];
            if (state.Lanes[lane] < events.Count && events[state.Lanes[lane]] is var next
                && (!next.NeedsLeader || ViewOf(state, next.Node).Led.Count > 0))
            {
                AddOutcomes(state, new ClusterAction(new NodeInput(next), lane), actions);
            }
        }

        for (var index = 0; index < state.Flights.Length; index++)
        {
            if (_messages.CanArrive(state.Flights, index))
            {
                var message = state.Flights[index];
                var arrival = new SmallEvent(SmallKind.Arrive, (int)_messages[message].To);
                AddOutcomes(state, new ClusterAction(new NodeInput(arrival, message), index), actions);
            }
        }
    }

    /// <inheritdoc/>
    public override ClusterState Next(in ClusterState state, ClusterAction action, StateTrace? trace)
    {
        var (input, source) = action;
        var isLost = IsLost(state, input);
        if (trace is not null)
        {
            AddInput(trace, state, input, isLost);
        }

        var next = input.Event.Kind == SmallKind.Arrive
            ? state with { Flights = [.. state.Flights.AsSpan(0, source), .. state.Flights.AsSpan(source + 1)] }
            : state with { Lanes = Replace(state.Lanes, source, (byte)(state.Lanes[source] + 1)) };
        if (isLost)
        {
            Reached.Add(Situations.LostMessage);
            return next;
        }

        return input.Event.Kind switch
        {
            SmallKind.Cut or SmallKind.Heal => next with { IsCut = input.Event.Kind == SmallKind.Cut },
            SmallKind.Read => StepNode(BeginRead(next, input.Event.Argument), input, trace),
            _ => StepNode(next, input, trace),
        };
    }

    /// <inheritdoc/>
    public override void CheckAtRest(in ClusterState state)
    {
        var machines = new List<SmallMachine>();
        for (var node = 1; node <= scope.Nodes; node++)
        {
            machines.Add(Rebuild(state, node));
        }

        ThrowIfViolated(SmallEnd.Converge(machines));
    }

    private static T[] Replace<T>(T[] items, int index, T item) =>
        [.. items.AsSpan(0, index), item, .. items.AsSpan(index + 1)];

    private static void ThrowIfViolated(RaftViolation? violation)
    {
        if (violation is (var property, var message, _))
        {
            throw new StateViolationException(new StateViolation(property.Name, property.Guarantee, message));
        }
    }

    private void AddOutcomes(in ClusterState state, ClusterAction action, List<ClusterAction> actions)
    {
        actions.Add(action);
        var (input, node) = (action.Input, action.Input.Event.Node);
        if (input.Event.IsOfNetwork || scope.Scripts[state.Script].Crashes != node || IsLost(state, input))
        {
            return;
        }

        foreach (var output in ComponentOf(state, node).Step(state.Nodes[node - 1], input).Outputs)
        {
            if (output.PossibleCrash is { } crash)
            {
                actions.Add(action with { Input = input with { Crash = crash } });
            }
        }
    }

    private ClusterState BeginRead(ClusterState state, int number)
    {
        var committed = Enumerable.Range(1, scope.Nodes).Max(node => ViewOf(state, node).LastCommitted);
        return state with { Floors = Replace(state.Floors, number - 1, (byte)committed) };
    }

    private ClusterState StepNode(ClusterState state, NodeInput input, StateTrace? trace)
    {
        var node = input.Event.Node;
        var (after, outputs) = ComponentOf(state, node).Step(state.Nodes[node - 1], input);
        state = state with { Nodes = Replace(state.Nodes, node - 1, after) };
        Reached.Add(input.Crash.Outcome > 0 ? Situations.Crash : Situations.None);
        trace?.Observe(StateOf(state, node));
        CheckNode(state, node);
        foreach (var output in outputs)
        {
            if (output.Sent is { } message)
            {
                state = state with { Flights = _messages.Insert(state.Flights, message) };
                trace?.Send(message);
            }
            else if (output.Read is { } read)
            {
                CheckRead(read, state.Floors[read.Context - 1]);
            }
        }

        return state;
    }

    private void CheckNode(in ClusterState state, int node)
    {
        var changed = ViewOf(state, node);
        Reached.Add(changed.Led.Count > 0 ? Situations.Election : Situations.None);
        Reached.Add(changed.Committed.Count > 0 ? Situations.Commit : Situations.None);
        for (var otherNode = 1; otherNode <= scope.Nodes; otherNode++)
        {
            ThrowIfViolated(_pairs[(changed, ViewOf(state, otherNode))]);
        }
    }

    private void CheckRead(ReadState read, int committed)
    {
        Reached.Add(Situations.ConfirmedRead);
        if (read.Index < committed)
        {
            var message = $"read {read.Context} got index {read.Index}, but {committed} was committed";
            ThrowIfViolated(new RaftViolation(RaftLaw.LinearizableReads, message, Step: 0));
        }
    }

    private bool IsLost(in ClusterState state, NodeInput input)
    {
        var cut = (ulong)scope.Scripts[state.Script].CutNode;
        return state.IsCut && input.Event.Kind == SmallKind.Arrive
            && (_messages[input.Message].From == cut || _messages[input.Message].To == cut);
    }

    private void AddInput(StateTrace trace, in ClusterState state, NodeInput input, bool isLost)
    {
        for (var node = 1; trace.Steps == 1 && node <= scope.Nodes; node++)
        {
            trace.Observe(StateOf(state, node));
        }

        trace.Add(input.Event.IsOfNetwork ? "network" : $"n{input.Event.Node}", Describe(input, isLost));
        if (input.Event.Kind == SmallKind.Arrive)
        {
            trace.Receive(input.Message);
        }
    }

    private NodeState StateOf(in ClusterState state, int node) => NodeState.Of((ulong)node, Rebuild(state, node).Node);

    private SmallMachine Rebuild(in ClusterState state, int node) =>
        ((NodeActor)ComponentOf(state, node).Rebuild(state.Nodes[node - 1])).Machine;

    private string Describe(NodeInput input, bool isLost)
    {
        var what = input.Event.Kind == SmallKind.Arrive ? $"{_messages[input.Message]}" : $"{input.Event}";
        var (point, outcome) = input.Crash;
        return isLost ? $"{TraceLine.Fault}{what} is lost"
            : outcome > 0 ? $"{TraceLine.Fault}{what}; crashes at point {point}, keeping {outcome - 1} unsynced writes"
            : what;
    }

    private PastActions ViewOf(in ClusterState state, int node) => ComponentOf(state, node)[state.Nodes[node - 1]];

    private Component<NodeInput, NodeOutput, PastActions> ComponentOf(in ClusterState state, int node)
    {
        var canCrash = scope.Scripts[state.Script].Crashes == node;
        ref var component = ref _nodes[(2 * (node - 1)) + (canCrash ? 1 : 0)];
        if (component is null)
        {
            Interlocked.CompareExchange(ref component, CreateComponent(node, canCrash), comparand: null);
        }

        return component;
    }

    private Component<NodeInput, NodeOutput, PastActions> CreateComponent(int node, bool canCrash) => new(
        () => new NodeActor(scope.CreateMachine(node, canCrash), _messages),
        new StateHasher(IgnoredFields.Rules, tracksIdentity: false));
}
