using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.ModelChecker;

/// <summary>The states of a client, one or two members, and the calls between them.</summary>
/// <remarks>
/// The client, each call and each member has a slot, which defines its actions. All members are states of the same
/// component.
/// </remarks>
internal sealed class ClientSpace : SlotSpace
{
    /// <summary>The number of calls that can be open at the same time.</summary>
    public const int MaxCalls = 6;

    /// <summary>Creates the state space of a scope.</summary>
    public ClientSpace(ClientScope scope)
        : base(scope.Required)
    {
        var empty = new ModelHistory();
        var hasher = new StateHasher(scope.HashesDeadValues ? IgnoredFields.Rules
            : scope.Checks > 0 ? DeadValues.RulesWithChecks
            : DeadValues.Rules);
        Scope = scope;
        Oracle = new ConsumerOracle(scope, Messages);
        ClientStates = new(() => new ClientActor(scope, Messages), hasher);
        MemberStates = new(() => new MemberActor(scope, empty, Messages, Reached), hasher);
        Client = new ClientSlot(this);
        Calls = [.. Enumerable.Range(0, MaxCalls).Select(call => new CallSlot(this, call))];
        Members = [.. scope.Endpoints.Order().Select(role => new MemberSlot(this, role))];
        EndedRuns = [.. Enumerable.Range(0, scope.Resets).Select(_ => new MemberSlot(this, role: null))];

        // An action belongs to the first slot that it touches, so the slots with the most independent actions are last.
        Slots = [Client, .. Calls[2..], Calls[1], Calls[0], .. Enumerable.Reverse(Members), .. EndedRuns];
        foreach (var (level, slot) in Slots.Index())
        {
            slot.Level = level;
        }
    }

    /// <summary>The bounds.</summary>
    public ClientScope Scope { get; }

    /// <summary>The messages so far.</summary>
    public MessageTable Messages { get; } = new();

    /// <summary>Checks what the consumers receive.</summary>
    public ConsumerOracle Oracle { get; }

    /// <summary>Runs the real client.</summary>
    public Component<ClientAction, ClientOutput, ClientView> ClientStates { get; }

    /// <summary>Runs the real members.</summary>
    public Component<ClientAction, int, MemberView> MemberStates { get; }

    /// <summary>The client, with its consumers.</summary>
    public ClientSlot Client { get; }

    /// <summary>The calls, by their numbers.</summary>
    public CallSlot[] Calls { get; }

    /// <summary>The members, by their <see cref="MemberRole"/>.</summary>
    public MemberSlot[] Members { get; }

    /// <summary>The member that makes the writes.</summary>
    public MemberSlot Leader => Members[(int)MemberRole.Leader];

    /// <summary>The last state of the leader in each run that a reset has ended.</summary>
    public MemberSlot[] EndedRuns { get; }

    /// <summary>Describes the current action; null during a search.</summary>
    public ClientTrace? Lines => Trace is null ? null : new ClientTrace(Trace, Scope, Messages, Oracle);

    /// <inheritdoc/>
    public override IReadOnlyList<Slot> Slots { get; }

    /// <inheritdoc/>
    public override SlotOp RestCheck => Client.CheckAtRest();

    /// <inheritdoc/>
    public override IReadOnlyList<IComponent> Components => [ClientStates, MemberStates];

    /// <inheritdoc/>
    public override IEnumerable<string> LeftOut => Guarantee.LeftOutOfStateSearch;
}
