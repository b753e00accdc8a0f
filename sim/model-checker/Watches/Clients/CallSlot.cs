using static Vigil.Sim.ModelChecker.MessageTable;

namespace Vigil.Sim.ModelChecker;

/// <summary>The messages in flight on a call, as queues of the <see cref="MessageTable"/>.</summary>
/// <param name="Member">The member that serves the call; null until the call has a request.</param>
/// <param name="Requests">The requests.</param>
/// <param name="Responses">The responses.</param>
internal readonly record struct CallState(MemberRole? Member, int Requests, int Responses);

/// <summary>A call, which keeps its messages in order. Reads see its next response, or -1 for none.</summary>
/// <remarks>
/// A sender runs only when the client has read its earlier responses, so a slow consumer fills the store's buffers.
/// </remarks>
internal sealed class CallSlot(ClientSpace space, int index) : Slot<CallState, int>(initial: default)
{
    private MessageTable Messages => space.Messages;

    /// <inheritdoc/>
    public override IEnumerable<SlotOp> ListFairActions(int value)
    {
        if (this[value] is not ({ } role, var requests, var responses))
        {
            yield break;
        }

        var member = space.Members[(int)role];
        if (requests != EmptyQueue)
        {
            var serve = Change(Messages.Peek(requests), TakeRequest);
            var isLinearizable = Messages[Messages.Peek(requests)] is Api.RangeRequest { Serializable: false };
            yield return isLinearizable && member != space.Leader ? member.IfItIsCurrent(serve) : serve;
        }

        if (responses == EmptyQueue)
        {
            yield return member.RunSender(index);
        }
    }

    /// <summary>Delivers the next response to the client, if there is one.</summary>
    public SlotOp DeliverNext() => Read(0, DeliverNext);

    /// <summary>Adds a request.</summary>
    public SlotOp Send(MemberRole member, int request) => Change((member, request), Send);

    /// <summary>Adds a response.</summary>
    public SlotOp Respond(int response) => Change(response, Respond);

    /// <summary>Loses the messages in flight.</summary>
    public SlotOp Close(bool isBroken) => Change(isBroken, Close);

    /// <inheritdoc/>
    protected override int Show(CallState value) => value.Responses == EmptyQueue ? -1 : Messages.Peek(value.Responses);

    private SlotOp[]? DeliverNext(int response, int _) => response < 0 ? null : [Change(response, TakeResponse)];

    private (CallState, SlotOp[]) TakeResponse(CallState call, int response) => (
        call with { Responses = Messages.Dequeue(call.Responses) },
        [space.Client.Take(new(ClientActionKind.Deliver, index, response))]);

    private (CallState, SlotOp[]) TakeRequest(CallState call, int request) => (
        call with { Requests = Messages.Dequeue(call.Requests) },
        [space.Members[(int)call.Member.GetValueOrDefault()].Step(new(ClientActionKind.Serve, index, request))]);

    private (CallState, SlotOp[]) Send(CallState call, (MemberRole Member, int Request) sent) =>
        (call with { Member = sent.Member, Requests = Messages.Enqueue(call.Requests, sent.Request) }, []);

    private (CallState, SlotOp[]) Respond(CallState call, int response) =>
        (call with { Responses = Messages.Enqueue(call.Responses, response) }, []);

    private (CallState, SlotOp[]) Close(CallState call, bool isBroken)
    {
        space.Reached.Add(isBroken && call.Responses != EmptyQueue ? Situations.LostMessage : Situations.None);
        return (default, []);
    }
}
