using static Vigil.Sim.ModelChecker.ClientActionKind;

namespace Vigil.Sim.ModelChecker;

/// <summary>A member, as a state of the members' component. It has the writes and their replication.</summary>
/// <param name="space">The system.</param>
/// <param name="role">The role; null for the leader of a run that has ended, which only the oracle reads.</param>
internal sealed class MemberSlot(ClientSpace space, MemberRole? role) : Slot<int, MemberView>(initial: 0)
{
    /// <inheritdoc/>
    public override IEnumerable<SlotOp> ListFairActions(int value)
    {
        var own = Show(this[value]).Store;
        return role == MemberRole.Follower
            ? [space.Leader.WithStore(own, ReplicateWrite), space.Leader.WithStore(own, ReplicateCompaction)]
            : [];
    }

    /// <inheritdoc/>
    public override IEnumerable<SlotOp> ListOptionalActions(int value)
    {
        var (view, scope) = (Show(this[value]), space.Scope);
        var writes = scope.WriteKinds.Where(kind => scope.CanWrite(view.Store.History, kind))
            .Select(kind => Step(new(Write, 0, (int)kind)));
        var compactions = view.Store.Compactable.Where(_ => view.Compactions < scope.Compactions)
            .Select(revision => Step(new(Compact, 0, revision)));
        return role == MemberRole.Leader ? writes.Concat(compactions) : [];
    }

    /// <summary>Gives the member an input.</summary>
    public SlotOp Step(ClientAction input) => Change(input, Step);

    /// <summary>Runs the sender of a call, if it has work.</summary>
    public SlotOp RunSender(int call) => Read(call, RunSenderIfReady);

    /// <summary>Ends the session of a call, if the call has one.</summary>
    public SlotOp EndSession(int call) => Change(call, EndSession);

    /// <summary>Ends a run, and starts all members again with the same data.</summary>
    public SlotOp Reset(ClientAction reset, int run) => Change((reset, run), Reset);

    /// <summary>Reads the store, by a method of another slot.</summary>
    public SlotOp WithStore<T>(T argument, Func<ModelTimeline, T, SlotOp[]?> read) =>
        Read((argument, read), ReadStore);

    /// <summary>Continues if the session of a call has a timer for progress notifications.</summary>
    public SlotOp IfItCanTick(int call, SlotOp next) => Read((call, next), ContinueIfTicking);

    /// <summary>Continues if the member has had a revision.</summary>
    public SlotOp IfItHas(int revision, SlotOp next) => WithStore((revision, next), ContinueIfKnown);

    /// <summary>Continues if the member has all writes of the leader.</summary>
    public SlotOp IfItIsCurrent(SlotOp next) => WithStore(next, CompareWithLeader);

    /// <inheritdoc/>
    protected override MemberView Show(int value) => space.MemberStates[value];

    private SlotOp[]? ReadStore<T>(MemberView view, (T Argument, Func<ModelTimeline, T, SlotOp[]?> Read) call) =>
        call.Read(view.Store, call.Argument);

    private SlotOp[]? RunSenderIfReady(MemberView view, int call) =>
        view.Sending[1 << call] ? [Step(new(ClientActionKind.RunSender, call))] : null;

    private SlotOp[]? ContinueIfTicking(MemberView view, (int Call, SlotOp Next) tick) =>
        view.Ticking[1 << tick.Call] ? [tick.Next] : null;

    private SlotOp[]? ContinueIfKnown(ModelTimeline store, (int Revision, SlotOp Next) kept) =>
        store.History.Lineage.Any(history => history.Revision == kept.Revision) ? [kept.Next] : null;

    private SlotOp[] CompareWithLeader(ModelTimeline own, SlotOp next) =>
        [space.Leader.WithStore((own.History, next), ContinueIfEqual)];

    private SlotOp[]? ContinueIfEqual(ModelTimeline leader, (ModelHistory History, SlotOp Next) own) =>
        leader.History == own.History ? [own.Next] : null;

    private SlotOp[]? ReplicateWrite(ModelTimeline leader, ModelTimeline own) => own.History != leader.History
        ? [Step(new(Write, 0, (int)leader.History.Writes[own.History.Writes.Length].Kind))]
        : null;

    private SlotOp[]? ReplicateCompaction(ModelTimeline leader, ModelTimeline own) =>
        own.Compacted < leader.Compacted && leader.Compacted <= own.Revision
            ? [Step(new(Compact, 0, leader.Compacted))]
            : null;

    private SlotOp[] NoteLag(ModelTimeline leader, long needed)
    {
        space.Reached.Add(needed <= leader.Revision ? Situations.LaggingMember : Situations.None);
        return [];
    }

    private (int, SlotOp[]) EndSession(int state, int call) =>
        Show(state).Serving[1 << call] ? Step(state, new(Break, call)) : (state, []);

    private (int, SlotOp[]) Reset(int state, (ClientAction Input, int Run) reset)
    {
        var (next, _) = Step(state, reset.Input);
        var followers = space.Members[1..].Select(follower => follower.Become(next));
        return (next, [.. followers, space.EndedRuns[reset.Run].Become(state)]);
    }

    private SlotOp Become(int state) => Change(state, Become);

    private (int, SlotOp[]) Become(int _, int state) => (state, []);

    private (int, SlotOp[]) Step(int state, ClientAction input)
    {
        var (lines, member, before) = (space.Lines, role.GetValueOrDefault(), Show(state).Store);
        lines?.AddMemberInput(member, input, before.History);
        var (next, responses) = space.MemberStates.Step(state, input);
        if (member == MemberRole.Leader)
        {
            space.Trace?.Observe(Show(next).Store.History);
        }

        Array.ForEach(responses, response => lines?.AddResponse(member, input.Target, response));
        SlotOp[] effects = [.. responses.Select(response => space.Calls[input.Target].Respond(response))];
        return member == MemberRole.Follower && input.Kind == Serve
            && space.Messages[input.Argument] is Api.WatchRequest { CreateRequest.StartRevision: var start }
            && start - 1 > before.Revision
            ? (next, [space.Leader.WithStore(start - 1, NoteLag), .. effects])
            : (next, effects);
    }
}
