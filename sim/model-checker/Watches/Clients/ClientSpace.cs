using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using static Vigil.Sim.ModelChecker.ClientActionKind;
using static Vigil.Sim.ModelChecker.MemberRole;
using static Vigil.Sim.ModelChecker.MessageTable;

namespace Vigil.Sim.ModelChecker;

/// <summary>The states of a client, one or two members, and the calls between them.</summary>
/// <remarks>
/// A call keeps its messages in order. A sender runs only when the client has read its earlier responses, so a slow
/// consumer fills the store's buffers. Both members are states of the same component.
/// </remarks>
internal sealed class ClientSpace : ScopeSpace<ClientState, ClientAction>
{
    private static readonly ResetKind[] ResetKinds = Enum.GetValues<ResetKind>();

    private readonly ClientScope _scope;
    private readonly MessageTable _messages = new();
    private readonly ConsumerOracle _oracle;
    private readonly Component<ClientAction, ClientOutput, ClientView> _client;
    private readonly Component<ClientAction, int, MemberView> _member;

    /// <summary>Creates the state space of a scope.</summary>
    public ClientSpace(ClientScope scope)
        : base(scope.Required)
    {
        var empty = new ModelHistory();
        _scope = scope;
        _oracle = new ConsumerOracle(scope, _messages);
        _client = new(() => new ClientActor(scope, _messages), new StateHasher(IgnoredFields.Rules));
        _member = new(() => new MemberActor(scope, empty, _messages, Reached), new StateHasher(IgnoredFields.Rules));
    }

    /// <inheritdoc/>
    public override IReadOnlyList<IComponent> Components => [_client, _member];

    /// <inheritdoc/>
    public override IEnumerable<string> LeftOut => Guarantee.LeftOutOfStateSearch;

    /// <inheritdoc/>
    public override IReadOnlyList<ClientState> InitialStates => [default];

    /// <inheritdoc/>
    public override ulong Hash(in ClientState state) => Hash64.Append(0, new ReadOnlySpan<ClientState>(in state));

    /// <inheritdoc/>
    public override void AddFairActions(in ClientState state, List<ClientAction> actions)
    {
        var client = _client[state.Client];
        foreach (var consumer in client.BusyConsumers)
        {
            actions.Add(new(Pull, consumer));
        }

        for (var timer = 0; timer < client.Timers; timer++)
        {
            actions.Add(new(FireTimer, timer));
        }

        foreach (var call in client.Calls)
        {
            AddTransfers(state, call, actions);
        }

        if (_scope.HasFollower)
        {
            AddReplication(ViewOf(state, Leader), ViewOf(state, Follower), actions);
        }
    }

    /// <inheritdoc/>
    public override void AddOptionalActions(in ClientState state, List<ClientAction> actions)
    {
        var (client, leader) = (_client[state.Client], ViewOf(state, Leader));
        foreach (var kind in _scope.WriteKinds)
        {
            AddIf(_scope.CanWrite(leader.History, kind), Write, (int)Leader, (int)kind);
        }

        foreach (var revision in leader.Store.Compactable)
        {
            AddIf(state.Count(Compact) < _scope.Compactions, Compact, (int)Leader, revision);
        }

        foreach (var kept in state.Count(Reset) < _scope.Resets ? leader.History.Lineage : [])
        {
            actions.AddRange(ResetKinds.Select(kind => new ClientAction(Reset, (int)kind, kept.Revision)));
        }

        foreach (var start in _scope.Starts)
        {
            AddIf(state.Count(Watch) < _scope.Consumers.Length, Watch, state.Count(Watch), start);
        }

        foreach (var (call, member, _) in client.Calls)
        {
            AddIf(state.Count(Break) < _scope.Breaks, Break, call);
            var hasTimer = ViewOf(state, member).Sessions[call] is { CanTick: true };
            AddIf(hasTimer && state.Count(Tick) < _scope.Ticks, Tick, call);
        }

        for (var consumer = 0; consumer < state.Count(Watch); consumer++)
        {
            var isWatching = state.Consumers[consumer].IsWatching;
            AddIf(isWatching && state.Count(RequestProgress) < _scope.ProgressRequests, RequestProgress, consumer);
            AddIf(isWatching && state.Count(Cancel) < _scope.Cancellations, Cancel, consumer);
            AddIf(state.Count(Crash) < _scope.Crashes && client.BusyConsumers.Contains(consumer), Crash, consumer);
        }

        void AddIf(bool isEnabled, ClientActionKind kind, int target, int argument = 0)
        {
            if (isEnabled)
            {
                actions.Add(new(kind, target, argument));
            }
        }
    }

