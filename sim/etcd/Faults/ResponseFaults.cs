using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>The faults that begin while a response is on its way to a client.</summary>
internal sealed class ResponseFaults(FaultContext context)
{
    /// <summary>The most faults of each kind in one script, so that retries succeed eventually.</summary>
    private const int MaxPerKind = 3;

    private readonly List<Task> _running = [];
    private readonly MarkCounts _counts = new();

    /// <summary>Begins to inject faults.</summary>
    public void Start()
    {
        context.Calls.OnRead = Trigger(EtcdFaults.DelayedRead, "etcd.read", DelayAsync);
        context.Calls.OnCatchUp = Trigger(EtcdFaults.Disconnect, "etcd.catch-up", InterruptAsync);
        context.Calls.OnWrite = Trigger(EtcdFaults.LostResponse | EtcdFaults.Crash, "etcd.write", FailWriteAsync);
        context.Calls.OnBacklog =
            context.Servers.Variation.IsOn ? Trigger(EtcdFaults.Disconnect, "etcd.backlog", InterruptAsync) : null;
    }

    /// <summary>Stops injecting faults, and waits for the end of the current faults.</summary>
    public async Task StopAsync()
    {
        context.Calls.OnRead = context.Calls.OnCatchUp = context.Calls.OnWrite = context.Calls.OnBacklog = null;
        foreach (var fault in _running)
        {
            await fault;
        }
    }

    /// <summary>Returns a handler that sometimes holds the responses of a call, and starts a fault.</summary>
    private Action<ClientView, Exchange>? Trigger(
        EtcdFaults kinds, string site, Func<ClientView, Exchange, string, Task> fault)
    {
        if (!context.Allows(kinds))
        {
            return null;
        }

        // Sparse faults reach the late calls of a busy client.
        var callsPerFault = context.Choose($"{site}.density", 2, 2, 2, 2, 6, 24);
        return (client, call) =>
        {
            if (_counts[site] < MaxPerKind && context.OnceIn(site, callsPerFault))
            {
                _counts.Add(site, 1);
                call.Responses.Hold();
                _running.Add(context.World.Test.Spawn(site, () => fault(client, call, site)));
            }
        };
    }

    private async Task DelayAsync(ClientView client, Exchange call, string site)
    {
        context.Log(client.Name, "the response is delayed");
        await context.WriteSomeAsync(site);
        if (context.Allows(EtcdFaults.Compaction) && context.OnceIn($"{site}.compacts", 4))
        {
            await context.CompactAsync(client, site);
        }

        await context.World.Delay(context.Choose($"{site}.time", 1, 1, 1, 20) * FaultContext.Moment);
        if (context.Allows(EtcdFaults.Disconnect) && context.OnceIn($"{site}.fails", 3))
        {
            context.Reset(client, call);
        }

        call.Responses.Release();
        if (!call.Responses.IsClosed)
        {
            context.World.Log(client.Name, "receives the delayed response");
        }
    }

    private async Task InterruptAsync(ClientView client, Exchange call, string site)
    {
        // The client has time to process the response that confirmed its watch.
        await context.World.Delay(FaultContext.Moment);
        context.Reset(client, call);
    }

    private async Task FailWriteAsync(ClientView client, Exchange call, string site)
    {
        var kinds = Array.FindAll([EtcdFaults.LostResponse, EtcdFaults.Crash], context.Allows);
        if (context.Choose($"{site}.kind", kinds) == EtcdFaults.Crash && client.Machine.IsAlive)
        {
            context.Calls.Record(Situation.CrashedAfterWrite);
            await context.StrikeAsync(Disturbances.Restart, client, () => context.OutageAsync(site));
        }
        else
        {
            context.Calls.Record(Situation.ResponseLost);
            context.Reset(client, call);
        }
    }
}
