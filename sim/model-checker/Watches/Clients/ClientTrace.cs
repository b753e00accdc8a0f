using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using static Vigil.Sim.ModelChecker.ClientActionKind;

namespace Vigil.Sim.ModelChecker;

/// <summary>Describes the actions of a client and its members in a trace.</summary>
internal sealed class ClientTrace(StateTrace trace, ClientScope scope, MessageTable messages)
{
    /// <summary>Adds an input of a member that has a history before the input.</summary>
    public void AddMemberInput(MemberRole member, ClientAction input, ModelHistory history) =>
        trace.Add(NameOf(member), input.Kind switch
        {
            Write => $"applies {history.After((WriteKind)input.Argument).DescribeLastWrite()}",
            Compact => $"compacts at revision {input.Argument}",
            Serve => $"receives {OnCall(input.Argument, input.Target)}",
            RunSender => $"runs the sender of call {input.Target}",
            Tick => $"the interval of progress notifications passes on call {input.Target}",
            Reset => TraceLine.Fault + (ResetKind)input.Target switch
            {
                ResetKind.CopyBack => $"starts with its directory of revision {input.Argument}",
                ResetKind.Force => $"forces a new cluster at revision {input.Argument}",
                _ => $"restores a backup of revision {input.Argument}",
            },
            Break => $"ends the session of call {input.Target}",
            _ => throw new ArgumentOutOfRangeException(nameof(input)),
        });

    /// <summary>Adds a response that a member sends.</summary>
    public void AddResponse(MemberRole member, int call, int message) =>
        trace.Add(NameOf(member), $"sends {OnCall(message, call)}");

    /// <summary>Adds an input of the client or a consumer.</summary>
    public void AddClientInput(ClientAction input) => trace.Add(
        input.Kind is Deliver or Break or FireTimer ? "client" : $"consumer {input.Target}",
        input.Kind switch
        {
            Deliver => $"receives {OnCall(input.Argument, input.Target)}",
            Break => $"{TraceLine.Fault}call {input.Target} breaks",
            FireTimer => "ends its backoff",
            Watch => (scope.Consumers[input.Target] with { StartRevision = input.Argument }).Describe(),
            Pull => "asks for the next response",
            RequestProgress => "requests progress",
            Cancel => "cancels its watch",
            Crash => $"{TraceLine.Fault}crashes, and restarts from its saved position",
            _ => throw new ArgumentOutOfRangeException(nameof(input)),
        });

    /// <summary>Adds an output of the client.</summary>
    public void AddClientOutput(ClientOutput output) => trace.Add(
        output.Kind is ClientOutputKind.Sent or ClientOutputKind.Closed ? "client" : $"consumer {output.Target}",
        output.Kind switch
        {
            ClientOutputKind.Sent => $"sends {OnCall(output.Argument, output.Target)}",
            ClientOutputKind.Closed => $"closes call {output.Target}",
            ClientOutputKind.Received => $"gets {Describe(output.Argument)}",
            ClientOutputKind.Compacted => $"gets the compaction error for revision {output.Argument}",
            ClientOutputKind.WasReset => "gets the error that the store was reset",
            _ => throw new ArgumentOutOfRangeException(nameof(output)),
        });

    private string NameOf(MemberRole member) =>
        !scope.HasFollower ? "member" : member == MemberRole.Leader ? "leader" : "follower";

    private string OnCall(int message, int call) => $"on call {call}: {Describe(message)}";

    private string Describe(int message) =>
        $"{messages[message].Descriptor.Name} {MessageFormat.Briefly(messages[message])}";
}