    /// <inheritdoc/>
    public override ClientState Next(in ClientState state, ClientAction action, StateTrace? trace)
    {
        var next = state;
        var lines = trace is null ? null : new ClientTrace(trace, _scope, _messages, _oracle);
        Reached.Add(SituationOf(state, action));
        Consume(ref next, action);
        switch (action.Kind)
        {
            case Write or Compact:
                // Without the target, both members use the same cached steps.
                StepMember(ref next, (MemberRole)action.Target, action with { Target = 0 }, lines);
                break;
            case Serve or RunSender or Tick:
                StepMember(ref next, _client[state.Client].MemberOf(action.Target), action, lines);
                break;
            case Deliver or Break or FireTimer:
                StepClient(ref next, action, lines);
                break;
            case Reset:
                ResetMember(ref next, action, lines);
                break;
            default:
                _oracle.OnAction(ref next.Consumers[action.Target], action, ViewOf(state, Leader));
                StepClient(ref next, action, lines);
                break;
        }

        return next;
    }

    /// <inheritdoc/>
    public override void CheckAtRest(in ClientState state)
    {
        for (var consumer = 0; consumer < state.Count(Watch); consumer++)
        {
            var isLost = state.IsLostIn(state.Count(Reset), state.Consumers[consumer]);
            Violations.Require(!isLost, Harness.Law.Reliable, "A consumer is never told of a reset.");
            _oracle.CheckAtRest(state.Consumers[consumer], consumer, ViewOf(state, Leader));
        }
    }

    private static void AddReplication(MemberView leader, MemberView follower, List<ClientAction> actions)
    {
        if (follower.History != leader.History)
        {
            actions.Add(new(Write, (int)Follower, (int)leader.History.Writes[follower.History.Writes.Length].Kind));
        }

        if (follower.Compacted < leader.Compacted && leader.Compacted <= follower.History.Revision)
        {
            actions.Add(new(Compact, (int)Follower, leader.Compacted));
        }
    }

    private void AddTransfers(in ClientState state, CallView call, List<ClientAction> actions)
    {
        var (requests, responses) = (state.Requests[call.Index], state.Responses[call.Index]);
        var member = ViewOf(state, call.Member);
        if (requests != EmptyQueue)
        {
            var request = _messages.Peek(requests);
            var isLinearizableRead = _messages[request] is Api.RangeRequest { Serializable: false };
            if (!isLinearizableRead || member.History == ViewOf(state, Leader).History)
            {
                actions.Add(new(Serve, call.Index, request));
            }
        }

        if (responses == EmptyQueue && member.Sessions[call.Index] is { CanSend: true })
        {
            actions.Add(new(RunSender, call.Index));
        }

        if (responses != EmptyQueue && call.IsReading)
        {
            actions.Add(new(Deliver, call.Index, _messages.Peek(responses)));
        }
    }

    /// <summary>Counts an action against its bound, or removes the message that it delivers.</summary>
    private void Consume(ref ClientState state, ClientAction action)
    {
        switch (action.Kind)
        {
            case Serve:
                state.Requests[action.Target] = _messages.Dequeue(state.Requests[action.Target]);
                break;
            case Deliver:
                state.Responses[action.Target] = _messages.Dequeue(state.Responses[action.Target]);
                break;
            case Compact when action.Target == (int)Leader:
            case Watch or Break or Tick or RequestProgress or Cancel or Crash:
                state.Taken[(int)action.Kind]++;
                break;
            default:
                break;
        }
    }

