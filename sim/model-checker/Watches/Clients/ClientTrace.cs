using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using static Vigil.Sim.ModelChecker.ClientActionKind;

namespace Vigil.Sim.ModelChecker;

/// <summary>Describes the actions of a client and its members in a trace.</summary>
internal sealed class ClientTrace(StateTrace trace, ClientScope scope, MessageTable messages, ConsumerOracle oracle)
{
    /// <summary>Adds an input of a member that has a history before the input.</summary>
    public void AddMemberInput(MemberRole member, ClientAction input, ModelHistory history)
    {
        trace.Add(NameOf(member), DescribeMemberInput(input, history));
        if (input.Kind == Serve)
        {
            trace.Receive(RequestsOf(input.Target));
        }
    }

    /// <summary>Adds a response that a member sends.</summary>
    public void AddResponse(MemberRole member, int call, int message)
    {
        trace.Add(NameOf(member), $"sends {OnCall(message, call)}");
        trace.Send(ResponsesOf(call));
    }

    /// <summary>Adds an input of the client or a consumer. The oracle has already recorded it in the ledger.</summary>
    public void AddClientInput(ClientAction input, Ledger ledger)
    {
        var who = input.Kind is Deliver or Break or FireTimer or PeriodicCheck ? "client" : $"consumer {input.Target}";
        trace.Add(who, DescribeClientInput(input));
        if (input.Kind == Deliver)
        {
            trace.Receive(ResponsesOf(input.Target));
        }

        if (input.Kind is Cancel or Crash)
        {
            trace.Observe(new WatchFact.Stopped(input.Target, input.Kind == Crash ? "crashes" : "cancels"));
        }

        if (input.Kind is Watch or Crash)
        {
            var request = scope.Consumers[input.Target] with { StartRevision = ledger[input.Target].Next };
            trace.Observe(new WatchFact.Started(input.Target, who, request));
        }
    }

    /// <summary>Adds an output of the client, if it concerns a call.</summary>
    public void AddTransfer(ClientOutput output)
    {
        var call = output.Target;
        if (output.Kind == ClientOutputKind.Sent)
        {
            trace.Add("client", $"sends {OnCall(output.Argument, call)}");
            trace.Send(RequestsOf(call));
        }
        else if (output.Kind == ClientOutputKind.Closed)
        {
            trace.Add("client", $"closes call {call}");
            trace.Drop(RequestsOf(call));
            trace.Drop(ResponsesOf(call));
        }
    }

    /// <summary>Adds what a consumer gets.</summary>
    public void AddDelivery(ClientOutput output)
    {
        var response = oracle.ResponseOf(output);
        trace.Add($"consumer {output.Target}", output.Kind switch
        {
            ClientOutputKind.WasReset => "gets the error that the store was reset",
            ClientOutputKind.Compacted => $"gets the compaction error for revision {response.Revision}",
            _ => $"gets {Describe(output.Argument)}",
        });
        trace.Observe(new WatchFact.Delivered(response with { WatchId = output.Target }));
    }

    private static string RequestsOf(int call) => $"requests {call}";

    private static string ResponsesOf(int call) => $"responses {call}";

    private string DescribeMemberInput(ClientAction input, ModelHistory history) => input.Kind switch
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
    };

    private string DescribeClientInput(ClientAction input) => input.Kind switch
    {
        Deliver => $"receives {OnCall(input.Argument, input.Target)}",
        Break => $"{TraceLine.Fault}call {input.Target} breaks",
        FireTimer => "ends its backoff",
        PeriodicCheck => "checks its stream",
        Watch => (scope.Consumers[input.Target] with { StartRevision = input.Argument }).Describe(),
        Pull => "asks for the next response",
        RequestProgress => "requests progress",
        Cancel => "cancels its watch",
        Crash => $"{TraceLine.Fault}crashes, and restarts from its saved position",
        _ => throw new ArgumentOutOfRangeException(nameof(input)),
    };

    private string NameOf(MemberRole member) =>
        !scope.HasFollower ? "member" : member == MemberRole.Leader ? "leader" : "follower";

    private string OnCall(int message, int call) => $"on call {call}: {Describe(message)}";

    private string Describe(int message) =>
        $"{messages[message].Descriptor.Name} {MessageFormat.Briefly(messages[message])}";
}
