using Vigil.Raft;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>An input of a machine.</summary>
/// <param name="Event">The event.</param>
/// <param name="Message">The number of the message, if the event is its arrival.</param>
/// <param name="Crash">How the machine crashes during the event; the default value for no crash.</param>
internal readonly record struct NodeInput(SmallEvent Event, int Message = 0, NodeCrash Crash = default);

/// <summary>One way in which a machine can crash during an event.</summary>
/// <param name="Point">The index of the crash point, from 0.</param>
/// <param name="Outcome">One more than the number of unsynced writes that survive; 0 for no crash.</param>
internal readonly record struct NodeCrash(int Point, int Outcome);

/// <summary>An output of a machine. Exactly one value is set.</summary>
/// <param name="Sent">The number of a message that the machine sends.</param>
/// <param name="Read">A read that it confirms.</param>
/// <param name="PossibleCrash">A way in which it could have crashed instead.</param>
internal readonly record struct NodeOutput(int? Sent = null, ReadState? Read = null, NodeCrash? PossibleCrash = null);

/// <summary>Gives the inputs of a search to a machine with a real Raft node.</summary>
internal sealed class NodeActor(SmallMachine machine, RaftMessages messages) : Actor<NodeInput, NodeOutput, PastActions>
{
    /// <summary>The machine.</summary>
    public SmallMachine Machine => machine;

    /// <inheritdoc/>
    public override object State => machine.Parts;

    /// <inheritdoc/>
    public override void Apply(NodeInput input)
    {
        var point = 0;
        try
        {
            var message = input.Event.Kind == SmallKind.Arrive ? messages[input.Message] : null;
            machine.Feed(input.Event, message, ChooseOutcome);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // An input also runs to list its crashes. The violation counts only when the search takes the action.
            machine.PastActions.Break(RaftLaw.InvariantHeld, $"n{machine.Id}: {failure.Message}");
        }

        Outputs?.AddRange(machine.Sent.Select(sent => new NodeOutput(Sent: messages.NumberOf(sent))));
        Outputs?.AddRange(machine.Reads.Select(static read => new NodeOutput(Read: read)));
        machine.Clear();

        int ChooseOutcome(int count)
        {
            for (var outcome = 1; outcome < count; outcome++)
            {
                Outputs?.Add(new NodeOutput(PossibleCrash: new NodeCrash(point, outcome)));
            }

            return point++ == input.Crash.Point ? input.Crash.Outcome : 0;
        }
    }

    /// <inheritdoc/>
    public override PastActions Inspect() => machine.PastActions;
}
