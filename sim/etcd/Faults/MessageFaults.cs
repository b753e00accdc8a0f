using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Etcd;

/// <summary>The moment at which a message of a call is observed.</summary>
internal enum MessageMoment
{
    /// <summary>A request is about to depart.</summary>
    BeforeRequest,

    /// <summary>The request has taken effect, and a response or an event is about to depart.</summary>
    BeforeResponse,

    /// <summary>A response or an event has arrived, and the client begins to process it.</summary>
    AfterResponse,
}

/// <summary>Faults at any message. The moment, the kind, the store's changes and the ending are independent.</summary>
internal sealed class MessageFaults(FaultContext context)
{
    private const string Site = "etcd.message";

    /// <summary>The most faults in one script, so that retries succeed eventually.</summary>
    private const int MaxFaults = 3;

    /// <summary>Crashes after a response are the most frequent, because no other fault causes them.</summary>
    private static readonly FaultKind[] Kinds =
    [
        FaultKind.Reset, FaultKind.Partition, FaultKind.SlowLink, FaultKind.Restart, FaultKind.Pause, FaultKind.Restart,
        FaultKind.Restart,
    ];

    private static readonly MessageMoment[] Moments = [.. Enum.GetValues<MessageMoment>(), MessageMoment.AfterResponse];

    private readonly List<Task> _running = [];
    private FaultKind[] _kinds = [];
    private int _messagesPerFault;
    private int _firstStep;
    private MessageMoment? _onlyMoment;

    /// <summary>Whether the script should have no other faults, whose recovery could repair the damage.</summary>
    public bool IsAlone { get; private set; }

    /// <summary>Begins to inject faults.</summary>
    public void Start()
    {
        var disconnects = context.Allows(EtcdFaults.Disconnect) && context.Servers.Variation.IsOn;
        _kinds = Array.FindAll(Kinds, kind => kind switch
        {
            FaultKind.Restart => context.Allows(EtcdFaults.CrashAnywhere),
            FaultKind.Pause => context.Allows(EtcdFaults.Pause),
            FaultKind.Partition => disconnects || context.Allows(EtcdFaults.HalfOpen),
            _ => disconnects,
        });

        // The other executions are left to the aimed faults.
        if (_kinds is [] || !context.OnceIn($"{Site}.on", 2))
        {
            return;
        }

        // Sparse faults reach the late messages of a busy client.
        _messagesPerFault = context.Choose($"{Site}.density", 8, 4, 16, 64);
        context.Calls.OnMessage = OnMessage;
        if (context.Allows(EtcdFaults.CrashAnywhere | EtcdFaults.Pause) && context.OnceIn($"{Site}.alone", 2))
        {
            // One kind of fault recurs at one moment, from a step on. Later writes then rarely hide its damage.
            IsAlone = true;
            _kinds = [context.Choose($"{Site}.only-kind", _kinds)];
            _onlyMoment = context.Choose($"{Site}.only-moment", Moments);
            _firstStep = context.World.Fault($"{Site}.first-step", context.StepsLeft);
            _messagesPerFault = 2;
        }
    }

    /// <summary>Stops injecting faults, and waits for the end of the current faults.</summary>
    public async Task StopAsync()
    {
        context.Calls.OnMessage = null;
        foreach (var fault in _running)
        {
            await fault;
        }
    }

    private void OnMessage(ClientView client, Exchange call, MessageMoment moment)
    {
        var mayLoseOutcome = moment != MessageMoment.AfterResponse && !EtcdMessages.OnlyReads(call.Method);
        var isSpared = mayLoseOutcome && !context.Allows(EtcdFaults.LostResponse | EtcdFaults.CrashAnywhere);
        var isPossible = _running.Count < MaxFaults && context.Position >= _firstStep
            && (_onlyMoment ?? moment) == moment;
        if (!isPossible || isSpared || !context.OnceIn($"{Site}.{moment}", _messagesPerFault))
        {
            return;
        }

        var held = moment switch
        {
            MessageMoment.BeforeRequest => call.Requests,
            MessageMoment.BeforeResponse => call.Responses,
            _ => null,
        };
        held?.Hold();
        var site = $"{Site}{_running.Count}";
        _running.Add(context.World.Test.Spawn(Site, () => RunAsync(client, call, held, site)));
    }

    private async Task RunAsync(ClientView client, Exchange call, Pipe? held, string site)
    {
        if (held is null)
        {
            await context.World.Delay(TimeSpan.FromMilliseconds(context.Choose($"{site}.after", 1, 1, 30)));
        }

        var isAtWork = client.Machine is { IsAlive: true, IsPaused: false, Completion.IsCompleted: false };
        switch (context.Choose($"{site}.kind", _kinds))
        {
            case FaultKind.Reset:
                context.Reset(client, call);
                break;
            case FaultKind.Partition:
                context.Log(client.Name, "disconnected: packets are dropped");
                var silence = context.Network.Block(Route.Between(client.Name, context.Servers.Names));
                await ChangeStoreAsync(client, site);
                context.EndSilence(client, silence, site);
                context.World.Log(client.Name, "can connect again");
                break;
            case FaultKind.SlowLink when held is not null:
                context.Log(client.Name, $"the next {(held == call.Requests ? "request" : "response")} is delayed");
                await ChangeStoreAsync(client, site);
                break;
            case FaultKind.Restart when isAtWork:
                await context.CrashAsync(client, () => ChangeStoreAsync(client, site));
                break;
            case FaultKind.Pause when isAtWork:
                context.Calls.Expectations.CountFault();
                await SimFaults.Pause(client.Machine).HealAfterAsync(ChangeStoreAsync(client, site));
                break;
            default:
                break;
        }

        held?.Release();
    }

    /// <summary>Lets the fault last, and sometimes writes and compacts meanwhile.</summary>
    private async Task ChangeStoreAsync(ClientView client, string site)
    {
        if (context.OnceIn($"{site}.changes", 2))
        {
            await context.WriteSomeAsync(site);
            if (context.Allows(EtcdFaults.Compaction) && context.OnceIn($"{site}.compacts", 3))
            {
                await context.CompactAsync(client, site);
            }
        }

        await context.OutageAsync(site);
    }
}
