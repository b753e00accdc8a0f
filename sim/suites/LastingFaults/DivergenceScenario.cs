using Vigil.Api;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using Vigil.Storage;

namespace Vigil.Sim.Suites;

/// <summary>
/// One of three members has a changed value with a valid checksum. It meets a healthy member and a lagging member, in
/// either order.
/// </summary>
internal sealed class DivergenceScenario(SimWorld world)
{
    private const string Key = "k";

    /// <summary>Longer than an election and the attempts of a comparison.</summary>
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(40);

    private ModeledMember? _damaged;

    /// <summary>Runs one execution.</summary>
    public static Task RunAsync(SimWorld world) => new DivergenceScenario(world).RunAsync();

    private static bool HasExited(ModeledMember member) => member.Machine.Node?.Stopped.IsCancellationRequested == true;

    private static bool HasAlarm(ModeledMember member) =>
        member.Machine.Alarms.Any(static alarm => alarm.Alarm == AlarmType.Corrupt);

    /// <summary>Writes so much that an absent member needs a snapshot.</summary>
    private static Task<object> FillLogAsync(ModeledCluster cluster) =>
        cluster.TryPutAsync(cluster.Elected, "filler", new string('x', 9_000));

    private async Task RunAsync()
    {
        var options = new WorldOptions { Members = 3, SnapshotAfterBytes = 8_000, KeepEntries = 0 };
        var cluster = await ClusterSteps.StartAsync(world, options, Adapt);
        var lagging = cluster.DrawFollower();
        cluster.Kill(lagging);
        var damaged = cluster.DrawAsked();
        var healthy = cluster.Present.Single(member => member != damaged);
        await cluster.TryPutAsync(cluster.Elected, Key, "healthy");
        await cluster.SettleAsync();
        cluster.Kill(damaged);
        cluster.Log($"a value in the WAL of {damaged.Name} changes");
        _damaged = damaged;

        await (cluster.Draw.Chance("lagging member first", 50) ? MeetLaggingFirstAsync() : MeetHealthyFirstAsync());
        cluster.Require(!HasExited(healthy), Law.Contained, $"the healthy {healthy.Name} has exited");

        // The lagging member gets the changed value, and must not count as a second witness for it.
        async Task MeetLaggingFirstAsync()
        {
            if (cluster.Draw.Chance("snapshot", 50))
            {
                cluster.Start(damaged);
                await cluster.SettleAsync();
                await FillLogAsync(cluster);
                await cluster.SettleAsync();
                cluster.Kill(damaged);
            }

            cluster.Kill(healthy);
            cluster.Start(damaged);
            cluster.Start(lagging);
            await cluster.SettleAsync();
            if (cluster.Draw.Chance("restart", 50))
            {
                cluster.Kill(lagging);
                cluster.Start(lagging);
                await cluster.SettleAsync();
            }

            cluster.Start(healthy);
            await RequireAlarmAsync();
            await world.Delay(Bound / 4);
        }

        async Task MeetHealthyFirstAsync()
        {
            cluster.Start(damaged);
            await cluster.SettleAsync();
            await FillLogAsync(cluster);
            await RequireAlarmAsync();
            cluster.Start(lagging);
            await world.Delay(Bound / 4);
            var hasSnapshot = lagging.Machine.Counts.SnapshotsInstalled > 0;
            cluster.Require(!hasSnapshot, Law.Contained, $"{lagging.Name} received a snapshot of disputed data");
            if (lagging.Machine.Store?.CurrentRevision == 1)
            {
                await RemoveDamagedAsync();
            }
        }

        // The procedure of docs/server/recovering.md must end the dispute.
        async Task RemoveDamagedAsync()
        {
            cluster.Kill(damaged);
            damaged.Machine.Retire();
            cluster.Kill(healthy);
            cluster.Start(healthy);
            await cluster.SettleAsync();
            await cluster.CallAsync(healthy, refusal: null, (server, call) =>
                new Cluster.ClusterClient(server).MemberRemoveAsync(new() { ID = damaged.Id }, call));
            await cluster.SettleAsync();
            AgreementCheck.Check(cluster.Host, compacts: false, cluster.Fail);
        }

        async Task RequireAlarmAsync()
        {
            await cluster.RequireWithinAsync(
                Bound,
                () => HasAlarm(healthy) || HasExited(healthy),
                Law.Contained,
                $"{damaged.Name} and {healthy.Name} have different data, and there is no alarm");
            await cluster.RequireWithinAsync(
                Bound,
                () => healthy.Machine.Notes is { HasReportedDifference: true },
                Law.Contained,
                $"{healthy.Name} has not reported the difference");
        }
    }

    private ClusterPlan Adapt(ClusterPlan plan) => plan with
    {
        Node = plan.Node with { CorruptCheckInterval = TimeSpan.FromHours(1) },
        Rot = (name, log) => name == _damaged?.Name ? LogDamage.ChangeValue(log, Key) ?? log : log,
        OnFailure = (task, failure) =>
        {
            // A member that is outvoted exits with this exception. The scenario checks which member has exited.
            if (failure is not StorageException)
            {
                plan.OnFailure(task, failure);
            }
        },
    };
}
