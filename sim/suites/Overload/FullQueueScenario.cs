using Vigil.Api;
using Vigil.Core;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A leader's own work becomes due while clients fill its queue of proposals. The work isn't lost.</summary>
internal static class FullQueueScenario
{
    private const int MaxProposals = 2;
    private static readonly TimeSpan Retention = TimeSpan.FromSeconds(4);

    /// <summary>Lets leases expire and history age during a flood of writes. Both must be removed.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var cluster = await ClusterSteps.StartAsync(world, new WorldOptions { Members = 3 }, static plan => plan with
        {
            Node = plan.Node with { MaxProposals = MaxProposals },
            NewCompaction = static _ => new PeriodicCompaction(Retention),
        });
        var (leader, tick) = (cluster.Elected, cluster.Options.TickInterval);
        var leases = new Api.Lease.LeaseClient(cluster.To(leader));
        foreach (var _ in world.Repeat("lease", 1 + world.Choose("leases", 2 * MaxProposals)))
        {
            // The leader's own proposals can fill the queue too.
            var grant = new LeaseGrantRequest { TTL = 3 + world.Choose("ttl", 2) };
            await cluster.CallsTo(leader).EndOfAsync(call => leases.LeaseGrantAsync(grant, call));
        }

        cluster.Log($"{leader.Name} has slow links, and more writers than it accepts");
        var followers = cluster.Host.Names.Except([leader.Name]);
        var slowness = world.Faults.Slow([.. Route.Outbound(leader.Name, followers)], tick / 2);
        var end = cluster.Now + (2 * Retention);
        await slowness.HealAfterAsync(Task.WhenAll(Enumerable.Range(0, MaxProposals + 1).Select(_ => WriteAsync())));
        await cluster.RequireWithinAsync(
            cluster.Options.RequestTimeout,
            () => leader.Machine.Store?.ListLeases().Count == 0,
            Law.LeaseEnds,
            "a lease that expired during a flood of writes still exists");
        await cluster.RequireWithinAsync(
            3 * Retention,
            () => leader.Machine.Store is { } store && store.CompactRevision == store.CurrentRevision,
            Law.Timely,
            "the history of a flood of writes isn't compacted");

        async Task WriteAsync()
        {
            while (cluster.Now < end)
            {
                if (await cluster.TryPutAsync(leader, "k") is not PutResponse)
                {
                    await world.Delay(tick / 2);
                }
            }
        }
    }
}
