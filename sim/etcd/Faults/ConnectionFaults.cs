using Vigil.Core;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Etcd;

/// <summary>The faults that separate a client from all members while the store changes.</summary>
internal sealed class ConnectionFaults(FaultContext context)
{
    private static readonly TimeSpan SlowLatency = TimeSpan.FromSeconds(2);

    private WatchableStore? LeaderStore => context.Servers.StoreOf(context.Servers.Leader);

    /// <summary>Returns the client's latest lease that can expire within an execution; null for none.</summary>
    public LeaseInfo? FindLease(ClientView client) => client.Leases
        .Select(id => LeaderStore?.FindGrant(id))
        .LastOrDefault(static lease => lease?.Seconds <= ClientTimes.MaxSeconds);

    /// <summary>Makes a client miss writes.</summary>
    public Task DisconnectAsync(ClientView client, string site) => RunAsync(client, site, () => Task.CompletedTask);

    /// <summary>Makes a client miss writes, and compacts them.</summary>
    public Task CompactAsync(ClientView client, string site) =>
        RunAsync(client, site, () => context.CompactAsync(client, site));

    /// <summary>Keeps a client away until its lease expires. etcd never ends a lease early by itself.</summary>
    public Task ExpireAsync(ClientView client, LeaseInfo lease, string site) => RunAsync(client, site, async () =>
    {
        // Another client may renew the lease for ever.
        await context.WaitAsync(HasExpired, limit: TimeSpan.FromSeconds(2 * lease.Seconds));
        if (HasExpired())
        {
            context.World.Log(client.Name, $"lease {lease.Id:x} has expired");
            context.Calls.Record(Situation.LeaseExpired);
        }

        bool HasExpired() => LeaderStore is { } store && store.FindGrant(lease.Id) is null;
    });

    private async Task RunAsync(ClientView client, string site, Func<Task> afterWrites)
    {
        var members = context.Servers.Names;
        if (client.Leases.Count > 0 && context.OnceIn($"{site}.slow", 2))
        {
            // A client that measures a TTL from the response then overestimates its lease.
            var slowTime = TimeSpan.FromSeconds(context.Choose($"{site}.slow-time", 3, 4, 5, 1));
            context.Log(client.Name, $"responses take {SlowLatency.TotalSeconds} s longer");
            await context.Network.Slow(Route.Inbound(client.Name, members), SlowLatency)
                .HealAfterAsync(context.World.Delay(slowTime));
        }

        var isSilent = context.OnceIn($"{site}.silent", 3);
        context.Log(client.Name, isSilent ? "disconnected: packets are dropped" : "disconnected");
        client.HasLostWatch |= client.WatchedMembers.Any();
        var outage = isSilent
            ? context.Network.Block(Route.Between(client.Name, members))
            : context.Refuse(client, members);

        await context.WriteSomeAsync(site);
        await afterWrites();
        await context.OutageAsync(site);

        if (isSilent)
        {
            context.EndSilence(client, outage, site);
        }
        else
        {
            outage.Heal();
        }

        context.World.Log(client.Name, "can connect again");
    }
}