    private void ResetMember(ref ClientState state, ClientAction reset, ClientTrace? trace)
    {
        foreach (var call in _client[state.Client].Calls)
        {
            StepClient(ref state, new ClientAction(Break, call.Index), trace);
        }

        var run = state.Taken[(int)Reset]++;
        (state.EndedRuns[run], state.Kept[run]) = (state.Members[(int)Leader], (byte)reset.Argument);
        StepMember(ref state, Leader, reset, trace);
    }

    /// <summary>Checks an output against the run that has sent it, which a reset may have ended since.</summary>
    private Situations Check(ref ClientState state, ClientOutput output)
    {
        var run = _oracle.FindRun(output) ?? state.Count(Reset);
        var source = run == state.Count(Reset) ? ViewOf(state, Leader) : _member[state.EndedRuns[run]];
        ref var consumer = ref state.Consumers[output.Target];
        return run == consumer.Run
            ? _oracle.Check(ref consumer, output, source)
            : _oracle.CheckAfterReset(ref consumer, output, source, run, state.IsLostIn(run, consumer));
    }

    private void StepMember(ref ClientState state, MemberRole member, ClientAction input, ClientTrace? trace)
    {
        trace?.AddMemberInput(member, input, ViewOf(state, member).History);
        (state.Members[(int)member], var responses) = _member.Step(state.Members[(int)member], input);
        trace?.Observe(ViewOf(state, Leader).History);
        foreach (var response in responses)
        {
            trace?.AddResponse(member, input.Target, response);
            state.Responses[input.Target] = _messages.Enqueue(state.Responses[input.Target], response);
        }
    }

    private void StepClient(ref ClientState state, ClientAction input, ClientTrace? trace)
    {
        trace?.AddClientInput(input, state);
        (state.Client, var outputs) = _client.Step(state.Client, input);
        Reached.Add(_client[state.Client].Situations);
        foreach (var output in outputs)
        {
            trace?.AddClientOutput(output);
            switch (output.Kind)
            {
                case ClientOutputKind.Sent:
                    var resumes = input.Kind == FireTimer && _messages[output.Argument] is Api.WatchRequest;
                    Reached.Add(resumes ? Situations.Reconnect : Situations.None);
                    state.Requests[output.Target] = _messages.Enqueue(state.Requests[output.Target], output.Argument);
                    break;
                case ClientOutputKind.Closed:
                    Close(ref state, output.Target, (MemberRole)output.Argument, trace);
                    break;
                default:
                    Reached.Add(Check(ref state, output));
                    trace?.Observe(new WatchFact.Accepted());
                    break;
            }
        }
    }

    private void Close(ref ClientState state, int call, MemberRole member, ClientTrace? trace)
    {
        if (ViewOf(state, member).Sessions[call] is not null)
        {
            StepMember(ref state, member, new ClientAction(Break, call), trace);
        }

        state.Requests[call] = state.Responses[call] = EmptyQueue;
    }

    private Situations SituationOf(in ClientState state, ClientAction action) => action.Kind switch
    {
        Crash => Situations.Crash,
        Cancel => Situations.Cancellation,
        Break when state.Responses[action.Target] != EmptyQueue => Situations.LostMessage,
        Deliver when _messages[action.Argument] is Api.WatchResponse { Fragment: true } => Situations.Fragment,
        Serve when _messages[action.Argument] is Api.WatchRequest { CreateRequest.StartRevision: var start }
            && start - 1 > ViewOf(state, _client[state.Client].MemberOf(action.Target)).History.Revision
            && start - 1 <= ViewOf(state, Leader).History.Revision => Situations.LaggingMember,
        _ => Situations.None,
    };

    private MemberView ViewOf(in ClientState state, MemberRole member) => _member[state.Members[(int)member]];
}
