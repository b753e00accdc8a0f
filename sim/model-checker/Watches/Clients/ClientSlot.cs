using static Vigil.Sim.ModelChecker.ClientActionKind;

namespace Vigil.Sim.ModelChecker;

/// <summary>The client, with the <see cref="Ledger"/>. It has every action that involves the client.</summary>
internal sealed class ClientSlot(ClientSpace space) : Slot<(int State, Ledger Ledger), Ledger>(initial: default)
{
    private ClientScope Scope => space.Scope;

    /// <inheritdoc/>
    public override int RankOf(int value) => this[value].Ledger.Total;

    /// <inheritdoc/>
    public override IEnumerable<SlotOp> ListFairActions(int value)
    {
        var client = space.ClientStates[this[value].State];
        return
        [
            .. client.BusyConsumers.Select(consumer => Take(new(Pull, consumer))),
            .. Enumerable.Range(0, client.Timers).Select(timer => Take(new(FireTimer, timer))),
            .. client.Calls.Where(static call => call.IsReading).Select(call => space.Calls[call.Index].DeliverNext()),
        ];
    }

    /// <inheritdoc/>
    public override IEnumerable<SlotOp> ListOptionalActions(int value)
    {
        var (client, ledger) = (space.ClientStates[this[value].State], this[value].Ledger);
        var watching = Enumerable.Range(0, ledger.Count(Watch)).Where(consumer => ledger[consumer].IsWatching);
        var revisions = Enumerable.Range(1, 1 + Scope.Writes + (MemberActor.RevisionsPerRun * ledger.Count(Reset)));
        return
        [
            .. Within(Reset, Scope.Resets, revisions).SelectMany(kept => Enum.GetValues<ResetKind>().Select(kind =>
                space.Leader.IfItHas(kept, Change(new ClientAction(Reset, (int)kind, kept), ResetMembers)))),
            .. Within(Watch, Scope.Consumers.Length, Scope.Starts)
                .Select(start => Take(new(Watch, ledger.Count(Watch), start))),
            .. Within(Break, Scope.Breaks, client.Calls).Select(call => Take(new(Break, call.Index))),
            .. Within(Tick, Scope.Ticks, client.Calls).Select(call =>
                space.Members[(int)call.Member].IfItCanTick(call.Index, Change(call, PassInterval))),
            .. Within(RequestProgress, Scope.ProgressRequests, watching).Select(consumer => space.Leader.WithStore(
                (consumer, ledger[consumer].Next), AskForProgress)),
            .. Within(PeriodicCheck, Scope.Checks, Enumerable.Range(0, client.Checks))
                .Select(timer => Take(new(PeriodicCheck, timer))),
            .. Within(Cancel, Scope.Cancellations, watching).Select(consumer => Take(new(Cancel, consumer))),
            .. Within(Crash, Scope.Crashes, client.BusyConsumers).Select(consumer => Take(new(Crash, consumer))),
        ];

        IEnumerable<T> Within<T>(ClientActionKind kind, int bound, IEnumerable<T> targets) =>
            ledger.Count(kind) < bound ? targets : [];
    }

    /// <summary>Gives the client an input, and counts it if it is bounded.</summary>
    public SlotOp Take(ClientAction input) => Change(input, Take);

    /// <summary>Checks that each consumer has received everything.</summary>
    public SlotOp CheckAtRest() => Read(0, CheckAtRest);

    /// <inheritdoc/>
    protected override Ledger Show((int State, Ledger Ledger) value) => value.Ledger;

    /// <remarks>A watch that waits for a future revision gets no response.</remarks>
    private SlotOp[] AskForProgress(ModelTimeline store, (int Index, byte Next) consumer) =>
        [Take(new(RequestProgress, consumer.Index, consumer.Next <= store.Revision + 1 ? 1 : 0))];

    private ((int, Ledger), SlotOp[]) PassInterval((int State, Ledger Ledger) value, CallView call) => (
        (value.State, value.Ledger.After(new(Tick, call.Index))),
        [space.Members[(int)call.Member].Step(new(Tick, call.Index))]);

    private ((int, Ledger), SlotOp[]) ResetMembers((int State, Ledger Ledger) value, ClientAction reset) => (
        value,
        [
            .. space.ClientStates[value.State].Calls.Select(call => Change(new ClientAction(Break, call.Index), Step)),
            Change(reset, BeginRun),
        ]);

