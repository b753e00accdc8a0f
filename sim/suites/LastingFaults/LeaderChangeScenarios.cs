using Vigil.Api;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A leader loses its role while it has an entry of its own to commit.</summary>
internal static class LeaderChangeScenarios
{
    /// <summary>A leader hands over and stops, while a client renews a lease there. No stream may hang.</summary>
    public static async Task HandOverAsync(SimWorld world)
    {
        var cluster = await ClusterSteps.StartAsync(world, new WorldOptions { Members = 3 });
        var (leader, successor, tick) = (cluster.Elected, cluster.DrawFollower(), cluster.Options.TickInterval);
        var leases = new Lease.LeaseClient(cluster.To(leader));
        await leases.LeaseGrantAsync(new() { ID = 1, TTL = 60 });
        await cluster.SettleAsync();

        cluster.Log($"{leader.Name} hands over to {successor.Name} through a slow link");
        world.Faults.SetLatency([.. Route.Outbound(leader.Name, [successor.Name])], tick / 2);
        var maintenance = new Maintenance.MaintenanceClient(cluster.To(leader));
        var transfer = cluster.CallsTo(leader)
            .EndOfAsync(call => maintenance.MoveLeaderAsync(new() { TargetID = successor.Id }, call));
        var isRenewed = false;
        var during = ExpectedCalls.EndOfAsync(leases.LeaseKeepAlive(), new() { ID = 1 }, () => isRenewed = true);
        await transfer;
        await cluster.RequireWithinAsync(
            cluster.Options.ElectionTimeout,
            () => isRenewed || during.IsCompleted,
            Law.Timely,
            "a renewal still waits for the former leader");

        await cluster.SettleAsync();
        var after = ExpectedCalls.EndOfAsync(leases.LeaseKeepAlive(), new() { ID = 1 });
        await world.Delay(tick);
        await leader.Machine.StopAsync();
        cluster.CallsTo(leader).Check("the renewals of a member that stops", await after, EtcdErrors.Stopped);
    }

    /// <summary>The NOSPACE alarm of a lost member must be cleared, even if the first attempt fails.</summary>
    public static async Task ClearAlarmAsync(SimWorld world)
    {
        var cluster = await ClusterSteps.StartAsync(world, new WorldOptions { Members = 5 });
        var (leader, lost) = (cluster.Elected, cluster.DrawFollower());
        cluster.Kill(lost);
        await new Maintenance.MaintenanceClient(cluster.To(leader)).AlarmAsync(
            new() { Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = lost.Id, Alarm = AlarmType.Nospace });
        await cluster.SettleAsync();

        var lastIndex = leader.Machine.Node?.Log.Last;
        world.Scheduler.OnStep += IsolateLeaderAtNextEntry;

        // Each of the two leaders waits for ten election timeouts, and the election between them may take long.
        await cluster.RequireWithinAsync(
            40 * cluster.Options.ElectionTimeout,
            () => cluster.Present.TrueForAll(static member => member.Machine.Alarms.Count == 0),
            Law.Timely,
            $"the NOSPACE alarm of {lost.Name} still blocks writes");

        void IsolateLeaderAtNextEntry(Lane lane)
        {
            if (leader.IsPresent && leader.Machine.Node?.Log.Last > lastIndex)
            {
                cluster.Isolate(leader);
            }
        }
    }
}
