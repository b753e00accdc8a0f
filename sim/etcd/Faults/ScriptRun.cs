using Vigil.Sim.Engine;

namespace Vigil.Sim.Etcd;

/// <summary>Runs a script, and chooses the steps that happen during a fault.</summary>
/// <remarks>Each step has its own choice sites, so shrinking can remove a fault without moving other faults.</remarks>
internal sealed class ScriptRun(FaultContext context)
{
    /// <summary>The time that clients get to connect before the script continues.</summary>
    private static readonly TimeSpan MaxConnectTime = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan[] Pauses =
        [FaultContext.Moment, FaultContext.Moment, TimeSpan.Zero, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3)];

    /// <summary>The faults that begin at a step. Frequent faults are listed twice.</summary>
    private static readonly EtcdFaults[] Kinds =
    [
        EtcdFaults.Disconnect, EtcdFaults.Disconnect, EtcdFaults.Compaction, EtcdFaults.Compaction, EtcdFaults.Restart,
        EtcdFaults.LeaseExpiry, EtcdFaults.LeaderChange, EtcdFaults.LaggingMember, EtcdFaults.LaggingMember,
        EtcdFaults.PartitionedMember, EtcdFaults.QuorumLoss, EtcdFaults.Restore, EtcdFaults.NoSpace,
        EtcdFaults.FrozenMember,
    ];

    private readonly ConnectionFaults _connections = new(context);
    private readonly MemberFaults _members = new(context);
    private EtcdFaults _lastKind;

    /// <summary>Runs all steps, and waits for the end of their faults.</summary>
    public Task Start()
    {
        // A client can make its first call before the script's task runs, and a fault must be able to meet that call.
        var messages = context.World.Aiming is { } aiming ? new CallFaults(context, aiming) : null;
        messages?.Start();
        var prefill = messages is null ? null : DelayFirstRequests();
        return context.World.Test.Spawn("etcd.script", () => RunAsync(messages, prefill));
    }

    private async Task RunAsync(CallFaults? messages, ActiveFault? prefill)
    {
        var responses = new ResponseFaults(context);
        if (context.World.Aiming is not { IsSampled: false })
        {
            responses.Start();
        }

        if ((messages is null ? DelayFirstRequests() : prefill) is { } delay)
        {
            await delay.HealAfterAsync(context.WriteSomeAsync("etcd.prefill"));
        }

        await WaitForClientsAsync("etcd.start");
        var stepsPerFault = context.Choose("etcd.density", 2, 2, 4);
        while (context.StepsLeft > 0)
        {
            await context.FinishDeliveryAsync();
            await (messages?.Aimed ?? Task.CompletedTask);
            var site = $"etcd.step{context.Position}";
            if (messages is not { IsAlone: true } && context.OnceIn($"{site}.fault", stepsPerFault)
                && StartFault(site) is { } fault)
            {
                await fault;
                await WaitForClientsAsync(site);
            }
            else
            {
                await context.WriteAsync(count: 1);
                await context.World.Delay(context.Choose($"{site}.pause", Pauses));
            }
        }

        if (context.NeverRan is { } expectation)
        {
            context.World.Tally.Expected.Add(expectation, 1);
        }

        await responses.StopAsync();
        await (messages?.StopAsync() ?? Task.CompletedTask);
    }

    /// <summary>Sometimes delays the first requests, so that clients start with a store that has keys.</summary>
    private ActiveFault? DelayFirstRequests() => context.OnceIn("etcd.prefill", 2)
        ? context.Network.Block(
            [.. context.Calls.Clients.SelectMany(client => Route.Outbound(client.Name, context.Servers.Names))])
        : null;

    /// <summary>Usually saves the next steps until the clients list and watch again.</summary>
    private async Task WaitForClientsAsync(string site)
    {
        if (!context.OnceIn($"{site}.hurry", 5))
        {
            await context.WaitAsync(() => !context.Calls.Clients.Any(static one => one.IsConnecting), MaxConnectTime);
            await context.World.Delay(FaultContext.Moment);
        }
    }

    /// <summary>Starts a fault, which takes at least one step. Returns null if no fault is possible.</summary>
    private Task? StartFault(string site)
    {
        if (context.Calls.Clients is [])
        {
            return null;
        }

        var client = context.Choose($"{site}.client", context.Calls.Clients);
        var lease = _connections.FindLease(client);
        var kinds = Array.FindAll(
            Kinds, kind => context.Allows(kind) && (kind != EtcdFaults.LeaseExpiry || lease is not null));
        if (kinds is [])
        {
            return null;
        }

        // Some clients survive a fault only once.
        var repeats = context.OnceIn($"{site}.repeats", 4) && kinds.Contains(_lastKind);
        _lastKind = repeats ? _lastKind : context.Choose($"{site}.kind", kinds);
        return _lastKind switch
        {
            EtcdFaults.Disconnect => _connections.DisconnectAsync(client, site),
            EtcdFaults.Compaction => _connections.CompactAsync(client, site),
            EtcdFaults.LeaseExpiry when lease is not null => _connections.ExpireAsync(client, lease, site),
            var kind => _members.RunAsync(kind, client, site),
        };
    }
}