    private ((int, Ledger), SlotOp[]) BeginRun((int State, Ledger Ledger) value, ClientAction reset) =>
        ((value.State, value.Ledger.After(reset)), [space.Leader.Reset(reset, value.Ledger.Count(Reset))]);

    private ((int, Ledger), SlotOp[]) Take((int State, Ledger Ledger) value, ClientAction input)
    {
        var ledger = value.Ledger;
        var isBounded = input.Kind is Watch or RequestProgress or Cancel or Crash or PeriodicCheck
            || (input.Kind == Break && Scope.Breaks != ClientScope.AnyNumber);
        if (input.Kind is Watch or Pull or RequestProgress or Cancel or Crash)
        {
            ledger = ledger.With(input.Target, space.Oracle.OnAction(ledger[input.Target], input));
        }

        // The client doesn't know whether a response is owed, so both cases use the same cached step.
        return Step(
            (value.State, isBounded ? ledger.After(input) : ledger),
            input.Kind == RequestProgress ? input with { Argument = 0 } : input);
    }

    private ((int, Ledger), SlotOp[]) Step((int State, Ledger Ledger) value, ClientAction input)
    {
        var lines = space.Lines;
        lines?.AddClientInput(input, value.Ledger);
        var (state, outputs) = space.ClientStates.Step(value.State, input);
        space.Reached.Add(space.ClientStates[state].Situations | SituationOf(input, outputs));
        var effects = new List<SlotOp>();
        foreach (var output in outputs)
        {
            lines?.AddTransfer(output);
            effects.AddRange(output.Kind switch
            {
                ClientOutputKind.Sent => [space.Calls[output.Target].Send(output.Member, output.Argument)],
                ClientOutputKind.Closed =>
                [
                    space.Calls[output.Target].Close(isBroken: input.Kind == Break && input.Target == output.Target),
                    space.Members[(int)output.Member].EndSession(output.Target),
                ],
                _ => (SlotOp[])[Read(output, Check)],
            });
        }

        // Changes of different slots commute. In this order, one pass through a set makes them all.
        return ((state, value.Ledger), [.. effects.OrderBy(static effect => effect.Slot.Level)]);
    }

    private Situations SituationOf(ClientAction input, ClientOutput[] outputs) => input.Kind switch
    {
        Crash => Situations.Crash,
        Cancel => Situations.Cancellation,
        Deliver when space.Messages[input.Argument] is Api.WatchResponse { Fragment: true } => Situations.Fragment,
        Deliver when space.Messages[input.Argument] is Api.RangeResponse { Kvs.Count: > 0 } && !Scope.Resync =>
            Situations.ComparedKeys,
        FireTimer when Array.Exists(outputs, output =>
            output.Kind == ClientOutputKind.Sent && space.Messages[output.Argument] is Api.WatchRequest) =>
            Situations.Reconnect,
        _ => Situations.None,
    };

    /// <summary>Checks an output against the run that has sent it, which a reset may have ended since.</summary>
    private SlotOp[] Check(Ledger ledger, ClientOutput output)
    {
        var run = space.Oracle.FindRun(output) ?? ledger.Count(Reset);
        var source = run == ledger.Count(Reset) ? space.Leader : space.EndedRuns[run];
        var delivery = new Delivery(output, ledger[output.Target], run, ledger.PositionIn(run, output.Target));
        return [source.WithStore(delivery, Check)];
    }

    private SlotOp[] Check(ModelTimeline store, Delivery delivery)
    {
        space.Lines?.AddDelivery(delivery.Output);
        var (consumer, situations) = space.Oracle.Check(delivery, store);
        space.Reached.Add(situations);
        space.Trace?.Observe(new WatchFact.Accepted());
        return [Change((delivery.Output.Target, consumer), SetConsumer)];
    }

    private ((int, Ledger), SlotOp[]) SetConsumer(
        (int State, Ledger Ledger) value, (int Index, ConsumerState State) consumer) =>
        ((value.State, value.Ledger.With(consumer.Index, consumer.State)), []);

    private SlotOp[] CheckAtRest(Ledger ledger, int _) =>
    [
        .. Enumerable.Range(0, ledger.Count(Watch)).Select(index => space.Leader.WithStore(
            (index, ledger[index], ledger.PositionIn(ledger.Count(Reset), index)), CheckAtRest)),
    ];

    private SlotOp[] CheckAtRest(
        ModelTimeline store, (int Index, ConsumerState State, Model.PositionChecker Position) consumer)
    {
        space.Oracle.CheckAtRest(consumer.Index, consumer.State, consumer.Position, store);
        return [];
    }
}
